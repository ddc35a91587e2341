import { LEASES, NAMESPACES } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import {
  advanceClock,
  advanceClockUntil,
  type MemoryCluster,
  openMemoryCluster,
  settle,
  advanceUntilSettled,
} from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ObjectClient } from "../object-client.ts";
import { LeaderElector } from "./leader-elector.ts";

let clock: VirtualClock;
let cluster: MemoryCluster;

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await openMemoryCluster({ clock });
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
});
afterEach(() => cluster.close());

type Connectivity = "works" | "refuses" | "hangs";

interface Candidate {
  readonly elector: LeaderElector;
  readonly leads: boolean;
  readonly starts: number;
  /** The behavior of the elector's connection to the API server. */
  reach: Connectivity;
}

interface CandidateOptions {
  readonly onStart?: (signal: AbortSignal) => Promise<void>;
}

function candidate(identity: string, { onStart }: CandidateOptions = {}): Candidate {
  const state = { leads: false, starts: 0, reach: "works" as Connectivity };
  const elector = new LeaderElector(
    { name: "test", identity },
    {
      client: flakyClient(cluster.client, () => state.reach),
      clock,
      logger: silentLogger,
      onStart: async (signal) => {
        state.starts++;
        state.leads = true;
        await onStart?.(signal);
      },
      onStop: async () => {
        state.leads = false;
      },
    },
  );
  elector.start();
  return Object.assign(state, { elector });
}

/** A client whose connection can fail or hang. */
function flakyClient(client: ObjectClient, reach: () => Connectivity): ObjectClient {
  const through = async <T>(call: () => Promise<T>): Promise<T> => {
    if (reach() === "hangs") return new Promise(() => {}); // Like a peer whose cable was unplugged.
    if (reach() === "refuses") throw new Error("connection refused");
    return call();
  };
  async function* watch(...[resource, options]: Parameters<ObjectClient["watch"]>) {
    for await (const event of client.watch(resource, options)) {
      if (reach() === "refuses") throw new Error("connection refused");
      // The watch reports nothing more until it is aborted.
      if (reach() === "hangs") await new Promise((end) => onAbort(options?.signal, end));
      yield event;
    }
  }
  const own: Pick<ObjectClient, "get" | "create" | "update" | "watch"> = {
    watch: watch as ObjectClient["watch"], // The caller chooses the type of the objects.
    get: (...call) => through(() => client.get(...call)),
    create: (...call) => through(() => client.create(...call)),
    update: (...call) => through(() => client.update(...call)),
  };
  return Object.assign(Object.create(client) as ObjectClient, own); // The elector calls no other methods.
}

function onAbort(signal: AbortSignal | undefined, listener: (value: unknown) => void): void {
  if (signal?.aborted) listener(undefined);
  else signal?.addEventListener("abort", listener);
}

const lease = (): Promise<Lease> =>
  cluster.client.get(LEASES, { namespace: "kube-system", name: "test" });

