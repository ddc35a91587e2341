import { encodeUtf8, seededRandom, VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { EncodedMessage } from "@sagong/rpc";
import { FilterType, WatchCreateRequest, WatchResponse } from "../gen/rpc.ts";
import { MvccStore } from "../mvcc/mvcc-store.ts";
import { WatchableStore } from "../watch/watchable-store.ts";
import { WatchBudget } from "./watch-budget.ts";
import { WatchResponses } from "./watch-response.ts";
import { WatchSession } from "./watch-session.ts";

function setup(options: { fragmentBytes?: number } = {}) {
  const store = new MvccStore(new MemoryBackend());
  const clock = new VirtualClock();
  let lookMs = 0;
  const watchable = new WatchableStore(store, {
    clock: {
      monotonicMs: () => {
        clock.advance(lookMs);
        return clock.monotonicMs();
      },
    },
  });
  const budget = new WatchBudget();
  const header = (revision: number) => ({ clusterId: 1n, memberId: 2n, revision, raftTerm: 3 });
  let wakes = 0;
  const session = new WatchSession({
    watchable,
    revision: () => store.revision,
    header,
    responses: new WatchResponses(header),
    budget,
    wakeCatchUp: () => void wakes++,
    clock,
    random: seededRandom(1),
    progressNotifyIntervalMs: 1_000,
    fragmentBytes: options.fragmentBytes ?? 1_000_000,
  });
  /** One transaction that puts these keys. */
  const put = (keys: readonly string[], size = 1): void => {
    for (const key of keys) {
      const change = { keyBytes: encodeUtf8(key), value: new Uint8Array(size), lease: 0n };
      store.put(key, change);
    }
    watchable.notify(store.endTransaction(), store.revision);
    watchable.flush();
  };
  const create = (fields: Partial<WatchCreateRequest>): void => {
    const value = WatchCreateRequest.create(fields);
    session.handle({ requestUnion: { kind: "createRequest", value } });
  };
  const cancel = (watchId: number): void =>
    session.handle({ requestUnion: { kind: "cancelRequest", value: { watchId } } });
  const progress = (): void =>
    session.handle({ requestUnion: { kind: "progressRequest", value: {} } });
  /** The responses that the session has sent since they were last read. */
  const left: WatchResponse[] = [];
  const send = (messages: readonly unknown[]): boolean => {
    for (const message of messages) {
      // The session's outbox sends both plain and encoded responses.
      const response = message as WatchResponse | EncodedMessage;
      left.push(
        response instanceof EncodedMessage ? WatchResponse.decode(response.toBytes()) : response,
      );
    }
    return false;
  };
  session.outbox.attach({ send, end: () => {}, fail: () => {} });
  const drain = (): WatchResponse[] => {
    do session.outbox.resume();
    while (session.outbox.isBlocked);
    return left.splice(0);
  };
  return {
    store,
    watchable,
    clock,
    session,
    put,
    create,
    cancel,
    progress,
    drain,
    wakes: () => wakes,
    budget,
    slowDown: () => {
      lookMs = 10;
    },
  };
}

const key = encodeUtf8("k");

describe("WatchSession", () => {
  it("assigns watch IDs from 0, and skips IDs that the client has chosen", () => {
    const { create, drain } = setup();
    create({ key, watchId: 1 });
    for (let i = 0; i < 3; i++) create({ key });
    expect(drain().map(({ watchId }) => watchId)).toEqual([1, 0, 2, 3]);
  });

  it("watches from the first key when no key is given", () => {
    const { create, put, drain } = setup();
    create({ rangeEnd: new Uint8Array(1) });
    put(["anything"]);
    expect(drain().at(-1)?.events).toHaveLength(1);
  });

  it("answers a negative start revision with 'created' and 'canceled', and etcd's reason", () => {
    const { create, drain } = setup();
    create({ key, startRevision: -1 });
    const cancelReason = "etcdserver: mvcc: required revision has been compacted";
    expect(drain()).toMatchObject([{ created: true, canceled: true, watchId: -1, cancelReason }]);
  });

  it("applies filters, and sends nothing if no event remains", () => {
    const { create, put, drain } = setup();
    create({ key, filters: [FilterType.NOPUT] });
    put(["k"]);
    expect(drain()).toHaveLength(1);
  });

  it("splits a revision's events only on request, and marks all parts except the last as fragments", () => {
    const { create, put, drain } = setup({ fragmentBytes: 1_500 });
    create({ key, rangeEnd: encodeUtf8("l"), fragment: true });
    create({ key, rangeEnd: encodeUtf8("l") });
    drain();
    put(["k1", "k2", "k3"], 1_000);
    const responses = drain();
    const parts = responses.filter(({ watchId }) => watchId === 0);
    expect(parts.map(({ fragment, events }) => [fragment, events.length])).toEqual([
      [true, 1],
      [true, 1],
      [false, 1],
    ]);
    const whole = responses.filter(({ watchId }) => watchId === 1);
    expect(whole.map(({ fragment, events }) => [fragment, events.length])).toEqual([[false, 3]]);
  });

  it("ignores the cancellation of an unknown watch", () => {
    const { cancel, drain } = setup();
    cancel(5);
    expect(drain()).toEqual([]);
  });

  it("answers a progress request only when every watch has caught up", () => {
    const { create, progress, put, drain, watchable } = setup();
    progress();
    expect(drain()).toEqual([]); // No watch exists yet.
    put(["k"]);
    create({ key, startRevision: 2 });
    progress();
    expect(drain()).toMatchObject([{ created: true }]); // Behind.
    while (watchable.hasUnsynced) watchable.syncWatchers();
    progress();
    const [event, answer] = drain();
    expect(event?.events).toHaveLength(1);
    expect(answer).toMatchObject({ watchId: -1, events: [], header: { revision: 2 } });
  });

  it("reports no progress before a watch's start revision (etcd #20221)", () => {
    const { create, progress, put, drain } = setup();
    create({ key, startRevision: 3 });
    drain();
    progress();
    put(["k"]); // Revision 2.
    progress();
    expect(drain()).toEqual([]);
    put(["other"]); // Revision 3.
    progress();
    expect(drain()).toMatchObject([{ watchId: -1, header: { revision: 3 } }]);
  });

  it("sends periodic progress notifications to idle watches that requested them", () => {
    const { create, put, drain, clock } = setup();
    create({ key, progressNotify: true });
    create({ key });
    drain();
    clock.advance(1_100);
    expect(drain()).toMatchObject([{ watchId: 0, events: [] }]);
    put(["k"]);
    drain();
    clock.advance(1_100);
    expect(drain()).toEqual([]); // The watch was not idle, because an event was sent.
    clock.advance(1_100);
    expect(drain()).toHaveLength(1);
  });

  it("lets a slow client catch up without lost or repeated events", () => {
    const { create, put, drain, watchable, wakes } = setup();
    create({ key });
    drain();
    for (let i = 0; i < 40; i++) put(["k"], 500_000);
    expect(watchable.hasUnsynced).toBe(true);
    const seen: (number | undefined)[] = [];
    const before = wakes();
    for (let i = 0; i < 4; i++) {
      for (const { events } of drain()) seen.push(...events.map((e) => e.kv?.modRevision));
      watchable.syncWatchers();
    }
    expect(seen).toEqual(Array.from({ length: 40 }, (_, i) => i + 2));
    expect(wakes()).toBeGreaterThan(before);
    expect(watchable.hasUnsynced).toBe(false);
  });

  it("stops buffering for a blocked stream while the shared budget is exceeded", () => {
    const { create, put, drain, watchable, budget } = setup();
    create({ key });
    drain();
    budget.add(1e12);
    // The first response is being sent, the second is queued, and the third is not accepted yet.
    for (let i = 0; i < 3; i++) put(["k"]);
    expect(watchable.hasUnsynced).toBe(true);
    expect(drain()).toHaveLength(2);
    watchable.syncWatchers();
    expect(drain()).toHaveLength(1);
  });

  it("answers a progress request after the events that are being delivered", () => {
    const { create, put, drain, progress, slowDown, watchable } = setup();
    for (let i = 0; i < 200; i++) create({ key });
    drain();
    slowDown(); // Each reading of the clock advances it by more than a turn.
    put(["k"]);
    progress();
    expect(watchable.hasUnsynced).toBe(true);
    while (watchable.hasUnsynced) watchable.syncWatchers();
    const responses = drain();
    expect(responses).toHaveLength(201);
    expect(responses.at(-1)).toMatchObject({ watchId: -1, events: [], header: { revision: 2 } });
  });

  it("cancels a compacted watch with the compact revision and an empty cancel reason", () => {
    const { create, put, drain, store, watchable } = setup();
    for (let i = 0; i < 5; i++) put(["k"]);
    store.compact(5);
    create({ key, startRevision: 2 });
    while (watchable.hasUnsynced) watchable.syncWatchers();
    expect(drain()).toMatchObject([
      { created: true, canceled: false },
      { canceled: true, compactRevision: 5, cancelReason: "", header: { revision: 0 } },
    ]);
  });

  it("does not reuse the ID of a compacted watch until the client cancels it", () => {
    const { create, cancel, put, drain, store, watchable } = setup();
    for (let i = 0; i < 5; i++) put(["k"]);
    store.compact(5);
    create({ key });
    create({ key, startRevision: 2, watchId: 1 });
    while (watchable.hasUnsynced) watchable.syncWatchers();
    drain();
    create({ key });
    create({ key, watchId: 1 });
    cancel(1);
    create({ key, watchId: 1 });
    expect(drain()).toMatchObject([
      { created: true, watchId: 2 },
      { created: true, canceled: true, watchId: -1 },
      { created: true, canceled: false, watchId: 1 },
    ]);
  });

  it("close() removes all watchers, and later requests create no new watchers", () => {
    const { create, session, watchable } = setup();
    create({ key, startRevision: 1 });
    expect(watchable.hasUnsynced).toBe(true);
    session.outbox.close(new Error("gone"));
    create({ key, startRevision: 1 });
    expect(watchable.hasUnsynced).toBe(false);
    expect(session.watchCount).toBe(0);
  });
});
