/**
 * Three members as processes, with clients that read and write on all of them. The leader is killed
 * several times. Afterwards everything that the clients were told must be true.
 *
 * Checked:
 *
 * - The history is linearizable, over all keys at once.
 * - Every acknowledged write is in the store's history exactly once, and the history has no unknown
 *   writes.
 * - Watches that were open all the time on each member, including its restarts, have seen exactly
 *   this history.
 * - The members hold equal data.
 * - Writes continue soon after each kill.
 *
 * Not checked: faults of the disk, the network and the clock; members that are stopped and not
 * killed; membership changes.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32c, assertDefined, encodeUtf8, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { HashKVRequest, MaintenanceService } from "@sagong/kv/testing";
import {
  callStore,
  checkHashes,
  checkHistory,
  eventRevision,
  type FinalState,
  type History,
  sequenceOf,
  Traffic,
  TRAFFIC_PROFILES,
} from "@sagong/robustness";
import { type Channel, createChannel } from "@sagong/rpc";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { EventCollector, type KvEvent } from "./support/event-collector.ts";
import { REPEATS_ALL } from "../support/repetitions.ts";
import { storeCluster, type StoreProcess } from "../support/store-process.ts";
import { retryUntil } from "../support/until.ts";
import { TEST_SEED } from "../support/test-seed.ts";

const KILLS = REPEATS_ALL ? 10 : 4;
const CLIENTS = 12;
const KEYS = 6;
/** Mean pause between two operations of a client. It keeps the history small. */
const THINK_MS = 25;
/** Number of revisions that clients must see between two kills. */
const PROGRESS_WRITES = 100;
/** Much longer than necessary, for slow machines. The measured time is printed. */
const NEXT_WRITE_LIMIT_MS = 10_000;
const WAIT_LIMIT_MS = 20_000;
/** Small values, so that returning members sometimes need a snapshot and not only the log. */
const FLAGS = { "snapshot-count": 200, "snapshot-catchup-entries": 50, "log-level": "info" };

describe("a store whose leader is killed repeatedly", () => {
  const dir = mkdtempSync(join(tmpdir(), "sagong-chaos-"));
  let snapshotCount = 0;
  let members: readonly StoreProcess[];
  let stores: readonly EtcdClient[];

  beforeAll(async () => {
    members = await storeCluster(dir, { count: 3, flags: FLAGS });
    await Promise.all(members.map((member) => member.start()));
    stores = members.map(({ endpoint }) =>
      createEtcdClient({ endpoints: [`http://${endpoint}`] }, { clock: realClock() }),
    );
  });

  afterAll(async () => {
    await Promise.all(stores.map((store) => store.close()));
    await Promise.all(members.map((member) => member.end("SIGTERM")));
    rmSync(dir, { recursive: true, force: true });
  });

  it("returns no incorrect response, and recovers within seconds", async () => {
    console.log(`chaos: seed ${TEST_SEED}`);
    const traffic = createTraffic(members);
    const watches = stores.map((store) => new EventCollector(store));
    traffic.start();
    try {
      const waitsMs: number[] = [];
      for (let kill = 0; kill < KILLS; kill++) waitsMs.push(await killLeader(traffic));
      report(traffic.history, waitsMs);
      expect(Math.max(...waitsMs)).toBeLessThan(NEXT_WRITE_LIMIT_MS);
    } finally {
      expect.soft(await traffic.finish({ withinMs: WAIT_LIMIT_MS })).toEqual([]);
      const reached = watches.map((watch) =>
        watch.waitForRevision(traffic.newestRevision, WAIT_LIMIT_MS),
      );
      await Promise.all(reached).finally(() => Promise.all(watches.map((watch) => watch.stop())));
    }

    const { history, newestRevision } = traffic;
    const finalStates = await Promise.all(members.map(stateOf));
    expect([...traffic.violations, ...checkHistory(history, { finalStates })]).toEqual([]);
    const events = eventsOf(history);
    for (const watch of watches) expect(watch.events).toEqual(events);
    expect(checkHashes(traffic.hashes)).toEqual([]);
    await retryUntil("the members' hashes are equal", WAIT_LIMIT_MS, async () => {
      const hashes = await Promise.all(members.map((member) => hashAt(member, newestRevision)));
      expect(hashes).toEqual(hashes.map(() => hashes[0]));
    });
  });

  /** Kills the leader and starts it again. Resolves with the time until the next write. */
  async function killLeader(traffic: Traffic): Promise<number> {
    const leader = await leaderOf(members, stores);
    await waitForProgress(traffic);
    snapshotCount += snapshotsInstalledBy(leader);
    const killedMs = realClock().monotonicMs();
    expect(await leader.end("SIGKILL")).toBe("SIGKILL");
    await waitForProgress(traffic);
    await leader.start();
    const returnsMs = traffic.history.operations
      .filter(({ calledMs, request }) => calledMs >= killedMs && request.kind === "put")
      .map(({ outcome, returnedMs = Infinity }) =>
        outcome.kind === "answered" ? returnedMs : Infinity,
      );
    return Math.min(...returnsMs) - killedMs;
  }

  function report({ operations }: History, waitsMs: readonly number[]): void {
    for (const member of members) snapshotCount += snapshotsInstalledBy(member);
    const lostCount = operations.filter(({ outcome }) => outcome.kind === "unknown").length;
    console.log(
      `chaos: ${operations.length} operations, ${lostCount} of unknown outcome; ` +
        `${snapshotCount} images installed; from each kill to the next acknowledged write ` +
        `${waitsMs.map(Math.round).join(", ")} ms, at most ${Math.round(Math.max(...waitsMs))}`,
    );
  }
});

