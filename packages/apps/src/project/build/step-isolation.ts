/** Chooses how buildah and podman isolate the RUN steps of a Dockerfile. */
import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { IS_LINUX } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";

const TUN = "/dev/net/tun";

/** Lists the cgroup v2 controllers on a machine that also mounts cgroup v1. */
const SECOND_CONTROLLERS = "/sys/fs/cgroup/unified/cgroup.controllers";

/**
 * Returns the variables to add to the builder's environment. Builders run steps with crun if it is
 * installed, and crun refuses to run if both cgroup versions have controllers. In that case, steps
 * get their own root folder, but no cgroup. The user's own choice takes priority.
 */
export function stepIsolation(
  env: Io["env"],
  hasCrun: boolean,
  controllers: string = readCgroupControllers(),
): Io["env"] {
  const isPossible = !hasCrun || controllers.trim() === "";
  return isPossible || env["BUILDAH_ISOLATION"] ? {} : { BUILDAH_ISOLATION: "chroot" };
}

function readCgroupControllers(): string {
  return existsSync(SECOND_CONTROLLERS) ? readFileSync(SECOND_CONTROLLERS, "utf8") : "";
}

export interface StepSettings {
  readonly dockerfile: string;
  readonly flags: readonly string[];
  /** The builder's environment. */
  readonly env: Io["env"];
}

/**
 * Returns a line for the user if the steps must use this machine's network. Without root, builders
 * give steps a network with slirp4netns or pasta, which both need /dev/net/tun. A network that the
 * user chose takes priority. Steps in a chroot never have their own network.
 */
export function sharedNetworkNotice(
  { dockerfile, flags, env }: StepSettings,
  lacksTun: boolean = isRootlessWithoutTun(),
): string | undefined {
  const isChosen = flags.includes("--network") || env["BUILDAH_ISOLATION"] === "chroot";
  if (!lacksTun || isChosen || !/^\s*RUN\s/im.test(dockerfile)) return undefined;
  return `RUN steps use this machine's network, because this user cannot open ${TUN}. To give them their own: sudo modprobe tun && sudo chmod 666 ${TUN}`;
}

function isRootlessWithoutTun(): boolean {
  if (!IS_LINUX || process.getuid?.() === 0) return false;
  try {
    accessSync(TUN, constants.R_OK | constants.W_OK);
    return false;
  } catch {
    return true; // The device is missing or forbidden.
  }
}
