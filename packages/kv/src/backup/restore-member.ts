/**
 * Creates the data directory of one member of a new cluster from a backup. All members of the
 * cluster must be restored from the same backup. They then begin with the same state at the same
 * log index. No member has the log entry at that index.
 *
 *     backup ──complete?──▶ <data-dir>.restoring ──all on disk──▶ <data-dir>
 */
import { createHash } from "node:crypto";
import { rm } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { Clock } from "@sagong/base";
import { renamePath, syncFolder } from "@sagong/base/real";
import type { Entry, HardState } from "@sagong/raft";
import { AuthRecords } from "../auth/auth-records.ts";
import type { StateMedium } from "../backend/state-medium.ts";
import { claimDataDir, recordHistory } from "../cluster/data-dir.ts";
import { type ClusterIdentity, deriveIdentity, randomId } from "../cluster/identity.ts";
import { Membership } from "../cluster/membership.ts";
import type { StoreConfig } from "../config/store-config.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { nodeMemberDisk } from "../disk/node-member-disk.ts";
import type { FollowState } from "../gen/follow.ts";
import type { Member } from "../gen/rpc.ts";
import { AppliedMark, History, LeaseRecord } from "../gen/store.ts";
import { Lessor } from "../lease/lessor.ts";
import { APPLIED_MARK_KEY, leaseKey } from "../mvcc/backend.ts";
import { BLOCKS_CHECK_KEY } from "../mvcc/blocks-check.ts";
import { sealValue } from "../mvcc/checksummed-value.ts";
import { VersionLog } from "../mvcc/version-log.ts";
import type { StoreContents } from "./snapshot-contents.ts";

export interface RestoreOptions {
  /** Defines the member and its data directory, which must not exist yet. */
  readonly config: StoreConfig;
  readonly clock: Clock;
  /**
   * Amount added to the last revision. All earlier revisions are marked as compacted. Clients may
   * have seen revisions that are not in the backup. With a bump, these clients get an error instead
   * of waiting for such revisions. 0 disables the bump.
   */
  readonly bumpRevision: number;
  /**
   * Whether later starts keep the new ids regardless of their flags. By default, later starts must
   * repeat `initialCluster` and `initialClusterToken`.
   */
  readonly keepsIdentity?: boolean | undefined;
  /** Set if the store will follow the etcd that the contents come from. */
  readonly follow?: FollowState | undefined;
}

export interface RestoreResult {
  readonly revision: number;
  /** Number of versions of keys. */
  readonly versions: number;
}

/** A member's place in its Raft group. */
export interface MemberStart {
  readonly identity: ClusterIdentity;
  readonly history: History;
  /** Set if the cluster goes on from an etcd. Otherwise, `identity` defines the members. */
  readonly group?: { readonly members: readonly Member[]; readonly removed: readonly bigint[] };
  /** The last entry that the state includes. */
  readonly position: Pick<Entry, "index" | "term">;
  readonly hardState: HardState;
  /** The log after `position`. */
  readonly entries: readonly Entry[];
}

interface WriteOptions extends Pick<RestoreOptions, "clock" | "bumpRevision" | "follow"> {
  readonly start: MemberStart;
  readonly signal?: AbortSignal | undefined;
}

/** The log of a restored cluster. */
const NEW_LOG = {
  position: { index: 1, term: 1 },
  hardState: { term: 1, vote: undefined, commit: 1 },
  entries: [],
} as const;
/** Number of entries in one write of the log. */
const BATCH_ENTRIES = 32;
/** Limits of the data that is passed to the database at once. */
const BATCH_VERSIONS = 1_000;
const BACKLOG_BYTES = 32 * 1024 * 1024;

/** Checks all contents before anything is written. Rejects with the error of `contents` if they are incomplete. */
export async function restoreMember(
  contents: StoreContents,
  options: RestoreOptions,
): Promise<RestoreResult> {
  const originId = hashContents(contents, options.bumpRevision);
  // Removes a trailing slash, which a shell may have added.
  const dataDir = resolve(options.config.dataDir);
  const place = `${dataDir}.restoring`;
  await rm(place, { recursive: true, force: true });
  try {
    const identity = {
      ...deriveIdentity(options.config),
      isSettled: options.keepsIdentity ?? false,
    };
    const copies = [{ memberId: identity.memberId, copyId: randomId() }];
    const start = { ...NEW_LOG, identity, history: History.create({ originId, copies }) };
    const restored = await writeMemberData(nodeMemberDisk(place), contents, { ...options, start });
    await renamePath(place, dataDir);
    await syncFolder(dirname(dataDir));
    return restored;
  } catch (error) {
    await rm(place, { recursive: true, force: true });
    throw error;
  }
}

