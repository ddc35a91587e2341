/**
 * The record that identifies the member and the cluster of a data directory. It is written at the
 * first start, compared at every later one, and updated when the cluster's members change. The disk
 * implementation decides where it is stored.
 */
import { assertDefined, tryParseJson } from "@sagong/base";
import type { LogPosition } from "@sagong/raft";
import type { StoreConfig } from "../config/store-config.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import type { MemberDisk } from "../disk/member-disk.ts";
import { History } from "../gen/store.ts";
import { type ClusterIdentity, deriveIdentity, idText, type MemberIdentity } from "./identity.ts";

/**
 * Returns the identity of the configured member. As in etcd, ids are fixed at the first start,
 * although peers may have moved to other URLs since. A record with other names belongs to another
 * cluster or member. `claimDataDir` then refuses it.
 */
export async function identityOf(
  config: StoreConfig,
  disk: Pick<MemberDisk, "root" | "identityFile" | "readIdentity">,
): Promise<ClusterIdentity> {
  const configured = deriveIdentity(config);
  const recorded = await readIdentity(disk);
  const self = recorded?.members.find(({ id }) => id === recorded.memberId);
  if (!recorded || self?.name !== config.name) return configured;
  if (recorded.isSettled) return toIdentity(recorded);
  const members = recorded.members.map(({ id, name }) => ({
    id: BigInt(`0x${id}`),
    name,
    peerUrls: configured.members.find((member) => member.name === name)?.peerUrls ?? [],
  }));
  const isSameGroup =
    members.length === configured.members.length &&
    members.every(({ peerUrls }) => peerUrls.length > 0) &&
    // Ids depend on the URLs at that time and on the cluster's token, which must be unchanged.
    idText(deriveIdentity({ ...config, initialCluster: recorded.members }).clusterId) ===
      recorded.clusterId;
  if (!isSameGroup) return configured;
  return { ...toIdentity(recorded), members };
}

/** Returns the identity in the directory, regardless of the flags. Undefined if the member was never started. */
export async function readRecordedIdentity(disk: MemberDisk): Promise<ClusterIdentity | undefined> {
  const recorded = await readIdentity(disk);
  return recorded && toIdentity(recorded);
}

/**
 * Records that the cluster consists only of this member. Other members can no longer provide
 * missing data, so a rejoin point is dropped.
 */
export async function recordSingleMember(disk: MemberDisk, self: MemberIdentity): Promise<void> {
  await update(disk, {
    members: [toMemberRecord(self)],
    isSettled: true,
    rejoinPoint: undefined,
    isRefused: undefined,
  });
}

/** Returns the empty history if none is recorded. */
export async function readHistory(disk: MemberDisk): Promise<History> {
  return History.decode(Buffer.from((await readIdentity(disk))?.history ?? "", "base64"));
}

export async function recordHistory(disk: MemberDisk, history: History): Promise<void> {
  await update(disk, { history: Buffer.from(History.encode(history)).toString("base64") });
}

/** Whether the directory belongs to a member that was started before and not refused. */
export async function hasIdentity(
  disk: Pick<MemberDisk, "root" | "identityFile" | "readIdentity">,
): Promise<boolean> {
  const recorded = await readIdentity(disk);
  return recorded !== undefined && recorded.isRefused !== true;
}

/** Records the cluster's new members. From now on, the record is used and the flags are ignored. */
export async function recordMembers(
  disk: MemberDisk,
  members: readonly MemberIdentity[],
): Promise<void> {
  await update(disk, { members: members.map(toMemberRecord), isSettled: true });
}

/**
 * Compares the directory's record with `identity`, or writes it if the directory is new. The caller
 * must hold the directory's lock. `isEmpty` tells whether store and log are empty. Returns the
 * rejoin point if there is one.
 */
export async function claimDataDir(
  disk: MemberDisk,
  claim: { readonly identity: ClusterIdentity; readonly isEmpty: boolean },
): Promise<LogPosition | undefined> {
  const recorded = await readIdentity(disk);
  if (recorded && !(recorded.isRefused && claim.isEmpty)) {
    checkIdentityMatches(disk, recorded, claim.identity);
    return recorded.rejoinPoint;
  }
  if (!claim.isEmpty) {
    throw new DataDirError(
      `Cannot use the data directory ${disk.root}: it holds data but no ${disk.identityFile}, ` +
        `expected both; restore that file, or start with an empty directory`,
    );
  }
  await write(disk, toRecord(claim.identity));
  return undefined;
}

/**
 * Records that the member was refused because its directory had been emptied. The record then holds
 * only values from the flags. At the next start, the member must ask its peers for its identity and
 * the member list.
 */
export async function recordRefusal(disk: MemberDisk): Promise<void> {
  await update(disk, { isRefused: true });
}

/**
 * Returns the identity that was previously refused in this directory, if it differs from the
 * starting member.
 */
export async function readRefusedIdentity(
  disk: MemberDisk,
  { memberId }: ClusterIdentity,
): Promise<ClusterIdentity | undefined> {
  const recorded = await readIdentity(disk);
  if (!recorded?.isRefused || recorded.memberId === idText(memberId)) return undefined;
  return toIdentity(recorded);
}

