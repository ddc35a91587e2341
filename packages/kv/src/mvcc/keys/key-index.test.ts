import { type Random, randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import { MemoryIndexFiles } from "../../backend/memory-index-files.ts";
import { IndexRecord } from "../../gen/store.ts";
import { randomLimits, TINY_LIMITS } from "../../testing/tiny-limits.ts";
import { contains, type KeyRange } from "../key-range.ts";
import { AFTER_ALL, compareRevisions, endOf, type Revision } from "../revision.ts";
import type { StoreLimits } from "../store-limits.ts";
import type { IndexEntry } from "./index-entry.ts";
import { hashOfText } from "./key-hash.ts";
import { KeyIndex } from "./key-index.ts";

const EVERYTHING: KeyRange = { start: "", end: undefined };
const LEASES = [0n, 0n, 0n, 7n, -1n, -(2n ** 63n), 2n ** 63n - 1n];

/** Changes an index and a plain list of all changes in the same way. */
class IndexAndModel {
  readonly files = new MemoryIndexFiles();
  readonly histories = new Map<string, IndexEntry[]>();
  readonly limits: StoreLimits;
  index: KeyIndex;
  revision: number;
  cleaned: number;

  constructor(limits: StoreLimits, revision = 1) {
    this.limits = limits;
    this.index = new KeyIndex(this.files, limits);
    this.revision = this.cleaned = revision;
  }

  /** Adds a transaction. An undefined lease deletes the key if it exists. */
  write(changes: readonly (readonly [key: string, lease: bigint | undefined])[]): void {
    const main = ++this.revision;
    for (const [sub, [key, lease]] of changes.entries()) {
      const before = this.existing(key, AFTER_ALL);
      const fields =
        before && lease === undefined
          ? { created: 0, version: 0, lease: 0n }
          : {
              created: before?.created ?? main,
              version: (before?.version ?? 0) + 1,
              lease: lease ?? 0n,
            };
      const entry = { key, main, sub, ...fields, existedBefore: before !== undefined };
      this.index.add(entry);
      this.histories.set(key, [...(this.histories.get(key) ?? []), entry]);
    }
  }

  existing(key: string, upTo: Revision): IndexEntry | undefined {
    const entry = this.histories.get(key)?.findLast((one) => compareRevisions(one, upTo) <= 0);
    return entry?.version === 0 ? undefined : entry;
  }

  existingIn(range: KeyRange, upTo: Revision): IndexEntry[] {
    const keys = [...this.histories.keys()].filter((key) => contains(range, key));
    return keys.toSorted().flatMap((key) => this.existing(key, upTo) ?? []);
  }

  merge(bytesMax: number): void {
    this.index.runSet.mergeStep(bytesMax);
    this.index.runSet.finishMerge();
  }

  finishMerges(): void {
    while (this.index.runSet.isMerging) this.merge(Infinity);
    this.files.applyRemovals();
  }

  /** Opens the runs from their stored record. Merges that were under way are lost. */
  reopen(): void {
    this.index.checkpoint();
    const bytes = IndexRecord.encode(IndexRecord.create(this.index.runSet.record));
    this.index = new KeyIndex(this.files, this.limits);
    this.index.runSet.load(IndexRecord.decode(bytes));
  }
}

/** Leaves out `existedBefore`, because a merge may change it. */
function describeEntry(entry: IndexEntry | undefined): string {
  if (!entry) return "none";
  const { key, main, sub, created, version, lease } = entry;
  return `${key}@${main}.${sub} created ${created} version ${version} lease ${lease}`;
}

function pick<T>(random: Random, items: readonly T[]): T {
  return items[randomBelow(random, items.length)] as T; // No list is empty.
}

function randomStep(both: IndexAndModel, keys: readonly string[], random: Random): void {
  const { index } = both;
  const choice = randomBelow(random, 100);
  if (choice < 75) {
    const length = randomBelow(random, 4) === 0 ? 1 + randomBelow(random, 6) : 1;
    const lease = (): bigint | undefined =>
      randomBelow(random, 4) === 0 ? undefined : pick(random, LEASES);
    both.write(Array.from({ length }, () => [pick(random, keys), lease()] as const));
  } else if (choice < 84) index.checkpoint();
  else if (choice < 97) both.merge(randomBelow(random, 1_000));
  else if (choice < 99) {
    both.cleaned += randomBelow(random, both.revision - both.cleaned + 1);
    index.runSet.markCleaned(both.cleaned, randomBelow(random, 60));
  } else both.reopen();
  both.files.applyRemovals();
}

function compareWithModel(both: IndexAndModel, keys: readonly string[], random: Random): void {
  const { index, cleaned, revision } = both;
  const main = cleaned + randomBelow(random, revision - cleaned + 2);
  const within = { main: main + 1, sub: randomBelow(random, 3) };
  const upTo = pick(random, [AFTER_ALL, endOf(cleaned), endOf(main), within]);
  const bounds = keys.flatMap((key) => [key, `${key}\0`, key.slice(0, -1)]);
  const start = pick(random, bounds);
  const ranges = [pick(random, bounds), `${start}\0`, undefined].map((end) => ({ start, end }));
  const actual: string[] = keys.map((key) => describeEntry(index.findExisting(key, upTo)));
  const expected: string[] = keys.map((key) => describeEntry(both.existing(key, upTo)));
  for (const range of [EVERYTHING, ...ranges]) {
    index.forEach(range, upTo, (_key, entry) => {
      if (entry?.version) actual.push(describeEntry(entry));
    });
    expected.push(...both.existingIn(range, upTo).map(describeEntry));
    const live = both.existingIn(range, AFTER_ALL);
    const { keys: count, keyBytes } = index.totalsOf(range);
    actual.push(`${count} keys of ${keyBytes} bytes`);
    expected.push(`${live.length} keys of ${live.map(({ key }) => key).join("").length} bytes`);
  }
  // A watch may begin at the cleaned revision itself.
  const [watched, after] = [pick(random, keys), endOf(pick(random, [cleaned, main]) - 1)];
  const later = both.histories.get(watched)?.filter((entry) => entry.main > after.main) ?? [];
  actual.push(...[...index.changesAfter(watched, after)].map(describeEntry));
  expected.push(...later.map(describeEntry));
  expect(actual).toEqual(expected);
}

const BYTES = ["\0", "a", "\x80", "\xff"];
const SHORT_KEYS = BYTES.flatMap((a) => [a, ...BYTES.flatMap((b) => [a + b, a + b + b])]);
const LONG_KEYS = [127, 300, 66_000].flatMap((n) => ["k".repeat(n), `${"k".repeat(n)}\xff`]);

describe("KeyIndex", () => {
  it.each([
    { name: "binary keys", keys: SHORT_KEYS, first: 1, seeds: 3, steps: 400 },
    { name: "very long keys", keys: LONG_KEYS, first: 1, seeds: 1, steps: 40 },
    { name: "long histories", keys: ["a", "a\0", "b"], first: 1, seeds: 3, steps: 500 },
    { name: "revisions around 2^32", keys: SHORT_KEYS, first: 2 ** 32 - 90, seeds: 1, steps: 300 },
    { name: "revisions near 2^53", keys: SHORT_KEYS, first: 2 ** 53 - 900, seeds: 1, steps: 300 },
  ])("answers like a list of all changes, with $name", ({ keys, first, seeds, steps }) => {
    for (let seed = 1; seed <= seeds; seed++) {
      const random = seededRandom(seed + steps);
      const both = new IndexAndModel(randomLimits(random), first);
      for (let step = 1; step <= steps; step++) {
        randomStep(both, keys, random);
        if (step % 25 === 0) compareWithModel(both, keys, random);
      }
      both.finishMerges();
      compareWithModel(both, keys, random);
      const files = both.index.runSet.runs.map(({ file }) => file);
      expect(new Set(both.files.list())).toEqual(new Set(files));
    }
  });

  it("tells keys with the same hash apart", () => {
    const keys = ["key-43319", "key-58645"];
    expect(new Set(keys.map(hashOfText)).size).toBe(1);
    const both = new IndexAndModel(TINY_LIMITS);
    for (const key of [...keys, ...keys]) {
      both.write([[key, 0n]]);
      compareWithModel(both, keys, seededRandom(1));
    }
  });

  it("stops a visit on request", () => {
    const both = new IndexAndModel(TINY_LIMITS);
    both.write(["c", "a", "b"].map((key) => [key, 0n]));
    const visited: string[] = [];
    both.index.forEach(EVERYTHING, AFTER_ALL, (key) => visited.push(key) === 2);
    expect(visited).toEqual(["a", "b"]);
  });

  it("frees all files after all keys are deleted and cleaned", () => {
    const both = new IndexAndModel(TINY_LIMITS);
    for (const lease of [0n, 7n, undefined]) {
      both.write(SHORT_KEYS.map((key) => [key, lease]));
      both.index.checkpoint();
    }
    both.index.runSet.markCleaned(both.revision + 1, 3 * SHORT_KEYS.length);
    both.finishMerges();
    expect(both.files.list()).toEqual([]);
  });

  it("counts all keys without a read", () => {
    const both = new IndexAndModel(TINY_LIMITS);
    both.write(SHORT_KEYS.map((key) => [key, 0n]));
    both.reopen();
    const read = vi.spyOn(both.files, "read");
    expect(both.index.countLive(EVERYTHING)).toBe(SHORT_KEYS.length);
    expect(read).not.toHaveBeenCalled();
  });

  it("reads only a leaf for a key if the cache can hold the branches", () => {
    const sizes = { leafBytes: 2_000, branchChildren: 4, recentChangesMax: Infinity };
    const both = new IndexAndModel({ ...TINY_LIMITS, ...sizes, indexCacheBytes: 80_000 });
    const keys = Array.from({ length: 4_000 }, (_, i) => `${(i * 2_719) % 4_000}`.padEnd(50, "x"));
    both.write(keys.map((key) => [key, 0n]));
    both.reopen();
    for (const key of keys) both.index.find(key);
    const read = vi.spyOn(both.files, "read");
    const counts = keys.slice(0, 300).map((key) => {
      read.mockClear();
      both.index.find(key);
      return read.mock.calls.length;
    });
    expect(new Set(counts)).toEqual(new Set([0, 1]));
  });

  it("reports a damaged byte anywhere in a run, and a file that is too short", () => {
    const both = new IndexAndModel({ ...TINY_LIMITS, leafBytes: 20 });
    both.write(SHORT_KEYS.slice(0, 16).map((key) => [key, 0n]));
    both.reopen();
    const bytes = both.files.sealed.get(1) ?? new Uint8Array(0);
    for (let at = 0; at < bytes.length; at += 5) {
      both.files.sealed.set(1, bytes.with(at, (bytes[at] ?? 0) ^ 1));
      both.reopen();
      expect(() => both.index.forEach(EVERYTHING, AFTER_ALL, () => false)).toThrow("is damaged");
    }
    both.files.sealed.set(1, bytes.subarray(1));
    expect(() => both.reopen()).toThrow(`has ${bytes.length - 1} bytes, expected ${bytes.length}`);
  });
});
