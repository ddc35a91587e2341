/**
 * The user for host processes when the agent runs in a user namespace. The agent is root in that
 * namespace, but its pods must still run as the user who started the agent. Pods therefore run in a
 * nested user namespace that contains only this user.
 */
import type { ProcessUser } from "./model/container-state.ts";

/**
 * Variable that holds the agent's user and group outside its namespace, for example `1000:1000`.
 */
export const HOST_USER = "SAGONG_HOST_USER";

const UNSHARE = "/usr/bin/unshare";

/** Returns undefined if the agent is not in a namespace that Sagong has made. */
export function readHostUser(
  env: Readonly<Record<string, string | undefined>>,
): ProcessUser | undefined {
  const [, uid, gid] = /^(\d+):(\d+)$/.exec(env[HOST_USER] ?? "") ?? [];
  return uid === undefined ? undefined : { uid: Number(uid), gid: Number(gid), groups: [] };
}

/**
 * Returns a command that runs `command` as this user. The root user of the agent's namespace can
 * still enter and kill the command.
 */
export function asHostUser({ uid, gid }: ProcessUser, command: readonly string[]): string[] {
  return [UNSHARE, "--user", `--map-user=${uid}`, `--map-group=${gid}`, "--", ...command];
}
