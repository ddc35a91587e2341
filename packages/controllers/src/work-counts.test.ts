/**
 * Holds the work of the whole control plane for an idle minute, a heartbeat and a pod. The cluster is
 * in memory and its time is virtual, so the counts are the same on every machine.
 * `npm run bench -- scale` shows the same units by component, on real processes.
 */
import { DEPLOYMENTS, type KubeObject, NAMESPACES, type Resource, SERVICES } from "@sagong/api";
import { type Clock, seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import {
  type AnyOptions,
  type Forward,
  ClientWrapper,
  type ObjectClient,
  type ObjectRequest,
  type WatchOptions,
} from "@sagong/client";
import type { RunningComponent } from "@sagong/client/controller";
import { advanceClock, advanceUntilSettled, openMemoryCluster } from "@sagong/insight/fork";
import { startScheduler } from "@sagong/scheduler";
import { beforeAll, describe, expect, it } from "vitest";
import { startSimulatedNodes } from "./simulated-nodes/index.ts";
import { startControllerManager } from "./start-controller-manager.ts";

const MEASURES = ["requests", "storeWrites", "watchEvents", "timers"] as const;
type Counts = Record<(typeof MEASURES)[number], number>;
type Unit = "minute" | "heartbeat" | "pod";

/** Lower a bound when a change saves work. `timers` are those of the controllers and the scheduler. */
const BOUNDS: Record<Unit, Counts> = {
  minute: { requests: 24, storeWrites: 24, watchEvents: 24, timers: 42 },
  heartbeat: { requests: 1, storeWrites: 1, watchEvents: 1, timers: 0 },
  pod: { requests: 6.9, storeWrites: 7.2, watchEvents: 10.5, timers: 0.2 },
};
const MINUTE_MS = 60_000;
const HEARTBEATS_PER_MINUTE = 6;
const REPLICAS = 10;

let small: Record<Unit, Counts>;
let large: Record<Exclude<Unit, "minute">, Counts>;

beforeAll(async () => {
  const cluster = await openCountedCluster();
  await cluster.countMinute(); // The start ends in this minute.
  const minute = await cluster.countMinute();
  const measure = async (nodes: number, earlierPods: number) => {
    await cluster.setNodes(nodes);
    await cluster.countMinute(() => cluster.deploy(`earlier-${nodes}`, earlierPods));
    const idle = await cluster.countMinute();
    const busy = await cluster.countMinute(() => cluster.deploy(`web-${nodes}`, REPLICAS));
    expect(await cluster.countReadyPods(`earlier-${nodes}`)).toBe(earlierPods);
    expect(await cluster.countReadyPods(`web-${nodes}`)).toBe(REPLICAS);
    return {
      heartbeat: countsAbove(idle, minute, nodes * HEARTBEATS_PER_MINUTE),
      pod: countsAbove(busy, idle, REPLICAS),
    };
  };
  small = { minute, ...(await measure(5, 1)) };
  large = await measure(25, 50);
  await cluster.close();
}, 120_000);

describe.each(MEASURES)("the control plane's %s", (measure) => {
  it.each(["minute", "heartbeat", "pod"] as const)("stay within their bound for one %s", (unit) => {
    expect(small[unit][measure]).toBeLessThanOrEqual(BOUNDS[unit][measure]);
  });

  it.each(["heartbeat", "pod"] as const)("for one %s do not grow with the cluster", (unit) => {
    expect(large[unit][measure]).toBeLessThanOrEqual(small[unit][measure]);
  });
});

function countsAbove(counts: Counts, base: Counts, units: number): Counts {
  const result = { ...counts };
  for (const measure of MEASURES) result[measure] = (counts[measure] - base[measure]) / units;
  return result;
}

async function openCountedCluster() {
  const clock = new VirtualClock();
  const cluster = await openMemoryCluster({ clock });
  const { client: user, storage } = cluster;
  for (const name of ["kube-system", "kube-node-lease"])
    await user.create(NAMESPACES, { metadata: { name } });
  const counts = { requests: 0, storeWrites: 0, watchEvents: 0, timers: 0 };
  const shared = { client: new CountingClient(user, counts), logger: silentLogger };
  const parts = { ...shared, clock: countingClock(clock, counts), random: seededRandom(1) };
  const components = [
    startControllerManager({ identity: "manager" }, parts),
    startScheduler({ identity: "scheduler", nextTurn: () => Promise.resolve() }, parts),
  ];
  let nodes: RunningComponent | undefined;
  const read = async () => ({ ...counts, storeWrites: await storage.currentVersion() });
  return {
    countMinute: async (begin?: () => Promise<void>): Promise<Counts> => {
      const before = await read();
      await begin?.();
      await advanceClock(clock, MINUTE_MS);
      return countsAbove(await read(), before, 1);
    },
    setNodes: async (count: number): Promise<void> => {
      await nodes?.close();
      nodes = await advanceUntilSettled(clock, startSimulatedNodes({ ...shared, clock, count }));
    },
    deploy: (name: string, replicas: number) => deploy(user, name, replicas),
    countReadyPods: async (name: string) =>
      (await user.get(DEPLOYMENTS, { namespace: "default", name })).status?.readyReplicas,
    close: async (): Promise<void> => {
      await nodes?.close();
      await advanceUntilSettled(clock, Promise.all(components.map((one) => one.close())));
      await cluster.close();
    },
  };
}

async function deploy(client: ObjectClient, name: string, replicas: number): Promise<void> {
  const metadata = { namespace: "default", name };
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: "web" }] } };
  await client.create(SERVICES, { metadata, spec: { selector: labels, ports: [{ port: 80 }] } });
  await client.create(DEPLOYMENTS, {
    metadata,
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
}

/** Counts the timers that fire. Each wakes a real process. */
function countingClock(clock: Clock, counts: Counts): Clock {
  return {
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs(),
    schedule: (delayMs, run) =>
      clock.schedule(delayMs, () => {
        counts.timers++;
        run();
      }),
  };
}

class CountingClient extends ClientWrapper {
  readonly #counts: Counts;

  constructor(client: ObjectClient, counts: Counts) {
    super(client);
    this.#counts = counts;
  }

  override async *watch<T extends KubeObject>(resource: Resource<T>, options?: WatchOptions) {
    for await (const event of this.client.watch(resource, options)) {
      if (event.type !== "BOOKMARK") this.#counts.watchEvents++;
      yield event;
    }
  }

  protected override intercept<T, O extends AnyOptions>(
    _request: ObjectRequest,
    options: O,
    forward: Forward<T, O>,
  ): Promise<T> {
    this.#counts.requests++;
    return forward(this.client, options);
  }
}
