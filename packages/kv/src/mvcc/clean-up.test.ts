import { randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import { StateFixture } from "../testing/state-fixture.ts";
import { randomLimits } from "../testing/tiny-limits.ts";
import { BEFORE_ALL } from "./revision.ts";

const keyOf = (i: number): string => `key ${String(i).padStart(6, "0")}`;

function compact(fixture: StateFixture): void {
  fixture.compact(fixture.store.revision);
  fixture.cleanUp(100);
}

/** Returns a compacted store with empty caches. */
function storeWith(keys: number): StateFixture {
  const limits = { recentChangesMax: 100_000, directoryPageBlocks: 8, leafBytes: 512 };
  const fixture = new StateFixture(undefined, limits);
  const value = new Uint8Array(200);
  for (let i = 0; i < keys; i++) {
    fixture.store.put(keyOf(i), { value, lease: 0n });
    fixture.store.endTransaction();
  }
  compact(fixture);
  return fixture.reopen();
}

/** Counts the reads of blocks, of the directory and of the index during a compaction. */
function countReads(original: StateFixture, changes: number): number {
  const keys = original.store.index.countLive({ start: "", end: undefined });
  for (let i = 0; i < changes; i++) original.put(keyOf(Math.floor((i * keys) / changes)), "new");
  const fixture = original.reopen();
  const { backend, store } = fixture;
  const spies = [vi.spyOn(backend, "get"), vi.spyOn(backend.indexFiles, "read")];
  compact(fixture);
  expect(store.operations.compactedVersions).toBe(changes);
  return spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0);
}

function countLiveVersions({ store: { log } }: StateFixture): number {
  let live = 0;
  for (
    let entry = log.directory.after(BEFORE_ALL);
    entry;
    entry = log.directory.after(entry.first)
  ) {
    live += entry.count - entry.dead;
  }
  return live;
}

describe("the clean-up of a compaction", () => {
  it("reads more for more changes, but not for a larger store", () => {
    const [small, large] = [storeWith(2_000), storeWith(16_000)];
    const few = countReads(large.reopen(), 3);
    expect(few).toBeLessThan(countReads(small, 3) + 6);
    expect(few).toBeLessThan(large.store.log.directory.size / 10);
    expect(countReads(large, 30)).toBeGreaterThan(3 * few);
  });

  it.each([1, 2, 3, 4])("keeps exactly the live versions across restarts (seed %i)", (seed) => {
    const random = seededRandom(seed);
    let fixture = new StateFixture(undefined, randomLimits(random));
    // The twin gets the same requests, but never cleans up and never writes a run.
    const twin = new StateFixture(undefined, {});
    for (let step = 0; step < 200; step++) {
      const [choice, key] = [randomBelow(random, 20), keyOf(randomBelow(random, 12))];
      const value = "v".repeat(randomBelow(random, 3) * 1_500);
      const revision = fixture.store.revision - randomBelow(random, 8);
      for (const one of [fixture, twin]) {
        if (choice < 10) one.put(key, value);
        else if (choice < 12) one.delete(key, choice === 10 ? "" : keyOf(8));
        else if (choice < 14 && revision > 0) one.compact(revision);
      }
      if (choice >= 12 && choice < 19) fixture.store.compactStep(1 + randomBelow(random, 15));
      if (choice !== 19) continue;
      fixture = fixture.reopen({ rebuilds: step % 2 === 0 });
      expect(fixture.hash()).toBe(twin.hash());
    }
    for (const one of [fixture, twin]) one.put("last", "");
    compact(fixture);
    twin.compact(twin.store.revision);
    expect(fixture.reopen({ rebuilds: true }).hash()).toBe(twin.hash());
    expect(countLiveVersions(fixture)).toBe(
      twin.store.index.countLive({ start: "", end: undefined }),
    );
  });
});