describe("LeaderElector", () => {
  it("the first candidate leads, and the second candidate takes over when the lease is released", async () => {
    const a = candidate("a");
    await advanceClock(clock, 10);
    const b = candidate("b");
    await advanceClock(clock, 60_000);
    expect([a.leads, b.leads]).toEqual([true, false]);
    expect((await lease()).spec).toMatchObject({ holderIdentity: "a", leaseTransitions: 0 });

    await advanceUntilSettled(clock, a.elector.close());
    expect(a.leads).toBe(false);
    // The new leader starts immediately. It waits neither for the end of the lease nor for the next
    // check.
    expect(b.leads).toBe(true);
    expect((await lease()).spec).toMatchObject({ holderIdentity: "b", leaseTransitions: 1 });
    await advanceUntilSettled(clock, b.elector.close());
  });

  it("a restart with the same identity regains the lease at once, even after a crash", async () => {
    const crashed = candidate("a");
    await advanceClock(clock, 5_000);
    crashed.reach = "hangs"; // The crashed elector can never release the lease.
    const again = candidate("a");
    await advanceClock(clock, 10);
    expect(again.leads).toBe(true);
    await advanceUntilSettled(clock, Promise.all([crashed.elector.close(), again.elector.close()]));
  });

  it.each<Connectivity>(["refuses", "hangs"])(
    "if the leader's server %s, the leader stops before a new leader starts",
    async (reach) => {
      const a = candidate("a");
      await advanceClock(clock, 5_000);
      const b = candidate("b");
      await advanceClock(clock, 5_000);
      a.reach = reach;
      const cutMs = clock.monotonicMs();
      await advanceClockUntil(clock, () => !a.leads);
      expect(clock.monotonicMs() - cutMs).toBeLessThanOrEqual(12_000);
      expect(b.leads).toBe(false);
      await advanceClockUntil(clock, () => b.leads);
      expect(clock.monotonicMs() - cutMs).toBeLessThanOrEqual(18_000);
      a.reach = "works";
      await advanceClock(clock, 30_000);
      expect([a.leads, b.leads]).toEqual([false, true]);
      await advanceUntilSettled(clock, Promise.all([a.elector.close(), b.elector.close()]));
    },
  );

  it("L1: two candidates never lead at once, under any connection faults", async () => {
    const random = seededRandom(7);
    const candidates = [candidate("a"), candidate("b"), candidate("c")];
    let changes = 0;
    for (let step = 0; step < 250; step++) {
      const one = candidates[random.nextUint32() % candidates.length];
      const reach = (["works", "works", "refuses", "hangs"] as const)[random.nextUint32() % 4];
      if (one && reach) one.reach = reach;
      const before = candidates.map(({ leads }) => leads).join();
      // The clock advances timer by timer, so that no state is missed.
      const untilMs = clock.monotonicMs() + (random.nextUint32() % 8_000);
      while (clock.monotonicMs() < untilMs) {
        await settle();
        const nextMs = Math.min(untilMs, clock.nextAtMs() ?? untilMs);
        await advanceClock(clock, nextMs - clock.monotonicMs());
        expect(candidates.filter(({ leads }) => leads).length).toBeLessThanOrEqual(1);
      }
      if (before !== candidates.map(({ leads }) => leads).join()) changes++;
    }
    expect(changes).toBeGreaterThan(10); // Otherwise the test would prove nothing.
    await advanceUntilSettled(clock, Promise.all(candidates.map(({ elector }) => elector.close())));
  });

  it("renews the lease during a slow onStart", async () => {
    const a = candidate("a", {
      onStart: () => new Promise((resolve) => void clock.schedule(60_000, resolve)),
    });
    await advanceClock(clock, 1_000);
    const b = candidate("b");
    await advanceClock(clock, 50_000);
    expect([a.leads, b.leads]).toEqual([true, false]);
    await advanceClock(clock, 20_000);
    await advanceUntilSettled(clock, Promise.all([a.elector.close(), b.elector.close()]));
  });

  it("stays leader if the response to one renewal is lost", async () => {
    const a = candidate("a");
    await advanceClock(clock, 3_000);
    a.reach = "hangs";
    await advanceClock(clock, 4_000);
    a.reach = "works";
    await advanceClock(clock, 20_000);
    expect([a.leads, a.starts]).toEqual([true, 1]);
    await advanceUntilSettled(clock, a.elector.close());
  });

  it("renews a lease that another client has modified", async () => {
    const a = candidate("a");
    await advanceClock(clock, 3_000);
    const labelled = await cluster.client.get(LEASES, { namespace: "kube-system", name: "test" });
    const metadata = { ...labelled.metadata, labels: { seen: "yes" } };
    await cluster.client.update(LEASES, { ...labelled, metadata });
    await advanceClock(clock, 30_000);
    expect([a.leads, a.starts]).toEqual([true, 1]);
    expect((await lease()).metadata.labels).toEqual({ seen: "yes" });
    await advanceUntilSettled(clock, a.elector.close());
  });

  it("close() aborts a start in progress, and then stops the component", async () => {
    let aborted = false;
    const a = candidate("a", {
      onStart: (signal) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener("abort", () => {
            aborted = true;
            reject(new Error("aborted"));
          });
        }),
    });
    await advanceClock(clock, 1_000);
    await advanceUntilSettled(clock, a.elector.close());
    expect([aborted, a.leads]).toEqual([true, false]);
  });

  it("tries again when onStart fails", async () => {
    let failing = true;
    const a = candidate("a", {
      onStart: async () => {
        if (failing) throw new Error("no");
      },
    });
    await advanceClock(clock, 1_000);
    expect([a.leads, a.starts]).toEqual([false, 1]);
    failing = false;
    await advanceClock(clock, 3_000);
    expect([a.leads, a.starts]).toEqual([true, 2]);
    await advanceUntilSettled(clock, a.elector.close());
  });

  it("close() does not wait for a server that is gone", async () => {
    const a = candidate("a");
    await advanceClock(clock, 1_000);
    a.reach = "hangs";
    const beganMs = clock.monotonicMs();
    await advanceUntilSettled(clock, a.elector.close());
    expect(clock.monotonicMs() - beganMs).toBeLessThanOrEqual(1_000);
    await settle();
    expect(a.leads).toBe(false);
  });
});
