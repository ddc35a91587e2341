/**
 * Determines the user that an image's process runs as. Names are resolved in the image's own
 * /etc/passwd and /etc/group (passwd(5), group(5)), as in containerd. Pure.
 */
import type { ContainerUser } from "../../model/container-config.ts";
import type { ProcessUser } from "../../model/container-state.ts";
import { RuntimeError } from "../../runtime.ts";

export interface UserFiles {
  readonly passwd: string;
  readonly group: string;
}

/**
 * `given` is the image's `User`: a name or number, optionally followed by `:group`. Throws
 * `RuntimeError`.
 */
export function imageUser(
  given: string,
  wanted: ContainerUser | undefined,
  { passwd, group }: UserFiles,
): ProcessUser {
  const [name = "", groupName] = given.split(":");
  const users = linesOf(passwd);
  const groupLines = linesOf(group);
  const groupIds = idsByName(groupLines);
  const { names } = wanted ?? {};
  const chosen = wanted?.uid ?? names?.user;
  const text = chosen === undefined ? name || "0" : String(chosen);
  const found = users.find((fields) => fields[0] === text) ?? users.find((one) => one[2] === text);
  const uid = idOf(found?.[2] ?? text);
  if (uid === undefined) {
    throw new RuntimeError(
      "CreateContainerError",
      `unable to find user ${text}: no matching entries in passwd file`,
    );
  }
  // The group of the image's user only counts if the process runs as this user.
  const primary = names?.group ?? (chosen === undefined ? groupName : undefined);
  const ownGroup = primary ? groupOf(primary, groupIds) : undefined;
  const gid = wanted?.gid ?? ownGroup ?? Number(found?.[3] ?? 0);
  const isMember = ([, , , members = ""]: readonly string[]): boolean =>
    found !== undefined && members.split(",").includes(found[0] ?? "");
  const own = wanted?.hasOnlyTheseGroups ? [] : groupLines.filter(isMember);
  const groups = [
    ...own.map((fields) => Number(fields[2])),
    ...(wanted?.groups ?? []),
    ...(names?.groups ?? []).map((one) => groupOf(one, groupIds)),
  ];
  return { uid, gid, groups: [...new Set([gid, ...groups])] };
}

/** Returns the default value of $HOME, as in containerd and Docker. */
export function homeOf(uid: number, passwd: string): string {
  return linesOf(passwd).find((fields) => fields[2] === String(uid))?.[5] || "/";
}

/** If a name occurs on several lines, the first line wins. */
function idsByName(lines: readonly (readonly string[])[]): ReadonlyMap<string, string | undefined> {
  const ids = new Map<string, string | undefined>();
  for (const [name = "", , id] of lines) if (!ids.has(name)) ids.set(name, id);
  return ids;
}

function groupOf(text: string, ids: ReadonlyMap<string, string | undefined>): number {
  const gid = idOf(ids.get(text) ?? text);
  if (gid !== undefined) return gid;
  throw new RuntimeError(
    "CreateContainerError",
    `unable to find group ${text}: no matching entries in group file`,
  );
}

/** The kernel interprets this id as "unchanged", so the process would keep running as root. */
const NO_ID = 2 ** 32 - 1;

function idOf(text: string): number | undefined {
  return /^\d+$/.test(text) && Number(text) < NO_ID ? Number(text) : undefined;
}

function linesOf(text: string): readonly (readonly string[])[] {
  return text.split("\n").map((line) => line.split(":"));
}
