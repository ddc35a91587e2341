import { CONFIG_MAPS, type KubeObject } from "@sagong/api";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { CONFIG_MAP } from "@sagong/api/kinds";
import { VirtualClock } from "@sagong/base";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { describe, expect, it } from "vitest";
import { eventObject, type RegistryEvent, type WatchQuery } from "./watch-objects.ts";

const MINUTE_MS = 60_000;

function configMap(name: string): ConfigMap {
  return { metadata: { namespace: "default", name } };
}

interface SeenEvent extends Pick<RegistryEvent, "initialEnd" | "type"> {
  readonly object: KubeObject;
}

async function* watch(
  cluster: MemoryCluster,
  query: Omit<WatchQuery, "signal"> = {},
): AsyncGenerator<SeenEvent> {
  const { signal } = new AbortController();
  for await (const events of cluster.registry.watch(CONFIG_MAP, { ...query, signal })) {
    for (const event of events) yield { ...event, object: eventObject(CONFIG_MAP, event) };
  }
}

/** Advances the clock until the promise is settled. */
async function advanceUntilSettled<T>(clock: VirtualClock, waited: Promise<T>): Promise<T> {
  let isSettled = false;
  const settled = waited.finally(() => {
    isSettled = true;
  });
  for (let turns = 0; !isSettled && turns < 10_000; turns++) {
    await new Promise((resolve) => setImmediate(resolve));
    if (!isSettled) clock.advance(20);
  }
  return settled;
}

async function withCluster(
  test: (cluster: MemoryCluster, clock: VirtualClock) => Promise<void>,
): Promise<void> {
  const clock = new VirtualClock();
  const cluster = await advanceUntilSettled(clock, openMemoryCluster({ clock }));
  await test(cluster, clock);
  await cluster.close();
}

function versionOf({ object }: SeenEvent): number {
  return Number(object.metadata.resourceVersion);
}

