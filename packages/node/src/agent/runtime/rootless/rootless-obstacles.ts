/**
 * Finds the obstacles that prevent a user without root from giving pods their own networks. Only
 * `examineMachine()` reads the machine's state.
 */
import { spawnSync } from "node:child_process";
import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { findExecutable, installCommand, toolFolders, envWithToolPath } from "@sagong/base/real";
import { CNI_BIN_DIRS } from "../network/cni-network.ts";
import { hasSubordinateIds } from "./entrance.ts";

export interface RootlessProblem {
  /**
   * The missing feature. `networks`: pods cannot have their own networks. `outside`: pods cannot
   * reach other machines. `users`: containers can only run as root of their namespace.
   */
  readonly blocks: "networks" | "outside" | "users";
  /** A clause, such as "neither pasta nor slirp4netns is installed". */
  readonly cause: string;
  /** The shell command that removes the obstacle. */
  readonly fix: string;
  /** Set if the fix installs packages: their names, with spaces between them. */
  readonly packages?: string;
  readonly forbiddenNamespace?: "user" | "network";
}

export interface RootlessMachine {
  /** Whether a program or a CNI plug-in is installed. */
  readonly has: (program: string) => boolean;
  /** Value of a kernel setting, such as `user.max_user_namespaces`. Undefined if it does not exist. */
  readonly setting: (name: string) => string | undefined;
  /**
   * The first kind of object that the user cannot create. Undefined if the user can create every
   * kind.
   */
  readonly refuses: "namespace" | "bridge" | undefined;
  /**
   * Whether pasta is denied access to the namespaces of other processes. Only called if pasta is
   * installed.
   */
  readonly isPastaConfined: () => boolean;
  readonly tun: "usable" | "forbidden" | "missing";
  readonly hasManyIds: boolean;
  /** Returns the command that installs packages. */
  readonly install: (packages: string) => string;
}

/** Maps each program or CNI plug-in to its Debian package. */
const PACKAGES: Readonly<Record<string, string>> = {
  unshare: "util-linux",
  nsenter: "util-linux",
  ip: "iproute2",
  nft: "nftables",
  bridge: "containernetworking-plugins",
  "host-local": "containernetworking-plugins",
  portmap: "containernetworking-plugins",
};
const PLUGINS = ["bridge", "host-local", "portmap"];

/** Each entry has a setting, its forbidding and permitting values, its owner, and the namespace. */
const SETTINGS = [
  ["kernel.apparmor_restrict_unprivileged_userns", "1", "0", "AppArmor", "user"],
  ["kernel.unprivileged_userns_clone", "0", "1", "the kernel", "user"],
  ["user.max_user_namespaces", "0", "15000", "the kernel", "user"],
  ["user.max_net_namespaces", "0", "15000", "the kernel", "network"],
] as const;

const TUN = "/dev/net/tun";
const TRIAL_TIMEOUT_MS = 2_000;

/** Returns all obstacles for the user of this process, the worst first. Only for Linux. */
export function findRootlessProblems(
  machine: RootlessMachine = examineMachine(),
): readonly RootlessProblem[] {
  const found = [
    ["networks", missingPrograms(machine)],
    ["networks", findNamespaceRestriction(machine)],
    ["outside", missingNetworkHelper(machine)],
    ["outside", missingTun(machine)],
    ["users", missingSubordinateIds(machine)],
  ] as const;
  return found.flatMap(([blocks, obstacle]) => (obstacle ? [{ blocks, ...obstacle }] : []));
}

/** Joins the obstacles into one line, with a single command that fixes all of them. */
export function formatProblems(obstacles: readonly RootlessProblem[]): string {
  const causes = obstacles.map(({ cause }) => cause).join(", and ");
  return `${causes}. To fix it: ${combineFixes(obstacles)}`;
}

/** Returns one command, which installs all packages at once. */
export function combineFixes(fixes: readonly Pick<RootlessProblem, "fix" | "packages">[]): string {
  const names = fixes.flatMap(({ packages }) => packages ?? []).join(" ");
  const others = fixes.filter(({ packages }) => packages === undefined).map(({ fix }) => fix);
  return [...(names === "" ? [] : [installPackages(names)]), ...others].join(" && ");
}

function installPackages(packages: string): string {
  return installCommand(packages) ?? `sudo apt-get install ${packages}`;
}

type Finding = Omit<RootlessProblem, "blocks"> | undefined;