/** Fills an empty disk. Resolves when everything is synced. */
export async function writeMemberData(
  disk: MemberDisk,
  contents: StoreContents,
  options: WriteOptions,
): Promise<RestoreResult> {
  const { clock, start } = options;
  const { identity, group, position, hardState, entries } = start;
  const { clusterId, memberId } = identity;
  await disk.prepare();
  // The next flush reports errors of background writes.
  const medium = await disk.openMedium({ clock, onError: () => {} });
  try {
    const membership = new Membership(identity, medium);
    if (group) membership.restore(group.members, group.removed);
    const restored = await writeState(medium, contents, options);
    await medium.flush();
    const initial = { ...position, confState: membership.confState };
    const log = await disk.openLog({ clusterId, memberId, initial });
    for (let at = 0; at < entries.length; at += BATCH_ENTRIES) {
      await log.append({ entries: entries.slice(at, at + BATCH_ENTRIES) });
    }
    await log.append({ hardState });
    await log.close();
    await claimDataDir(disk, { identity, isEmpty: true });
    await recordHistory(disk, start.history);
    return restored;
  } finally {
    await medium.close();
  }
}

/** Returns the same number on each member that is restored from the same backup. */
function hashContents(contents: StoreContents, bumpRevision: number): bigint {
  const hash = createHash("sha256");
  const versions = contents.versions();
  let next = versions.next();
  for (; !next.done; next = versions.next()) {
    const { key, modRevision, lease, value } = next.value.version;
    hash.update(`${modRevision} ${lease} ${value.length} ${key}`).update(value);
  }
  const leases = contents
    .leases()
    .map(({ id }) => id)
    .toSorted((a, b) => (a < b ? -1 : 1));
  const authRevision = contents.authState()?.revision;
  hash.update([next.value, bumpRevision, contents.compactRevision, authRevision, ...leases].join());
  return hash.digest().readBigUInt64BE();
}

async function writeState(
  medium: StateMedium,
  contents: StoreContents,
  { bumpRevision, follow, start, signal }: WriteOptions,
): Promise<RestoreResult> {
  const authCheck = writeUsers(medium, contents, start);
  const leasesCheck = writeLeases(medium, contents);
  // The member builds its index at its first start.
  const log = new VersionLog(medium);
  medium.join(log);
  const versions = contents.versions();
  let count = 0;
  let next = versions.next();
  for (; !next.done; next = versions.next()) {
    log.append(next.value.version, next.value.sub);
    if (++count % BATCH_VERSIONS !== 0) continue;
    medium.commit();
    if (medium.backlogBytes > BACKLOG_BYTES) await medium.flush();
    signal?.throwIfAborted();
  }
  const revision = next.value + bumpRevision;
  const compactRevision = bumpRevision > 0 ? revision : contents.compactRevision;
  const checks = { leasesCheck, authCheck };
  // Alarms are not restored: they belong to the cluster that the snapshot comes from.
  const mark = AppliedMark.create({
    ...start.position,
    revision,
    compactRevision,
    follow,
    ...checks,
  });
  medium.put(BLOCKS_CHECK_KEY, log.check.encode());
  medium.put(APPLIED_MARK_KEY, sealValue(APPLIED_MARK_KEY, AppliedMark.encode(mark)));
  medium.commit();
  return { revision, versions: count };
}

/** Writes the leases. Returns their checksum for the applied mark. */
function writeLeases(medium: StateMedium, contents: StoreContents): number {
  const lessor = new Lessor();
  for (const { id, ttl } of contents.leases()) {
    const key = leaseKey(id);
    medium.put(key, sealValue(key, LeaseRecord.encode(LeaseRecord.create({ id, ttl }))));
    lessor.grant(id, ttl, 0);
  }
  return lessor.check;
}

/** Writes users and roles. Returns their checksum for the applied mark. */
function writeUsers(medium: StateMedium, contents: StoreContents, { group }: MemberStart): number {
  const records = new AuthRecords(medium);
  const state = contents.authState();
  const [users, roles] = [contents.users(), contents.roles()];
  if (!state || (users.length === 0 && roles.length === 0 && !state.enabled)) return records.check;
  for (const user of users) records.putUser(user);
  for (const role of roles) records.putRole(role);
  records.putState({ ...state, hashesMayDiffer: group !== undefined && group.members.length > 1 });
  return records.check;
}
