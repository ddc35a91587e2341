/**
 * Finds the place where the agent may create control groups. This is its own group, so that limits
 * of the agent also apply to its pods. Reads the kernel's list of mounts (proc(5), cgroups(7)).
 */
import { accessSync, constants, existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { errorText, hasCode } from "@sagong/base";
import { CONTROLLERS, ControlGroup } from "./control-group.js";

/**
 * Subgroup for a container's processes that prevent the creation of groups, as in Docker in Docker
 * (moby's hack/dind).
 */
const OTHERS = "init";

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
  const read = (name: string): string => readFileSync(`/proc/self/${name}`, "utf8");
  return { mounts: read("mountinfo"), own: read("cgroup") };
}

export function makeTopGroup(facts: CgroupFacts | undefined, name: string): FoundCgroups {
  if (!facts) return { error: "this system has no control groups" };
  const mounts = parseMounts(facts.mounts);
  const unified = mounts.find(({ type, folder }) => type === "cgroup2" && isWhole(folder));
  if (unified) return makeInUnified(unified, { facts, name });
  const folders = CONTROLLERS.flatMap((controller) => {
    const mount = mounts.find(({ type, words }) => type === "cgroup" && words.includes(controller));
    return mount ? ownFolder(mount, ownPath(facts, controller)) : [];
  });
  if (folders.length < CONTROLLERS.length) {
    return { error: "the control groups for cpu and memory are not mounted" };
  }
  return tryToMake(new ControlGroup([...new Set(folders)]), { name });
}

/** Whether this user may limit pods. Determined by creating a group. */
export function canMakeGroups(): boolean {
  return groupsObstacle() === undefined;
}

/** The reason why this user may not limit pods. Undefined if it may. */
export function groupsObstacle(): string | undefined {
  const found = makeTopGroup(readCgroupFacts(), `sagong-trial-${process.pid}`);
  if ("error" in found) return found.error;
  return found.group.remove() ? undefined : "a control group cannot be removed";
}

/**
 * Returns the agent's own group in every hierarchy, including those without limits for pods: runc
 * creates groups in all of them.
 */
export function ownFolders(facts: CgroupFacts | undefined): readonly string[] {
  if (!facts) return [];
  return parseMounts(facts.mounts).flatMap((mount) => {
    if (mount.type === "cgroup2") return ownFolder(mount, ownPath(facts, ""));
    if (mount.type !== "cgroup") return [];
    const names = facts.own.split("\n").map((line) => line.split(":")[1] ?? "");
    const name = names.find(
      (one) => one !== "" && one.split(",").every((word) => mount.words.includes(word)),
    );
    return name === undefined ? [] : ownFolder(mount, ownPath(facts, name.split(",")[0] ?? ""));
  });
}

/**
 * Whether containers see control groups of version 2, in which each has its own view. In version 1
 * they see their place among the machine's groups. Container runtimes check the same path.
 */
export function hasUnifiedGroups(): boolean {
  return existsSync("/sys/fs/cgroup/cgroup.controllers");
}

/** Returns the topmost folder of every hierarchy. */
export function listCgroupMounts({ mounts }: Pick<CgroupFacts, "mounts">): readonly string[] {
  return parseMounts(mounts).flatMap(({ type, folder }) =>
    type === "cgroup" || type === "cgroup2" ? folder : [],
  );
}

interface Mount {
  /** The part of the file system that is mounted. */
  readonly root: string;
  readonly folder: string;
  readonly type: string;
  /** Options of the file system. In version 1 they include the controllers. */
  readonly words: readonly string[];
}

/**
 * Parses lines of the form `36 35 98:0 /root /folder options… - type source words`. Spaces in paths
 * are written as \040.
 */
function parseMounts(text: string): Mount[] {
  return text.split("\n").flatMap((line) => {
    const [before = "", after] = line.split(" - ");
    if (after === undefined) return [];
    const [, , , root = "", folder = ""] = before.split(" ").map(unescaped);
    const [type = "", , words = ""] = after.split(" ");
    return [{ root, folder, type, words: words.split(",") }];
  });
}

function unescaped(text: string): string {
  return text.replaceAll(/\\(\d{3})/g, (_all, code: string) =>
    String.fromCharCode(Number.parseInt(code, 8)),
  );
}

/**
 * Whether the hierarchy has both controllers. Next to version 1, there may be a hierarchy of
 * version 2 without them.
 */
function isWhole(folder: string): boolean {
  const path = join(folder, "cgroup.controllers");
  const controllers = existsSync(path) ? readFileSync(path, "utf8").trim().split(" ") : [];
  return controllers.includes("cpu") && controllers.includes("memory");
}

/** Parses `4:memory:/path`, and for version 2 `0::/path`. */
function ownPath({ own }: CgroupFacts, controller: string): string {
  const lines = own.split("\n").map((line) => /^\d+:([^:]*):(.*)$/.exec(line));
  return lines.find((line) => line?.[1]?.split(",").includes(controller))?.[2] ?? "/";
}

/**
 * Returns the folder of the agent's own group. In a container only a part of the tree may be
 * visible, or the paths of another one.
 */
function ownFolder({ root, folder }: Mount, path: string): string {
  const below = relative(root, path);
  const found = below.startsWith("..") ? folder : join(folder, below);
  return existsSync(found) ? found : folder;
}

/**
 * Creates the group in version 2, in which a group with processes cannot have subgroups with
 * limits, except for the topmost one. The nearest parent group that allows it is used.
 */
function makeInUnified(
  mount: Mount,
  { facts, name }: { readonly facts: CgroupFacts; readonly name: string },
): FoundCgroups {
  let folder = ownFolder(mount, ownPath(facts, ""));
  for (;;) {
    const group = new ControlGroup([folder]);
    const isTopmost = folder === mount.folder;
    const found = tryToMake(group, { name, isTopmost });
    if ("group" in found || isTopmost) return found;
    folder = dirname(folder);
  }
}

function tryToMake(
  place: ControlGroup,
  { name, isTopmost = false }: { readonly name: string; readonly isTopmost?: boolean },
): FoundCgroups {
  try {
    // Node's recursive mkdir would report a read-only hierarchy as a missing folder.
    for (const folder of place.folders) accessSync(folder, constants.W_OK);
    if (isTopmost) place.moveProcesses(OTHERS);
    place.makeParent();
    const group = place.child(name);
    group.makeParent();
    return { group };
  } catch (error) {
    const isRefused = hasCode(error, "EACCES") || hasCode(error, "EPERM");
    if (isRefused) return { error: "this user may not make control groups" };
    if (hasCode(error, "EROFS")) return { error: "the control groups are mounted read-only" };
    return { error: errorText(error) };
  }
}
