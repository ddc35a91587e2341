/**
 * Lets a node agent run images without root, by making it root in a user namespace
 * (user_namespaces(7)). The agent's command is prefixed with util-linux tools, which then execute
 * it.
 *
 * Containers outlive their agent, and only processes in the same namespace can enter or stop all of
 * them. The next agent therefore joins the previous agent's namespace if a process is still running
 * there. Otherwise it creates a new namespace.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { hasId, homeFolder, IS_LINUX, parseIdMap } from "@sagong/base/real";
import { canMakeGroups, usesCgroupV2 } from "../cgroups/find-cgroups.ts";
import { HOST_USER } from "../host-user.ts";
import { findMissingHostRequirement, overlayProbeCommand } from "../oci/requirements.ts";
import { listPids, readProc, readProcLink } from "../proc-files.ts";

const UNSHARE = "/usr/bin/unshare";
const NSENTER = "/usr/bin/nsenter";
/** Creates the namespaces. Their mounts are separate and disappear with them. */
const NEW = [UNSHARE, "--mount", "--user", "--map-root-user"] as const;
/** Tests whether the user may mount an overlay, which containers need. */
const TRIAL = overlayProbeCommand("userxattr");
/** Maps all ids that /etc/subuid and /etc/subgid assign to the user, with newuidmap(1) and newgidmap(1). */
const ALL_IDS = "--map-auto";

const NO_NAMESPACES =
  "it needs root, or Linux 5.11 with user namespaces in which users may mount (Ubuntu: sysctl kernel.apparmor_restrict_unprivileged_userns=0)";

const NO_USER_OVERLAY = `${NO_NAMESPACES}, and overlayfs (modprobe overlay)`;

/** Returns why this user cannot run images in a user namespace, or undefined if the user can. */
export function whyUserNamespaceUnavailable(): string | undefined {
  if (!IS_LINUX) return "it needs Linux";
  const missing = [UNSHARE, NSENTER].find((path) => !existsSync(path));
  if (missing !== undefined) return `it needs root, or ${missing} (Debian: util-linux)`;
  const obstacle = findMissingHostRequirement();
  if (obstacle !== undefined || commandSucceeds([...NEW, ...TRIAL])) return obstacle;
  return commandSucceeds([...NEW, "true"]) ? NO_USER_OVERLAY : NO_NAMESPACES;
}

/** Whether containers in the user namespace can run as users other than root. */
export function hasSubordinateIds(): boolean {
  // If the kernel refuses the namespace, unshare's helper process for mapping these ids waits
  // forever.
  return commandSucceeds([...NEW, "true"]) && commandSucceeds([...NEW, ALL_IDS, "true"]);
}

/**
 * Whether limits can be enforced in the user namespace. This works if systemd delegates cgroup v2
 * groups to users.
 */
export function hasRootlessCgroups(): boolean {
  return usesCgroupV2() && canMakeGroups();
}

/** Returns the command prefix that runs the agent of this data folder in a user namespace. */
export function userNamespacePrefix(dataDir: string): readonly string[] {
  const user = hostUserPrefix();
  const [left] = findInOtherNamespace(`${dataDir}/`);
  if (left !== undefined) {
    const namespaces = ["--user", "--mount", "--preserve-credentials"];
    return [NSENTER, `--target=${left}`, ...namespaces, "--", ...user];
  }
  return [...unshareCommand(), "--", ...user];
}

/**
 * Returns the command prefix that creates the namespaces of a whole cluster, including a network
 * namespace. If containers of the previous start still run, the prefix instead enters the network
 * namespace that has `address`.
 */
export function clusterNamespacePrefix(dataDir: string, address: string): readonly string[] {
  const left = findInOtherNamespace(`${dataDir}/`).find((pid) =>
    readProc(`${pid}/net/fib_trie`).includes(` ${address}\n`),
  );
  if (left !== undefined) return nsenterPrefix(left, { hasMounts: true });
  return [...unshareCommand(), "--net", "--"];
}

/**
 * Returns the command prefix that enters the user and network namespaces of a process, and
 * optionally its mount namespace.
 */
export function nsenterPrefix(
  pid: number,
  { hasMounts }: { readonly hasMounts: boolean },
): readonly string[] {
  const namespaces = ["--user", "--net", ...(hasMounts ? ["--mount", "--wd"] : [])];
  const enter = [NSENTER, `--target=${pid}`, ...namespaces, "--preserve-credentials"];
  return [...enter, "--", ...hostUserPrefix()];
}

/**
 * Returns the `unshare` command line that creates a user namespace. Root in that namespace may
 * change files that belong to any of this user's ids.
 */
export function unshareCommand(): readonly [string, ...string[]] {
  return [...NEW, ...(hasSubordinateIds() ? [ALL_IDS] : [])];
}

/** Whether components of the cluster in `dataDir` run in a namespace, for example after their supervisor was killed. */
export function hasRunningComponents(dataDir: string): boolean {
  return findInOtherNamespace(`\0--kubeconfig=${dataDir}/pki/`).length > 0;
}

/**
 * Returns all processes in the user namespaces that hold this node's containers after their agent
 * has exited.
 */
export function findLeftoverContainers(nodeDir: string): readonly number[] {
  const monitors = findInOtherNamespace(join(nodeDir, "runtime/oci")).filter((pid) =>
    /container-monitor\.pl\0|conmon\0/.test(commandOf(pid)),
  );
  const namespaces = new Set(monitors.flatMap((pid) => namespaceOf(pid) ?? []));
  if (namespaces.size === 0) return [];
  return listPids().filter((pid) => namespaces.has(namespaceOf(pid) ?? ""));
}

function hostUserPrefix(): readonly string[] {
  // In the namespace, a lookup in /etc/passwd would find root's home.
  const home = `HOME=${homeFolder()}`;
  return ["/usr/bin/env", home, `${HOST_USER}=${process.getuid?.()}:${process.getgid?.()}`];
}

function commandSucceeds([program, ...words]: readonly [string, ...string[]]): boolean {
  return spawnSync(program, words, { stdio: "ignore" }).status === 0;
}

/**
 * Finds our processes in another user namespace whose command line contains a path in `folder`,
 * such as container monitors. Host processes of pods are excluded: they run in nested namespaces
 * without a root user.
 */
function findInOtherNamespace(folder: string): readonly number[] {
  const own = namespaceOf("self");
  return listPids().filter((pid) => {
    const namespace = namespaceOf(pid);
    const isOther = namespace !== undefined && namespace !== own;
    return isOther && commandOf(pid).includes(folder) && mapsRootUser(pid);
  });
}

function namespaceOf(pid: number | "self"): string | undefined {
  return readProcLink(`${pid}/ns/user`);
}

function mapsRootUser(pid: number): boolean {
  return hasId(parseIdMap(readProc(`${pid}/uid_map`)), 0);
}

function commandOf(pid: number): string {
  return readProc(`${pid}/cmdline`, "utf8");
}
