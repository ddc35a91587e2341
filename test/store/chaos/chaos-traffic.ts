/**
 * The clients of a run. They are the clients of the simulator (packages/robustness/src/traffic)
 * with real time and real connections. In addition, a probe sends a write to each member to check
 * that it makes progress.
 */
import { crc32c, encodeUtf8, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  type Conditions,
  ETCD_MODEL,
  type KvRequest,
  Traffic,
  TRAFFIC_PROFILES,
  type TrafficProfile,
} from "@sagong/robustness";
import type { ChaosCluster } from "./cluster.ts";
import type { ChaosMember } from "./member.ts";

const KV_CLIENTS_PER_MEMBER = 4;
const COMPACTION_MS = 10_000;
/**
 * Number of different seeds. The seed and a checksum of the random stream's name are combined into
 * one safe integer.
 */
const SEEDS = 2 ** 20;
const PROBE_TIMEOUT_MS = 2_000;
const PROBE_RETRY_MS = 50;
const FIRST_WRITE_TIMEOUT_MS = 30_000;

interface ChaosTrafficOptions {
  readonly seed: number;
  readonly operationsPerSecond: number;
  /** Whether the clients stay within the model of etcd's validator. */
  readonly isForEtcd: boolean;
  readonly conditions: Conditions | undefined;
}

export function chaosTraffic(
  cluster: ChaosCluster,
  { seed, operationsPerSecond, isForEtcd, conditions }: ChaosTrafficOptions,
): Traffic {
  const surroundings = {
    clock: realClock(),
    chance: (name: string) => seededRandom((seed % SEEDS) * 2 ** 32 + crc32c(encodeUtf8(name))),
    members: cluster.members.map(({ name }) => name),
    connect: (_client: string, member: string) => cluster.channel(cluster.member(member)),
  };
  const profile = profileOf(cluster.members.length, operationsPerSecond);
  const isPatient = conditions !== undefined;
  if (!isForEtcd) return new Traffic(surroundings, { profile, conditions, isPatient });
  return new Traffic({ ...surroundings, filter: ETCD_MODEL }, { profile: adaptToEtcd(profile) });
}

function adaptToEtcd(profile: TrafficProfile): TrafficProfile {
  return {
    ...profile,
    leaseClients: 0,
    lockClients: 0,
    unusualClients: 0,
    // The filter discards most transactions. Each deletion without an answer can double the
    // validator's work.
    weights: { ...profile.weights, txn: 30, "old-revision": 10, delete: 3 },
  };
}

function profileOf(memberCount: number, operationsPerSecond: number): TrafficProfile {
  const [steady] = TRAFFIC_PROFILES;
  if (!steady) throw new Error("there is no profile of traffic to begin with");
  const kvClients = KV_CLIENTS_PER_MEMBER * memberCount;
  return {
    ...steady,
    name: "chaos",
    kvClients,
    failoverClients: memberCount,
    thinkMs: (1000 * kvClients) / operationsPerSecond,
    watchClients: 2 * memberCount,
    slowWatchClients: 1,
    leaseClients: memberCount,
    lockClients: memberCount,
    compactionMs: COMPACTION_MS,
  };
}

/** etcd's validator needs the answer to the store's first write, so this write is alone and patient. */
export async function makeFirstWrite(cluster: ChaosCluster, { recorder }: Traffic): Promise<void> {
  const leader = await cluster.leader();
  const asking = { client: "first", member: leader.name, channel: cluster.channel(leader) };
  const request: KvRequest = { kind: "put", key: "first", value: "first" };
  const outcome = await recorder.perform(asking, request, { timeoutMs: FIRST_WRITE_TIMEOUT_MS });
  await asking.channel.close();
  if (outcome.kind !== "answered") throw new Error(`Cannot make the first write: ${outcome.error}`);
}

/**
 * Returns the time until every member has acknowledged a new write; undefined if that takes longer
 * than the limit.
 */
export async function probeMembers(
  cluster: ChaosCluster,
  { recorder }: Traffic,
  limitMs: number,
): Promise<number | undefined> {
  const sinceMs = performance.now();
  const hasAll = await Promise.all(
    cluster.members.map((member) => probe(cluster, member, { recorder, endMs: sinceMs + limitMs })),
  );
  return hasAll.every(Boolean) ? performance.now() - sinceMs : undefined;
}

async function probe(
  cluster: ChaosCluster,
  member: ChaosMember,
  { recorder, endMs }: Pick<Traffic, "recorder"> & { readonly endMs: number },
): Promise<boolean> {
  // A separate connection, because the old one may be broken and its client decides when to replace
  // it.
  const channel = cluster.channel(member);
  try {
    while (performance.now() < endMs) {
      const value = `probe.${member.name}.${performance.now()}`;
      const request: KvRequest = { kind: "put", key: `probe/${member.name}`, value };
      const asking = { client: `probe-${member.name}`, member: member.name, channel };
      const outcome = await recorder.perform(asking, request, { timeoutMs: PROBE_TIMEOUT_MS });
      if (outcome.kind === "answered") return true;
      await new Promise((resolve) => setTimeout(resolve, PROBE_RETRY_MS));
    }
    return false;
  } finally {
    await channel.close();
  }
}