describe("watchObjects()", () => {
  it("sends a bookmark every minute, after all events up to its version", () =>
    withCluster(async (cluster, clock) => {
      const events = watch(cluster, { allowWatchBookmarks: true, sendInitialEvents: false });
      const first = events.next();
      await advanceUntilSettled(clock, cluster.registry.list(CONFIG_MAP, { resourceVersion: "0" }));
      // The change and the bookmark are due in the same turn. The change must come first.
      const made = await cluster.client.create(CONFIG_MAPS, configMap("a"));
      clock.advance(MINUTE_MS);
      const added: SeenEvent = (await first).value;
      expect(added).toMatchObject({ type: "ADDED", object: made });
      const bookmark: SeenEvent = (await events.next()).value;
      expect(bookmark.type).toBe("BOOKMARK");
      expect(bookmark.initialEnd).toBeUndefined();
      expect(versionOf(bookmark)).toBeGreaterThanOrEqual(versionOf(added));
      const second = events.next();
      clock.advance(MINUTE_MS);
      expect((await second).value).toMatchObject({ type: "BOOKMARK" });
      await events.return(undefined);
    }));

  it("sends a resumed watch a bookmark as soon as it has caught up", () =>
    withCluster(async (cluster, clock) => {
      await advanceUntilSettled(clock, cluster.registry.list(CONFIG_MAP, { resourceVersion: "0" }));
      const from = await cluster.client.create(CONFIG_MAPS, configMap("a"));
      const missed = await cluster.client.create(CONFIG_MAPS, configMap("b"));
      const { resourceVersion } = from.metadata;
      const events = watch(cluster, { allowWatchBookmarks: true, resourceVersion });
      const beganMs = clock.monotonicMs();
      expect((await advanceUntilSettled(clock, events.next())).value).toMatchObject({
        type: "ADDED",
      });
      const bookmark: SeenEvent = (await advanceUntilSettled(clock, events.next())).value;
      expect(bookmark.type).toBe("BOOKMARK");
      expect(versionOf(bookmark)).toBe(Number(missed.metadata.resourceVersion));
      expect(clock.monotonicMs() - beganMs).toBeLessThan(1_000);
      await events.return(undefined);
    }));

  it("waits for a future version, and sends no bookmark until that version exists", () =>
    withCluster(async (cluster, clock) => {
      const made = await cluster.client.create(CONFIG_MAPS, configMap("a"));
      const resourceVersion = String(Number(made.metadata.resourceVersion) + 1);
      const events = watch(cluster, { resourceVersion, allowWatchBookmarks: true });
      const first = events.next();
      await advanceUntilSettled(clock, cluster.registry.list(CONFIG_MAP, { resourceVersion: "0" }));
      for (let minutes = 0; minutes < 5; minutes++) {
        clock.advance(MINUTE_MS);
        await new Promise((resolve) => setImmediate(resolve));
      }
      await cluster.client.create(CONFIG_MAPS, configMap("b"));
      const last = await cluster.client.create(CONFIG_MAPS, configMap("c"));
      expect((await first).value).toMatchObject({ type: "ADDED", object: last });
      await events.return(undefined);
    }));

  it("sends a bookmark shortly before its timeout", () =>
    withCluster(async (cluster, clock) => {
      const query = { allowWatchBookmarks: true, sendInitialEvents: false, timeoutSeconds: 30 };
      const events = watch(cluster, query);
      const last = await advanceUntilSettled(clock, events.next());
      expect(last.value).toMatchObject({ type: "BOOKMARK" });
      expect((await advanceUntilSettled(clock, events.next())).done).toBe(true);
    }));

  it("sends no bookmarks unless they are requested", () =>
    withCluster(async (cluster, clock) => {
      const events = watch(cluster, { timeoutSeconds: 150 });
      const end = events.next();
      expect((await advanceUntilSettled(clock, end)).done).toBe(true);
    }));

  it("ends normally at its timeout, which defaults to 30 to 60 minutes", () =>
    withCluster(async (cluster, clock) => {
      const events = watch(cluster, { sendInitialEvents: false });
      const end = events.next();
      await advanceUntilSettled(clock, cluster.registry.list(CONFIG_MAP, { resourceVersion: "0" }));
      let isOver = false;
      void end.then(() => {
        isOver = true;
      });
      for (let minutes = 0; minutes < 29; minutes++) clock.advance(MINUTE_MS);
      await new Promise((resolve) => setImmediate(resolve));
      expect(isOver).toBe(false);
      for (let minutes = 29; minutes < 61; minutes++) clock.advance(MINUTE_MS);
      expect((await end).done).toBe(true);
      // No timer is left.
      expect(clock.nextAtMs()).toBeUndefined();
    }));

  it("leaves no timer behind when its reader stops", () =>
    withCluster(async (cluster, clock) => {
      await cluster.client.create(CONFIG_MAPS, configMap("a"));
      const events = watch(cluster, { allowWatchBookmarks: true });
      expect((await advanceUntilSettled(clock, events.next())).value).toMatchObject({
        type: "ADDED",
      });
      expect(clock.nextAtMs()).toBeDefined();
      await events.return(undefined);
      expect(clock.nextAtMs()).toBeUndefined();
    }));

  it("ends normally when the server closes", () =>
    withCluster(async (cluster, clock) => {
      const events = watch(cluster, { sendInitialEvents: false });
      const end = events.next();
      await advanceUntilSettled(clock, cluster.registry.list(CONFIG_MAP, { resourceVersion: "0" }));
      await advanceUntilSettled(clock, cluster.close());
      expect((await end).done).toBe(true);
      await expect(advanceUntilSettled(clock, watch(cluster).next())).resolves.toEqual({
        done: true,
        value: undefined,
      });
    }));

  it("ends a watch with a slow reader after delivering the buffered events", () =>
    withCluster(async (cluster, clock) => {
      const { client } = cluster;
      await client.create(CONFIG_MAPS, configMap("a"));
      const events = watch(cluster, {});
      expect((await advanceUntilSettled(clock, events.next())).value).toMatchObject({
        type: "ADDED",
      });
      for (let i = 0; i < 10_100; i++) {
        await client.update(CONFIG_MAPS, { ...configMap("a"), data: { i: `${i}` } });
      }
      await new Promise((resolve) => setImmediate(resolve));
      let count = 0;
      let last = 0;
      for await (const event of events) {
        count++;
        expect(versionOf(event)).toBeGreaterThan(last);
        last = versionOf(event);
      }
      expect(count).toBeGreaterThanOrEqual(10_000);
      expect(count).toBeLessThan(10_100);
    }));
});