function missingPrograms({ has, install }: RootlessMachine): Finding {
  const missing = Object.entries(PACKAGES).filter(([program]) => !has(program));
  if (missing.length === 0) return undefined;
  const names = new Set(missing.map(([one]) => (PLUGINS.includes(one) ? "CNI plug-ins" : one)));
  const packages = [...new Set(missing.map(([, name]) => name))].join(" ");
  return {
    cause: `this machine has no ${[...names].join(", no ")}`,
    fix: install(packages),
    packages,
  };
}

function findNamespaceRestriction({ refuses, setting, has }: RootlessMachine): Finding {
  if (refuses === undefined || !has("unshare")) return undefined;
  if (refuses === "bridge") {
    if (!has("ip")) return undefined;
    const fix = "sudo modprobe -a bridge veth br_netfilter nf_tables";
    return { cause: "the kernel creates no bridge in a user namespace", fix };
  }
  for (const [name, forbidding, permitting, owner, forbiddenNamespace] of SETTINGS) {
    if (setting(name) !== forbidding) continue;
    const cause = `${owner} forbids ${forbiddenNamespace} namespaces`;
    return { forbiddenNamespace, cause, fix: `sudo sysctl -w ${name}=${permitting}` };
  }
  return {
    forbiddenNamespace: "user",
    cause:
      "this process may not create user namespaces, as in a container without privileges (root needs none, but a cluster of root opens its node ports to other computers)",
    fix: "sudo sagong start --data-dir NEW-FOLDER",
  };
}

function missingNetworkHelper({ has, isPastaConfined, install }: RootlessMachine): Finding {
  if (has("slirp4netns")) return undefined;
  const cure = { fix: install("slirp4netns"), packages: "slirp4netns" };
  if (!has("pasta")) return { cause: "neither pasta nor slirp4netns is installed", ...cure };
  const cause = "AppArmor or SELinux keeps pasta out of the cluster's namespace";
  return isPastaConfined() ? { cause, ...cure } : undefined;
}

function missingTun({ tun }: RootlessMachine): Finding {
  if (tun === "usable") return undefined;
  return tun === "missing"
    ? { cause: `this machine has no ${TUN}`, fix: "sudo modprobe tun" }
    : { cause: `this user may not open ${TUN}`, fix: `sudo chmod 666 ${TUN}` };
}

function missingSubordinateIds(machine: RootlessMachine): Finding {
  // If namespaces cannot be created, the id ranges cannot be tested.
  if (machine.hasManyIds || machine.refuses === "namespace") return undefined;
  if (!machine.has("newuidmap"))
    return {
      cause: "newuidmap is not installed",
      fix: machine.install("uidmap"),
      packages: "uidmap",
    };
  return {
    cause: "/etc/subuid and /etc/subgid have no ids for this user",
    fix: 'sudo usermod --add-subuids 1000000-1065535 --add-subgids 1000000-1065535 "$USER"',
  };
}

function examineMachine(): RootlessMachine {
  const works = (...command: string[]): boolean => {
    const words = ["--user", "--map-root-user", "--mount", "--net", ...command];
    return spawnSync("unshare", words, { env: envWithToolPath(), stdio: "ignore" }).status === 0;
  };
  const findRefusal = (): RootlessMachine["refuses"] => {
    if (works("ip", "link", "add", "trial", "type", "bridge")) return undefined;
    return works("true") ? "bridge" : "namespace";
  };
  return {
    has: (name) =>
      findExecutable(name, PLUGINS.includes(name) ? CNI_BIN_DIRS : toolFolders()) !== undefined,
    setting: (name) => {
      const path = `/proc/sys/${name.replaceAll(".", "/")}`;
      return existsSync(path) ? readFileSync(path, "utf8").trim() : undefined;
    },
    refuses: findRefusal(),
    isPastaConfined: tryPasta,
    tun: examineTun(),
    hasManyIds: hasSubordinateIds(),
    install: installPackages,
  };
}

/**
 * Runs pasta on this process's namespaces. This always fails, because pasta is already in them.
 * Debian 12's AppArmor profile makes pasta fail earlier, when it opens the namespaces.
 */
function tryPasta(): boolean {
  const words = `--foreground --quiet -t none -u none -T none -U none ${process.pid}`.split(" ");
  const options = { env: envWithToolPath(), encoding: "utf8", timeout: TRIAL_TIMEOUT_MS } as const;
  return /open \w+ namespace .*Permission denied/.test(spawnSync("pasta", words, options).stderr);
}

/** The state of the device that pasta and slirp4netns need. */
export function examineTun(): RootlessMachine["tun"] {
  try {
    accessSync(TUN, constants.R_OK | constants.W_OK);
    return "usable";
  } catch {
    return existsSync(TUN) ? "forbidden" : "missing";
  }
}