/** Resolves when `point` is on disk, so that every later start finds it (raft/core/rejoin-after-disk-loss.ts). */
export async function recordRejoinPoint(disk: MemberDisk, rejoinPoint: LogPosition): Promise<void> {
  await update(disk, { rejoinPoint });
}

/** The last update of each record. */
const updates = new WeakMap<MemberDisk, Promise<void>>();

/** Updates run in the order of their calls, so that none undoes another. */
function update(disk: MemberDisk, fields: Partial<IdentityRecord>): Promise<void> {
  const run = async (): Promise<void> => {
    const recorded = assertDefined(await readIdentity(disk), "a member that runs has its record");
    await write(disk, { ...recorded, ...fields });
  };
  // The caller of an earlier update gets its error.
  const done = updates.get(disk)?.then(run, run) ?? run();
  updates.set(disk, done);
  return done;
}

async function write(disk: MemberDisk, record: IdentityRecord): Promise<void> {
  await disk.writeIdentity(`${JSON.stringify(record, null, 2)}\n`);
}

interface IdentityRecord {
  readonly version: 1;
  readonly clusterId: string;
  readonly memberId: string;
  readonly members: readonly {
    readonly id: string;
    readonly name: string;
    readonly peerUrls: readonly string[];
  }[];
  /** The rejoin point of a member that has come back without its data. */
  readonly rejoinPoint?: LogPosition | undefined;
  /** The message `History`, in base64. */
  readonly history?: string;
  /** The cluster's members have been added, removed or moved, so the flags no longer describe them. */
  readonly isSettled?: boolean;
  /** The member has no data but had taken part before. It waits for a decision of its operator. */
  readonly isRefused?: boolean | undefined;
}

type MemberRecord = IdentityRecord["members"][number];

function toIdentity(recorded: IdentityRecord): ClusterIdentity {
  return {
    clusterId: BigInt(`0x${recorded.clusterId}`),
    memberId: BigInt(`0x${recorded.memberId}`),
    members: recorded.members.map((member) => ({ ...member, id: BigInt(`0x${member.id}`) })),
    ...(recorded.isSettled ? { isSettled: true } : {}),
  };
}

function toRecord(identity: ClusterIdentity): IdentityRecord {
  return {
    version: 1,
    clusterId: idText(identity.clusterId),
    memberId: idText(identity.memberId),
    members: identity.members.map(toMemberRecord),
    ...(identity.isSettled ? { isSettled: true } : {}),
  };
}

function toMemberRecord({ id, name, peerUrls }: MemberIdentity): MemberRecord {
  return { id: idText(id), name, peerUrls };
}

function checkIdentityMatches(
  disk: MemberDisk,
  recorded: IdentityRecord,
  identity: ClusterIdentity,
): void {
  const clusterId = idText(identity.clusterId);
  if (recorded.clusterId !== clusterId) {
    const members = recorded.members.map(({ name, peerUrls }) => `${name}=${peerUrls.join("|")}`);
    throw new DataDirError(
      `Cannot use the data directory ${disk.root}: it belongs to cluster ${recorded.clusterId} ` +
        `(members ${members.join(",")}), expected cluster ${clusterId}; use the --initial-cluster ` +
        `and --initial-cluster-token it was made with, or another --data-dir`,
    );
  }
  const memberId = idText(identity.memberId);
  if (recorded.memberId !== memberId) {
    const owner = recorded.members.find((member) => member.id === recorded.memberId);
    throw new DataDirError(
      `Cannot use the data directory ${disk.root}: it belongs to member ${recorded.memberId} ` +
        `(${owner?.name ?? "unknown"}) of this cluster, expected member ${memberId}; ` +
        `each member needs its own --data-dir`,
    );
  }
}

async function readIdentity(
  disk: Pick<MemberDisk, "root" | "identityFile" | "readIdentity">,
): Promise<IdentityRecord | undefined> {
  const text = await disk.readIdentity();
  if (text === undefined) return undefined;
  const record = tryParseJson(text);
  if (isIdentityRecord(record)) return record;
  throw new DataDirError(
    `Cannot use the data directory ${disk.root}: ${disk.identityFile} is damaged, expected the ` +
      `record that the first start wrote; restore it, or start with an empty directory`,
  );
}

function isIdentityRecord(value: unknown): value is IdentityRecord {
  if (typeof value !== "object" || value === null) return false;
  if (!("version" in value) || value.version !== 1) return false;
  if (!("clusterId" in value) || !isIdText(value.clusterId)) return false;
  if (!("memberId" in value) || !isIdText(value.memberId)) return false;
  if ("history" in value && typeof value.history !== "string") return false;
  if ("rejoinPoint" in value && !isLogPoint(value.rejoinPoint)) return false;
  return "members" in value && Array.isArray(value.members) && value.members.every(isMemberRecord);
}

function isLogPoint(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  const numbers = new Map(Object.entries(value));
  return ["term", "lastTerm", "lastIndex"].every((name) => Number.isSafeInteger(numbers.get(name)));
}

function isMemberRecord(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return false;
  if (!("id" in value) || !isIdText(value.id)) return false;
  if (!("name" in value) || typeof value.name !== "string") return false;
  return "peerUrls" in value && Array.isArray(value.peerUrls);
}

function isIdText(value: unknown): boolean {
  return typeof value === "string" && /^[0-9a-f]{1,16}$/.test(value);
}
