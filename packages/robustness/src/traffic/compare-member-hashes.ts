/**
 * Checks the members with the same calls as an operator's tools. Reads the HashKV of a revision
 * from each member, while clients write, compactions run and members restart. Members with the same
 * revision and the same compaction must have the same hash (check/compare-members.ts). Also checks that a
 * member above its quota refuses to grow.
 */
import { HashKVRequest, MaintenanceService, StatusRequest } from "@sagong/kv/testing";
import { type Channel, RpcError } from "@sagong/rpc";
import type { MemberHash } from "../check/compare-members.ts";
import { compactTwice } from "./compaction-client.ts";
import { randomBetween, randomChance } from "./random-choices.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

const AUDIT_MS = 2_500;
/** Hashes of a data set would otherwise take most of a run's CPU time. */
const DATA_SET_AUDIT_MS = 10_000;
const TIMEOUT_MS = 3_000;
/** Distance behind the newest revision, which not all members have yet. */
const BACK_REVISIONS: readonly [number, number] = [0, 8];
/** The share of audits that make a compaction themselves. */
const COMPACTION_SHARE = 0.2;
/** Time for the cleanup after a compaction. A small store needs much less. */
const CLEANED_UP_MS = 200;
const AUDIT_KEY = "audit";

export interface CompareMemberHashesOptions {
  readonly onHash: (hash: MemberHash) => void;
  /** Whether the run includes compactions. */
  readonly compacts: boolean;
  readonly hasDataSet: boolean;
}

export async function compareMemberHashes(
  run: TrafficRun,
  options: CompareMemberHashesOptions,
): Promise<void> {
  const client = new TrafficClient("auditor", run);
  while (!run.isStopping) {
    await client.pauseBetweenActions(options.hasDataSet ? DATA_SET_AUDIT_MS : AUDIT_MS);
    const revision = Math.max(1, run.newestRevision - randomBetween(client.random, BACK_REVISIONS));
    await auditHashes(client, revision, options);
    if (options.compacts && randomChance(client.random, COMPACTION_SHARE)) {
      await auditCompaction(client, options);
    }
    await auditQuota(client);
  }
  await client.close();
}

/** Compares hashes during the cleanup of a compaction, and again after it. */
async function auditCompaction(
  client: TrafficClient,
  options: CompareMemberHashesOptions,
): Promise<void> {
  const revision = await compactTwice(client);
  if (revision === undefined) return;
  await auditHashes(client, revision, options);
  await client.run.sleep(CLEANED_UP_MS);
  await auditHashes(client, revision, options);
}

async function auditHashes(
  client: TrafficClient,
  revision: number,
  { onHash }: CompareMemberHashesOptions,
): Promise<void> {
  await Promise.all(
    client.run.surroundings.members.map(async (member) => {
      const hash = await hashOf(client, { member, revision });
      if (hash) onHash(hash);
    }),
  );
}

/** The member's hash; undefined if it is down, behind, or has compacted the revision. */
async function hashOf(
  client: TrafficClient,
  { member, revision }: { readonly member: string; readonly revision: number },
): Promise<MemberHash | undefined> {
  const request = HashKVRequest.create({ revision });
  const answer = await ignoreRpcError(
    client.channel(member).unary(MaintenanceService.methods.hashKv, request, {
      timeoutMs: TIMEOUT_MS,
    }),
  );
  if (!answer) return undefined;
  const { hash, compactRevision, hashRevision } = answer;
  return { member, revision: hashRevision, compactRevision, hash };
}

/** A member that is above its quota before and after a write must have refused it. */
async function auditQuota(client: TrafficClient): Promise<void> {
  const { run, member } = client;
  const channel = client.channel();
  const before = await sizesOf(channel);
  if (!before || !isOverQuota(before)) return;
  const value = run.uniqueValue(client.name);
  const outcome = await client.perform({ kind: "put", key: AUDIT_KEY, value });
  if (outcome.kind !== "answered") return;
  const after = await sizesOf(channel);
  if (!after || !isOverQuota(after)) return;
  const text = `${member} took a write while its store of ${before.dbSize} bytes was larger than its quota of ${before.dbSizeQuota}`;
  run.violations.push({ guarantee: "quota-kept", text, atMs: run.nowMs });
}

interface DatabaseSizes {
  readonly dbSize: number;
  /** 0 means no limit. */
  readonly dbSizeQuota: number;
}

function isOverQuota({ dbSize, dbSizeQuota }: DatabaseSizes): boolean {
  return dbSizeQuota > 0 && dbSize > dbSizeQuota;
}

function sizesOf(channel: Channel): Promise<DatabaseSizes | undefined> {
  const request = StatusRequest.create();
  return ignoreRpcError(
    channel.unary(MaintenanceService.methods.status, request, { timeoutMs: TIMEOUT_MS }),
  );
}

async function ignoreRpcError<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof RpcError) return undefined;
    throw error;
  }
}
