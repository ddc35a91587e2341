/**
 * The user for host processes of an agent in a user namespace. There the agent is root, but its pods
 * must run as the user who started it, as without a namespace. They are therefore put into another
 * namespace below, which has only this user.
 */
import type { ProcessUser } from "./runtime.js";

/** Variable with the user and group of the agent outside of its namespace: `1000:1000`. */
export const HOST_USER = "SAGONG_HOST_USER";

const UNSHARE = "/usr/bin/unshare";

/** Returns undefined if the agent is not in a namespace that Sagong has made. */
export function readHostUser(
  env: Readonly<Record<string, string | undefined>>,
): ProcessUser | undefined {
  const [, uid, gid] = /^(\d+):(\d+)$/.exec(env[HOST_USER] ?? "") ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid), groups: [] };
}

/** Returns a command that runs `command` as this user. The namespace's root may enter and end it. */
export function asHostUser({ uid, gid }: ProcessUser, command: readonly string[]): string[] {
  return [UNSHARE, "--user", `--map-user=${uid}`, `--map-group=${gid}`, "--", ...command];
}
