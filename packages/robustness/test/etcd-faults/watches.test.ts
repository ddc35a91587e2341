/** Regression tests for etcd bugs in watch events and progress notifications. */
import { encodeUtf8 } from "@sagong/base";
import { PutRequest } from "@sagong/kv/client";
import { describe, expect, it } from "vitest";
import { Scenario } from "./scenario.ts";
import { isProgress, putEvents, WatchStream } from "./watch-stream.ts";

/** Long enough for a member to send everything that it has. */
const QUIET_MS = 1_000;

describe("a watch", () => {
  it("gets a progress notification only after all events up to its revision (etcd #15220)", async () => {
    const scenario = await Scenario.start(1);
    const written = await scenario.putMany(50);
    const stream = new WatchStream(scenario.leader).read();
    // Both requests are handled in one turn, while the watch still has to catch up.
    scenario.leader.pause(10);
    await scenario.run(stream.watch({ startRevision: 1 }));
    await scenario.run(stream.requestProgress());
    await scenario.advanceTime(QUIET_MS);
    await scenario.run(stream.requestProgress());
    await scenario.advanceTime(QUIET_MS);
    expect(stream.events()).toEqual(putEvents(written));
    expect(new Set(stream.progress)).toEqual(new Set([written.at(-1)]));
    const lastEvents = stream.responses.findLastIndex(({ events }) => events.length > 0);
    expect(stream.responses.findIndex(isProgress)).toBeGreaterThan(lastEvents);
  });

  it("does not return to older revisions when its member installs a snapshot (etcd #15271)", async () => {
    const scenario = await Scenario.start(3);
    const { follower } = scenario;
    const stream = new WatchStream(follower).read();
    await scenario.run(stream.watch({ startRevision: 1 }));
    const before = await scenario.putMany(5);
    await scenario.waitUntil(
      "the watch is current",
      () => stream.events().length === before.length,
    );
    scenario.isolate(follower);
    const missed = await scenario.rejoinBySnapshot(follower);
    const after = await scenario.putMany(5);
    await scenario.advanceTime(QUIET_MS);
    expect(stream.events()).toEqual(putEvents([...before, ...missed, ...after]));
  });

  // In etcd, a change could be in the database and in a buffer of recent writes at the same time.
  it("gets each event once, whether or not it is in the database yet (etcd #17247)", async () => {
    const scenario = await Scenario.start(1);
    const stream = new WatchStream(scenario.leader).read();
    const success = ["key-a", "key-b"].map((key) => {
      const value = PutRequest.create({ key: encodeUtf8(key) });
      return { request: { kind: "requestPut", value } } as const;
    });
    const written: number[] = [];
    const ids = Array.from({ length: 30 }, (_, id) => id);
    // Each new watch reads the history at a different moment between two database writes.
    for (const _ of ids) {
      const { header } = await scenario.run(scenario.client().txn({ success }));
      written.push(...success.map(() => header?.revision ?? 0));
      await scenario.run(stream.watch({ startRevision: 1 }));
      await scenario.advanceTime(5);
    }
    await scenario.advanceTime(QUIET_MS);
    for (const id of ids) expect(stream.events(id)).toEqual(putEvents(written));
  });

  it("gets all events later or a compaction error if its stream is full (etcd #17529)", async () => {
    const scenario = await Scenario.start(1);
    const [early, late] = [new WatchStream(scenario.leader), new WatchStream(scenario.leader)];
    const ids = Array.from({ length: 8 }, (_, id) => id);
    for (const stream of [early, late]) for (const _ of ids) await scenario.run(stream.watch());
    await scenario.advanceTime(QUIET_MS);
    // Each stream gets 32 MB, which is more than a member keeps for a client that does not read.
    const written = await scenario.putMany(40, "x".repeat(100_000));

    early.read();
    await scenario.advanceTime(QUIET_MS);
    for (const id of ids) expect(early.events(id)).toEqual(putEvents(written));

    const compactRevision = await scenario.put("key");
    await scenario.compact(compactRevision);
    late.read();
    await scenario.advanceTime(QUIET_MS);
    for (const id of ids) {
      expect(late.events(id)).toEqual(putEvents(written).slice(0, late.events(id).length));
      const last = late.responses.findLast(({ watchId }) => watchId === id);
      expect(last).toMatchObject({ canceled: true, compactRevision });
    }
  });
});

describe("a watch that starts at the revision of a compaction", () => {
  it("gets a deletion at that revision if the key was written again (etcd #18089)", async () => {
    const scenario = await Scenario.start(1);
    await scenario.put("key");
    const deleted = await scenario.delete("key");
    const written = await scenario.put("key");
    await scenario.compact(deleted);
    expect(await readFrom(scenario, deleted)).toEqual([`delete ${deleted}`, `put ${written}`]);
  });

  it("gets a deletion at that revision if the key stays deleted, also after a crash (etcd #19179)", async () => {
    const scenario = await Scenario.start(1);
    await scenario.putMany(2);
    await scenario.delete("key-0");
    const deleted = await scenario.delete("key-1");
    await scenario.run(scenario.client().compact({ revision: deleted }));
    await scenario.crashAndRestart(scenario.leader, "process");
    await scenario.advanceTime(QUIET_MS);
    expect(await readFrom(scenario, deleted)).toEqual([`delete ${deleted}`]);
  });
});

// A client resumes its watch on a member that lags behind its previous member.
describe("a watch that starts after the revision of its member", () => {
  it("gets no progress notification before its start (etcd #20221, first)", async () => {
    const scenario = await Scenario.start(3, { watchProgressNotifyIntervalMs: 100 });
    const { follower } = scenario;
    scenario.isolate(follower);
    const startRevision = ((await scenario.putMany(3)).at(-1) ?? 0) + 1;
    const stream = new WatchStream(follower).read();
    await scenario.run(stream.watch({ startRevision, progressNotify: true }));
    await scenario.run(stream.requestProgress());
    await scenario.advanceTime(QUIET_MS);
    expect(stream.progress).toEqual([]);

    scenario.cluster.network.heal();
    await scenario.put("other");
    await scenario.waitUntil("progress is reported", () => stream.progress.length > 0);
    expect(stream.progress).toEqual([startRevision]);
  });

  it("gets no earlier event, from a snapshot or from the log (etcd #20221, second)", async () => {
    const scenario = await Scenario.start(3);
    const { follower } = scenario;
    const startRevision = 50;
    scenario.isolate(follower);
    const stream = new WatchStream(follower).read();
    await scenario.run(stream.watch({ startRevision }));
    const inSnapshot = (await scenario.rejoinBySnapshot(follower)).at(-1) ?? 0;
    await scenario.expectMembersAt(inSnapshot);
    const inLog = await scenario.putMany(20);
    await scenario.advanceTime(QUIET_MS);
    expect(inLog.indexOf(startRevision)).toBeGreaterThan(1);
    expect(stream.events()).toEqual(putEvents(inLog.slice(inLog.indexOf(startRevision))));
  });
});

async function readFrom(scenario: Scenario, startRevision: number): Promise<readonly string[]> {
  const stream = new WatchStream(scenario.leader).read();
  await scenario.run(stream.watch({ startRevision }));
  await scenario.advanceTime(QUIET_MS);
  return stream.events();
}