/** Number of snapshots that the member installed since its last start. */
function snapshotsInstalledBy({ output }: StoreProcess): number {
  return output.split("installing an image").length - 1;
}

/** The simulator's clients, with real time and real connections. */
function createTraffic(members: readonly StoreProcess[]): Traffic {
  const surroundings = {
    clock: realClock(),
    chance: (name: string) => seededRandom(TEST_SEED + crc32c(encodeUtf8(name))),
    members: members.map(({ endpoint }) => endpoint),
    connect: (_client: string, endpoint: string) => connect({ endpoint }),
  };
  const plain = assertDefined(
    TRAFFIC_PROFILES.find(({ name }) => name === "plain"),
    "the plain profile",
  );
  const profile = {
    ...plain,
    kvClients: CLIENTS,
    services: ["writer", "watch", "cache"] as const,
    keys: KEYS,
    thinkMs: THINK_MS,
  };
  return new Traffic(surroundings, { profile });
}

function connect({ endpoint }: Pick<StoreProcess, "endpoint">): Channel {
  return createChannel({ endpoint: `http://${endpoint}` });
}

async function waitForProgress(traffic: Traffic): Promise<void> {
  const goal = traffic.newestRevision + PROGRESS_WRITES;
  await retryUntil(`${PROGRESS_WRITES} writes are acknowledged`, WAIT_LIMIT_MS, async () => {
    expect(traffic.newestRevision).toBeGreaterThanOrEqual(goal);
  });
}

/** The member that claims to be the leader, once a majority agrees. */
async function leaderOf(
  members: readonly StoreProcess[],
  stores: readonly EtcdClient[],
): Promise<StoreProcess> {
  return await retryUntil("all members agree on a leader", WAIT_LIMIT_MS, async () => {
    const statuses = await Promise.all(stores.map((store) => store.status({ timeoutMs: 2_000 })));
    const leaders = new Set(statuses.map(({ leader }) => leader));
    const index = statuses.findIndex(({ leader, header }) => leader === header?.memberId);
    const leader = members[index];
    if (!leader || leaders.size !== 1) throw new Error(`leaders: ${[...leaders].join(", ")}`);
    return leader;
  });
}

/** Returns the events that the history implies, in order. */
function eventsOf(history: History): readonly KvEvent[] {
  const { store } = sequenceOf(history);
  return Array.from({ length: store.lastRevision - 1 }, (_, i) => store.eventsOf(i + 2) ?? [])
    .flat()
    .map((event) => ({
      revision: eventRevision(event),
      key: event.kind === "put" ? event.kv.key : event.key,
      value: event.kind === "put" ? event.kv.value : undefined,
    }));
}

async function stateOf(member: StoreProcess): Promise<FinalState> {
  const channel = connect(member);
  try {
    const answer = await callStore(channel, { kind: "range", key: "\0", rangeEnd: "\0" });
    if (answer.kind !== "range") throw new Error(`a range was answered by a ${answer.kind}`);
    return { member: member.endpoint, revision: answer.revision, kvs: answer.kvs };
  } finally {
    await channel.close();
  }
}

async function hashAt(member: StoreProcess, revision: number): Promise<number> {
  const channel = connect(member);
  try {
    const request = HashKVRequest.create({ revision });
    const { hashKv } = MaintenanceService.methods;
    const { hash } = await channel.unary(hashKv, request, { timeoutMs: 5_000 });
    return hash;
  } finally {
    await channel.close();
  }
}
