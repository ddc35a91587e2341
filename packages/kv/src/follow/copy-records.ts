/**
 * Copies what the source's watches do not report: leases without keys, the end of leases, and users
 * and roles. It asks the source for them, and proposes the differences.
 */
import { decodeUtf8 } from "@sagong/base";
import { type CopiedRecords, type CopiedUsers, LeaseRecord } from "../gen/store.ts";
import type { Copy } from "./copy.ts";
import { describeUsers } from "./describe-users.ts";

/**
 * - `changes`     proposes the differences, if there are any.
 * - `everything`  also reads what the source cannot report as changed: the TTLs of known leases,
 *   and the passwords of etcd 3.4.
 * - `final`       always proposes, so that no answer from before the fence is applied afterwards.
 */
export type CopyDepth = "changes" | "everything" | "final";

/** Another promotion may apply its final copy in between. The attempt is then repeated. */
const ATTEMPTS_MAX = 5;

export async function copyRecords(
  copy: Copy,
  depth: CopyDepth,
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const basedOn = copy.declarations.follow?.finalCopies ?? 0;
    const users = await readChangedUsers(copy, depth, signal);
    const { granted, revoked } = await readChangedLeases(copy, depth, signal);
    if (depth !== "final" && !users && granted.length + revoked.length === 0) return;
    const value = { basedOn, granted, revoked, users, isFinal: depth === "final" };
    if ((await copy.propose({ kind: "records", value })) === "applied") return;
    if (!copy.declarations.isFollowing) throw new Error("the store was promoted in the meantime");
  }
  throw new Error(`a promotion disturbed ${ATTEMPTS_MAX} attempts to copy leases and users`);
}

async function readChangedLeases(
  { source, lessor }: Copy,
  depth: CopyDepth,
  signal: AbortSignal,
): Promise<Pick<CopiedRecords, "granted" | "revoked">> {
  // Listed before the source is asked. A lease that arrives later may be newer than the answer.
  const own = lessor.all();
  const ids = await source.leaseIds(signal);
  const wanted = [...ids].filter((id) => depth === "everything" || !lessor.get(id));
  const ttls = await source.leaseTtls(wanted, signal);
  return {
    granted: [...ttls]
      .filter(([id, ttl]) => lessor.get(id)?.ttlSeconds !== ttl)
      .map(([id, ttl]) => LeaseRecord.create({ id, ttl })),
    revoked: own.filter(({ id }) => !ids.has(id)).map(({ id }) => LeaseRecord.create({ id })),
  };
}

/** Returns undefined if the store has the source's users and roles. */
async function readChangedUsers(
  { source, auth }: Copy,
  depth: CopyDepth,
  signal: AbortSignal,
): Promise<CopiedUsers | undefined> {
  const state = await source.authState(signal);
  if (state) {
    const isSame = state.enabled === auth.isEnabled && state.revision === auth.revision;
    return isSame ? undefined : await source.users(signal);
  }
  const own = describeUsers({
    isEnabled: auth.isEnabled,
    users: auth.users().map(({ name, roles }) => ({ name: decodeUtf8(name), roles })),
    roles: auth
      .roles()
      .map(({ name, keyPermission }) => ({ name: decodeUtf8(name), permissions: keyPermission })),
  });
  const mayHaveNewPasswords = depth === "everything" && auth.users().length > 0;
  const isSame = !mayHaveNewPasswords && own === (await source.describeUsers(signal));
  return isSame ? undefined : await source.users(signal);
}
