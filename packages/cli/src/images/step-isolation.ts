/** Chooses how buildah and podman isolate the RUN steps of a Dockerfile. */
import { existsSync, readFileSync } from "node:fs";
import type { Io } from "../terminal.js";

/** Lists the cgroup v2 controllers on a machine that also mounts cgroup v1. */
const SECOND_CONTROLLERS = "/sys/fs/cgroup/unified/cgroup.controllers";

/**
 * Returns the variables to add to the builder's environment. Builders run steps with crun if it is
 * installed, and crun refuses to run if both versions of control groups have controllers. Steps
 * then have a root folder of their own, but no control group. The user's choice comes first.
 */
export function stepIsolation(
  env: Io["env"],
  hasCrun: boolean,
  controllers: string = readControllers(),
): Io["env"] {
  const isPossible = !hasCrun || controllers.trim() === "";
  return isPossible || env["BUILDAH_ISOLATION"] ? {} : { BUILDAH_ISOLATION: "chroot" };
}

function readControllers(): string {
  return existsSync(SECOND_CONTROLLERS) ? readFileSync(SECOND_CONTROLLERS, "utf8") : "";
}
