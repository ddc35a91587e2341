/** Regression tests for etcd bugs that occurred when a member crashed or received a snapshot. */
import { describe, expect, it } from "vitest";
import { Scenario } from "./scenario.ts";

/**
 * Delays between the start of some work and the crash. The database batches its writes for 50 ms.
 */
const CRASH_AFTER_MS = [0, 2, 5, 10, 20, 45, 55, 80, 130];
/** A few of these fill the write buffer of a simulated database. */
const LARGE_VALUE = "x".repeat(4_000);

describe("a member that crashes", () => {
  it("skips no entry after a restart under load (etcd #13766)", async () => {
    const scenario = await Scenario.start(3, { snapshotCatchUpEntries: 1_000 });
    const { follower } = scenario;
    let revision = 1;
    for (const afterMs of CRASH_AFTER_MS) {
      const stopLoad = scenario.startLoad();
      await scenario.advanceTime(afterMs);
      follower.kill("process");
      revision += await stopLoad();
      await scenario.run(follower.start());
      await scenario.expectMembersAt(revision);
    }
  });

  it("keeps a write that it acknowledged just before, even as the only member (etcd #14370)", async () => {
    const scenario = await Scenario.start(1);
    const member = scenario.leader;
    for (const value of ["first", "second", "third"]) {
      // An answer that does not wait for the disk arrives long before the write ends.
      member.disk.faults.slowdown = 100;
      const revision = await scenario.put("key", value);
      member.disk.faults.clear();
      await scenario.crashAndRestart(member, "power");
      expect(await scenario.get(member, "key")).toEqual({ value, revision });
    }
  });

  // Defragment has nothing to do here. The database rewrites its files after a compaction instead.
  it("applies no entry twice if it was rewriting its database (etcd #14685)", async () => {
    const scenario = await Scenario.start(3, { snapshotCatchUpEntries: 1_000 });
    const { follower } = scenario;
    let revision = 1;
    for (const afterMs of CRASH_AFTER_MS) {
      revision += (await scenario.putMany(10, LARGE_VALUE)).length;
      const stopLoad = scenario.startLoad();
      await scenario.run(scenario.client().compact({ revision }));
      await scenario.run(scenario.defragment(follower));
      await scenario.advanceTime(afterMs);
      follower.kill("process");
      revision += await stopLoad();
      await scenario.run(follower.start());
      await scenario.expectMembersAt(revision);
    }
  });

  it("keeps its revision if it was compacting at the revision of a deletion (etcd #17780)", async () => {
    const scenario = await Scenario.start(1);
    const member = scenario.leader;
    for (const afterMs of CRASH_AFTER_MS) {
      // If the deletion is the last write, no live key has the store's revision.
      for (const isLastWrite of [true, false]) {
        await scenario.put("key");
        const deleted = await scenario.delete("key");
        const revision = isLastWrite ? deleted : await scenario.put("other");
        await scenario.run(scenario.client().compact({ revision: deleted }));
        await scenario.advanceTime(afterMs);
        await scenario.crashAndRestart(member, "process");
        expect(await scenario.get(member, "key")).toEqual({ revision });
      }
    }
  });
});

describe("a member that installs a snapshot", () => {
  it("accepts a second snapshot that arrives before the first is installed (etcd #18055)", async () => {
    const scenario = await Scenario.start(3);
    const { follower, world } = scenario;
    scenario.isolate(follower);
    await scenario.rejoinBySnapshot(follower);
    await scenario.waitUntil("the snapshot is complete", () => follower.disk.isSnapshotComplete);
    // The member cannot replace its database until the leader is ready to send the next snapshot.
    follower.disk.faults.stalledUntilMs = world.nowMs + 5_000;
    scenario.isolate(follower);
    // The first leader would keep the entries after its snapshot.
    await scenario.crashAndRestart(scenario.leader, "process");
    await scenario.rejoinBySnapshot(follower);
    const revision = await scenario.put("key");
    await scenario.expectMembersAt(revision);
    await scenario.crashAndRestart(follower, "power");
    await scenario.expectMembersAt(revision);
  });

  // In etcd, a defragmentation replaced the file of the new snapshot, and later writes were lost.
  it("keeps later writes after a power loss if it was rewriting its database (etcd #20271)", async () => {
    const scenario = await Scenario.start(3);
    const { follower } = scenario;
    for (const afterMs of [0, 100]) {
      const written = await scenario.putMany(20, LARGE_VALUE);
      await scenario.expectMembersAt(written.at(-1) ?? 0);
      // On a slow disk, the rewrite after the compaction lasts until the snapshot is there.
      follower.disk.faults.slowdown = 100;
      await scenario.compact(written.at(-1) ?? 0);
      scenario.isolate(follower);
      await scenario.rejoinBySnapshot(follower);
      const defragmented = scenario.defragment(follower);
      await scenario.waitUntil("the snapshot is complete", () => follower.disk.isSnapshotComplete);
      await scenario.run(Promise.all([defragmented, scenario.defragment(follower)]));
      follower.disk.faults.slowdown = 30;
      await scenario.expectMembersAt(await scenario.put("key"));
      const stopLoad = scenario.startLoad(LARGE_VALUE);
      await scenario.advanceTime(afterMs);
      follower.kill("power");
      await stopLoad();
      follower.disk.faults.clear();
      await scenario.run(follower.start());
      await scenario.expectMembersAt(await scenario.put("key"));
    }
  });
});
