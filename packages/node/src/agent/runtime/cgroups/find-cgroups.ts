/**
 * Finds where the agent may create control groups. Groups are created inside the agent's own group,
 * so that the agent's limits also apply to its pods. Reads the kernel's list of mounts (proc(5),
 * cgroups(7)).
 */
import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { errorText, hasCode } from "@sagong/base";
import { type MountEntry, parseMountTable, readMountInfo } from "@sagong/base/real";
import { CONTROLLERS, ControlGroup } from "./control-group.ts";

/**
 * Subgroup that receives the enclosing container's processes, so that groups can be created inside
 * that container. Docker in Docker does the same (moby's hack/dind).
 */
const INIT_GROUP = "init";

export interface CgroupFacts {
  /** Content of /proc/self/mountinfo. */
  readonly mounts: string;
  /** Content of /proc/self/cgroup. */
  readonly own: string;
}

/** The created group, or the reason why none can be created. */
export type FoundCgroups = { readonly group: ControlGroup } | { readonly error: string };

export function readCgroupFacts(): CgroupFacts | undefined {
  if (!existsSync("/proc/self/cgroup")) return undefined;
  return { mounts: readMountInfo(), own: readFileSync("/proc/self/cgroup", "utf8") };
}

export function makeTopGroup(facts: CgroupFacts | undefined, name: string): FoundCgroups {
  if (!facts) return { error: "this system has no control groups" };
  const mounts = parseMountTable(facts.mounts);
  const unified = mounts.find(({ type, folder }) => type === "cgroup2" && hasCpuAndMemory(folder));
  if (unified) return makeV2Group(unified, { facts, name });
  const folders = CONTROLLERS.flatMap((controller) => {
    const mount = mounts.find(
      (one) => one.type === "cgroup" && one.superOptions.includes(controller),
    );
    return mount ? ownFolder(mount, ownPath(facts, controller)) : [];
  });
  if (folders.length < CONTROLLERS.length) {
    return { error: "the control groups for cpu and memory are not mounted" };
  }
  return tryMakeGroup(new ControlGroup([...new Set(folders)]), { name });
}

/** Whether this user may limit pods. Determined by creating a group. */
export function canMakeGroups(): boolean {
  return whyCgroupsUnavailable() === undefined;
}

/** Returns why this user may not limit pods, or undefined if the user may. */
export function whyCgroupsUnavailable(): string | undefined {
  const found = makeTopGroup(readCgroupFacts(), `sagong-trial-${process.pid}`);
  if ("error" in found) return found.error;
  return found.group.remove() ? undefined : "a control group cannot be removed";
}

/**
 * Returns the agent's own group in every hierarchy. This includes hierarchies that do not limit
 * pods, because runc creates groups in all hierarchies.
 */
export function ownCgroupFolders(facts: CgroupFacts | undefined): readonly string[] {
  if (!facts) return [];
  return parseMountTable(facts.mounts).flatMap((mount) => {
    if (mount.type === "cgroup2") return ownFolder(mount, ownPath(facts, ""));
    if (mount.type !== "cgroup") return [];
    const names = facts.own.split("\n").map((line) => line.split(":")[1] ?? "");
    const name = names.find(
      (one) => one !== "" && one.split(",").every((word) => mount.superOptions.includes(word)),
    );
    return name === undefined ? [] : ownFolder(mount, ownPath(facts, name.split(",")[0] ?? ""));
  });
}

/**
 * Whether containers see cgroup v2, where each container has its own view. In version 1, containers
 * see their position among the machine's groups. Container runtimes check the same path.
 */
export function usesCgroupV2(): boolean {
  return existsSync("/sys/fs/cgroup/cgroup.controllers");
}

/** Returns the topmost folder of every hierarchy. */
export function listCgroupMounts({ mounts }: Pick<CgroupFacts, "mounts">): readonly string[] {
  return parseMountTable(mounts)
    .filter(isCgroupMount)
    .map(({ folder }) => folder);
}

export function isCgroupMount({ type }: MountEntry): boolean {
  return type === "cgroup" || type === "cgroup2";
}

/**
 * Whether the hierarchy has the cpu and memory controllers. A machine on version 1 may also have a
 * version 2 hierarchy without these controllers.
 */
function hasCpuAndMemory(folder: string): boolean {
  const path = join(folder, "cgroup.controllers");
  const controllers = existsSync(path) ? readFileSync(path, "utf8").trim().split(" ") : [];
  return controllers.includes("cpu") && controllers.includes("memory");
}

/** Parses `4:memory:/path` (version 1) or `0::/path` (version 2). */
function ownPath({ own }: CgroupFacts, controller: string): string {
  const lines = own.split("\n").map((line) => /^\d+:([^:]*):(.*)$/.exec(line));
  return lines.find((line) => line?.[1]?.split(",").includes(controller))?.[2] ?? "/";
}

/**
 * Returns the folder of the agent's own group. Inside a container, only a part of the hierarchy may
 * be visible, or the paths may belong to another hierarchy.
 */
function ownFolder({ root, folder }: MountEntry, path: string): string {
  const below = relative(root, path);
  const found = below.startsWith("..") ? folder : join(folder, below);
  return existsSync(found) ? found : folder;
}

/**
 * Creates the group under cgroup v2. In version 2, only the root group may have both processes and
 * subgroups with limits. Uses the nearest parent group that allows subgroups.
 */
function makeV2Group(
  mount: MountEntry,
  { facts, name }: { readonly facts: CgroupFacts; readonly name: string },
): FoundCgroups {
  // systemd 258 cannot restart a unit whose group has subgroups with limits (systemd#41304).
  const path = ownPath(facts, "").replace(/\/sagong\.service\/components$/, "");
  let folder = ownFolder(mount, path);
  for (;;) {
    const group = new ControlGroup([folder]);
    const isTopmost = folder === mount.folder;
    const found = tryMakeGroup(group, { name, isTopmost });
    if ("group" in found || isTopmost) return found;
    folder = dirname(folder);
  }
}

function tryMakeGroup(
  place: ControlGroup,
  { name, isTopmost = false }: { readonly name: string; readonly isTopmost?: boolean },
): FoundCgroups {
  try {
    // Node's recursive mkdir would report a read-only hierarchy as a missing folder.
    for (const folder of place.folders) accessSync(folder, constants.W_OK);
    if (isTopmost) place.moveProcesses(INIT_GROUP);
    place.allowSubgroups();
    const group = place.child(name);
    group.allowSubgroups();
    return { group };
  } catch (error) {
    const isRefused = hasCode(error, "EACCES", "EPERM");
    if (isRefused) return { error: "this user may not make control groups" };
    if (hasCode(error, "EROFS")) return { error: "the control groups are mounted read-only" };
    return { error: errorText(error) };
  }
}
