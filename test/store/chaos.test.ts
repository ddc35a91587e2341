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
import { crc32c, assertDefined, encodeUtf8, seededRandom } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { HashKVRequest, MaintenanceService } from "@sagong/kv/testing";
import { type StoreMember, type Stores, startStores } from "@sagong/orchestrator/stores";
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
  let cluster: Stores;
  let snapshotCount = 0;
  let members: readonly StoreMember[];
  let stores: readonly EtcdClient[];

  beforeAll(async () => {
    cluster = await startStores({ flags: FLAGS });
    members = cluster.members;
    stores = members.map(({ endpoint }) =>
      createEtcdClient({ endpoints: [endpoint] }, { clock: realClock() }),
    );
  });

  afterAll(async () => {
    await Promise.all(stores.map((store) => store.close()));
    await cluster.stop();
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
    const leader = await cluster.leader();
    await waitForProgress(traffic);
    snapshotCount += snapshotsInstalledBy(leader);
    const killedMs = realClock().monotonicMs();
    await leader.kill();
    await waitForProgress(traffic);
    expect(cluster.members.map(({ state }) => state)).not.toContain("crashed");
    await cluster.heal();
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
function snapshotsInstalledBy({ log }: StoreMember): number {
  return log.split("installing an image").length - 1;
}

/** The simulator's clients, with real time and real connections. */
function createTraffic(members: readonly StoreMember[]): Traffic {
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

function connect({ endpoint }: Pick<StoreMember, "endpoint">): Channel {
  return createChannel({ endpoint });
}

async function waitForProgress(traffic: Traffic): Promise<void> {
  const goal = traffic.newestRevision + PROGRESS_WRITES;
  await retryUntil(`${PROGRESS_WRITES} writes are acknowledged`, WAIT_LIMIT_MS, async () => {
    expect(traffic.newestRevision).toBeGreaterThanOrEqual(goal);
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

async function stateOf(member: StoreMember): Promise<FinalState> {
  const channel = connect(member);
  try {
    const answer = await callStore(channel, { kind: "range", key: "\0", rangeEnd: "\0" });
    if (answer.kind !== "range") throw new Error(`a range was answered by a ${answer.kind}`);
    return { member: member.endpoint, revision: answer.revision, kvs: answer.kvs };
  } finally {
    await channel.close();
  }
}

async function hashAt(member: StoreMember, revision: number): Promise<number> {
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
