import { describe, expect, it } from "vitest";
import { CachedObject } from "./cached-object.ts";
import type { Field } from "./object-packer.ts";
import { WatchBroadcaster } from "./watch-broadcaster.ts";
import { WatchStoppedError } from "./watcher-group.ts";

function makeBroadcaster() {
  let version = 0;
  const broadcaster = new WatchBroadcaster(() => version);
  /** Records changes. With `together`, they all get the same version, as in a transaction. */
  const record = (count: number, together = false, bytes = 0) => {
    if (together) version++;
    for (let i = 0; i < count; i++) {
      if (!together) version++;
      const now = new CachedObject({ object: { metadata: { name: "a" } }, version, bytes });
      broadcaster.record({ version, before: undefined, now, deleted: false });
    }
  };
  return { broadcaster, record };
}

const versions = (changes: readonly { readonly version: number }[]) =>
  changes.map(({ version }) => version);

describe("WatchBroadcaster", () => {
  it("take() returns the same array to watchers that need the same changes", async () => {
    const { broadcaster, record } = makeBroadcaster();
    const [quick, one, other] = [
      broadcaster.watchFromNow(),
      broadcaster.watchFromNow(),
      broadcaster.watchFromNow(),
    ];
    record(2);
    expect(versions((await broadcaster.take(quick)).changes)).toEqual([1, 2]);
    record(1);
    expect(versions((await broadcaster.take(quick)).changes)).toEqual([3]);
    record(1);
    const { changes } = await broadcaster.take(one);
    expect(versions(changes)).toEqual([1, 2, 3, 4]);
    expect((await broadcaster.take(other)).changes).toBe(changes);
  });

  it("record() reaches only the watchers of the value that an object has or had", () => {
    const { broadcaster } = makeBroadcaster();
    const field: Field = { name: "node", read: ({ metadata }) => metadata.labels?.["node"] ?? "" };
    const podOn = (node: string, version: number) =>
      new CachedObject({ object: { metadata: { labels: { node } } }, version });
    const watchers = ["a", "b", "c", "c"].map((value) =>
      broadcaster.watchFromNow({ field, value }),
    );
    const [first, second, third] = [podOn("a", 1), podOn("c", 2), podOn("c", 3)];
    broadcaster.record({ version: 1, before: undefined, now: first, deleted: false });
    broadcaster.record({ version: 2, before: first, now: second, deleted: false });
    for (const watcher of watchers.slice(3)) broadcaster.stop(watcher, new Error("done"));
    broadcaster.record({ version: 3, before: second, now: third, deleted: true });
    const received = watchers.map(({ batches }) => versions(batches.flat()));
    expect(received).toEqual([[1, 2], [], [2, 3], [2]]);
    const expired = new Error("expired");
    broadcaster.restart(3, expired);
    expect(watchers.filter(({ stopped }) => stopped === expired)).toHaveLength(3);
  });

  it("a returned batch does not grow, and no change is delivered twice", async () => {
    const { broadcaster, record } = makeBroadcaster();
    const early = broadcaster.watchFromNow();
    record(1);
    const late = broadcaster.watchFromNow();
    record(1);
    const { changes } = await broadcaster.take(late);
    record(1);
    expect(versions(changes)).toEqual([2]);
    expect(versions((await broadcaster.take(late)).changes)).toEqual([3]);
    expect(versions((await broadcaster.take(early)).changes)).toEqual([1, 2, 3]);
  });

  it("watchAfter() with a future version delivers the changes after it", async () => {
    const { broadcaster, record } = makeBroadcaster();
    const watcher = broadcaster.watchAfter(2);
    record(3);
    expect(versions((await broadcaster.take(watcher)).changes)).toEqual([3]);
  });

  it("watchAfter() redelivers all changes of a version that has several", async () => {
    const { broadcaster, record } = makeBroadcaster();
    record(1);
    record(3, true);
    record(1);
    expect(versions((await broadcaster.take(broadcaster.watchAfter(2))).changes)).toEqual([
      2, 2, 2, 3,
    ]);
    expect(versions((await broadcaster.take(broadcaster.watchAfter(1))).changes)).toEqual([
      2, 2, 2, 3,
    ]);
    expect(broadcaster.watchAfter(3).batches).toEqual([]);
  });

  it("drops a version's changes together, and expires watchers that saw only part of that version", () => {
    const { broadcaster, record } = makeBroadcaster();
    record(4_094);
    record(4, true);
    record(4_095);
    expect(() => broadcaster.watchAfter(4_095)).toThrow("too old resource version");
    expect(broadcaster.watchAfter(4_096).batches[0]).toHaveLength(4_094);
    const { broadcaster: other, record: write } = makeBroadcaster();
    write(8_193);
    expect(() => other.watchAfter(4_096)).toThrow("too old resource version");
    expect(other.watchAfter(4_097).batches[0]).toHaveLength(4_096);
  });

  it("disconnects a slow watcher without affecting other watchers", async () => {
    const { broadcaster, record } = makeBroadcaster();
    const slow = broadcaster.watchFromNow();
    const good = broadcaster.watchFromNow();
    record(9_000);
    expect((await broadcaster.take(good)).changes).toHaveLength(9_000);
    record(2_500);
    expect((await broadcaster.take(good)).changes).toHaveLength(2_500);
    const { changes } = await broadcaster.take(slow);
    expect(versions(changes)).toEqual(Array.from({ length: changes.length }, (_, i) => i + 1));
    await expect(broadcaster.take(slow)).rejects.toThrow(WatchStoppedError);
  });

  it("keeps fewer changes if the objects are large", () => {
    const { broadcaster, record } = makeBroadcaster();
    record(1_000, false, 1_000_000);
    const { batches } = broadcaster.watchAfter(990);
    expect(versions(batches.flat())).toEqual([991, 992, 993, 994, 995, 996, 997, 998, 999, 1_000]);
    expect(() => broadcaster.watchAfter(980)).toThrow("too old resource version");
  });

  it("expire() drops old changes on the second call, but keeps the last 100", () => {
    const { broadcaster, record } = makeBroadcaster();
    record(1_000);
    expect(broadcaster.expire()).toBe(true);
    expect(broadcaster.watchAfter(1).batches[0]).toHaveLength(999);
    record(150);
    expect(broadcaster.expire()).toBe(true);
    expect(() => broadcaster.watchAfter(999)).toThrow("too old resource version");
    expect(broadcaster.watchAfter(1_000).batches[0]).toHaveLength(150);
    expect(broadcaster.expire()).toBe(false);
    expect(broadcaster.watchAfter(1_050).batches[0]).toHaveLength(100);
  });

  it("expire() keeps fewer old changes if the objects are large", () => {
    const { broadcaster, record } = makeBroadcaster();
    record(10, false, 500_000);
    broadcaster.expire();
    expect(broadcaster.expire()).toBe(false);
    expect(() => broadcaster.watchAfter(7)).toThrow("too old resource version");
    expect(broadcaster.watchAfter(8).batches[0]).toHaveLength(2);
  });

  it("stops a watcher with a backlog of large objects", async () => {
    const { broadcaster, record } = makeBroadcaster();
    const slow = broadcaster.watchFromNow();
    record(100, false, 1_000_000);
    const { changes } = await broadcaster.take(slow);
    expect(changes.length).toBeLessThan(75);
    await expect(broadcaster.take(slow)).rejects.toThrow(WatchStoppedError);
  });
});
