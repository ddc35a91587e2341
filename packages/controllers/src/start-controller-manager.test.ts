import { DEPLOYMENTS, NAMESPACES, PODS, REPLICA_SETS } from "@sagong/api";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { RunningComponent } from "@sagong/client/controller";
import {
  advanceClock,
  advanceClockUntil,
  type MemoryCluster,
  openMemoryCluster,
  settle,
  advanceUntilSettled,
} from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { startControllerManager } from "./start-controller-manager.ts";
import { createUnreliableClient } from "./testing/unreliable-client.ts";

let clock: VirtualClock;
let cluster: MemoryCluster;

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await openMemoryCluster({ clock });
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-system" } });
});
afterEach(() => cluster.close());

const start = (identity: string, client: ObjectClient = cluster.client): RunningComponent =>
  startControllerManager(
    { identity },
    { client, clock, random: seededRandom(1), logger: silentLogger },
  );

const countPods = async (): Promise<number> =>
  (await cluster.client.list(PODS, { namespace: "default" })).items.length;

const deployment = (name: string) => ({
  metadata: { namespace: "default", name },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name: "c", image: "i" }] },
    },
  },
});

describe("startControllerManager()", () => {
  it("runs controllers only on the leader, and fails over when the leader closes", async () => {
    const first = start("a");
    await advanceClock(clock, 1_000);
    const second = start("b");
    await cluster.client.create(DEPLOYMENTS, deployment("one"));
    await advanceClockUntil(clock, async () => (await countPods()) === 2);
    await advanceUntilSettled(clock, first.close());
    await cluster.client.create(DEPLOYMENTS, deployment("two"));
    await advanceClockUntil(clock, async () => (await countPods()) === 4, 5_000);
    await advanceUntilSettled(clock, second.close());
    await cluster.client.create(DEPLOYMENTS, deployment("three"));
    await advanceClock(clock, 60_000);
    expect(await countPods()).toBe(4);
  });

  it("hands over leadership immediately, and creates no duplicate pods if the new leader's cache lags", async () => {
    const late = createUnreliableClient(cluster.client);
    const first = start("a");
    await advanceClock(clock, 1_000);
    const second = start("b", late);
    await advanceClock(clock, 5_000);
    late.hold(PODS);
    late.hold(REPLICA_SETS);
    await cluster.client.create(DEPLOYMENTS, deployment("one"));
    await advanceClockUntil(clock, async () => (await countPods()) === 2);
    const endMs = clock.monotonicMs();
    await advanceUntilSettled(clock, first.close());
    await settle();
    late.release();
    await cluster.client.create(DEPLOYMENTS, deployment("two"));
    await advanceClockUntil(clock, async () => (await countPods()) >= 4);
    expect(clock.monotonicMs() - endMs).toBeLessThan(100);
    await advanceClock(clock, 10_000);
    expect(await countPods()).toBe(4);
    await advanceUntilSettled(clock, second.close());
  });

  it("can close while it waits for its caches to sync", async () => {
    const never = new Promise<never>(() => {});
    const methods = ["get", "list", "create", "update", "patch", "delete", "resources"] as const;
    const rest = Object.fromEntries(
      methods.map((name) => [name, cluster.client[name].bind(cluster.client)]),
    );
    async function* watch(_resource: unknown, { signal }: { signal: AbortSignal }) {
      const aborted = new Promise<void>((done) => signal.addEventListener("abort", () => done()));
      await Promise.race([never, aborted]);
      yield* [];
    }
    const blind = { ...rest, watch } as unknown as ObjectClient; // Contains all methods that controllers call.
    const manager = start("a", blind);
    await advanceClock(clock, 20_000);
    await advanceUntilSettled(clock, manager.close());
  });
});
