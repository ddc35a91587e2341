import { type Random, randomBelow, seededRandom } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { randomLimits, TINY_LIMITS } from "../testing/tiny-limits.ts";
import { SPACE_DIRECTORY_PAGE, SPACE_DIRECTORY_SUMMARY } from "./backend.ts";
import { BlockDirectory } from "./block-directory.ts";
import type { BlockEntry } from "./directory-page.ts";
import { BEFORE_ALL, compareRevisions, keyInSpace, type Revision } from "./revision.ts";
import type { StoreLimits } from "./store-limits.ts";

function entryAt(first: Revision, random: Random): BlockEntry {
  const number = (): number => randomBelow(random, 2 ** 32);
  const sizes = { count: number(), dead: number(), bytes: randomBelow(random, 2 ** 20) };
  const checksums = { checksum: number(), listChecksum: number() };
  return { first, ...sizes, ...checksums, supersedes: number() % 2 === 0 };
}

function write(directory: BlockDirectory, backend: MemoryBackend): void {
  directory.writeChanges((key, value) => (value ? backend.put(key, value) : backend.delete(key)));
}

function load(backend: MemoryBackend, limits: StoreLimits): BlockDirectory {
  const directory = new BlockDirectory(backend, limits);
  for (const pair of backend.pairs())
    if (pair[0][0] === SPACE_DIRECTORY_SUMMARY) directory.load(pair);
  return directory;
}

function entriesOf(directory: BlockDirectory): BlockEntry[] {
  const entries: BlockEntry[] = [];
  for (let entry = directory.after(BEFORE_ALL); entry; entry = directory.after(entry.first)) {
    entries.push(entry);
  }
  return entries;
}

function compareWithModel(
  directory: BlockDirectory,
  model: readonly BlockEntry[],
  at: Revision,
): void {
  const count = model.filter(({ first }) => compareRevisions(first, at) <= 0).length;
  const next = directory.after(at);
  const found = [directory.find(at), next, next && directory.before(next)];
  expect([...found, directory.size, directory.bytes]).toEqual([
    model[count - 1],
    model[count],
    model[count] && model[count - 1],
    model.length,
    model.reduce((sum, { bytes }) => sum + bytes, 0),
  ]);
}

describe("BlockDirectory", () => {
  it.each([1, 2, 3, 4])("answers like a sorted list, also after a reload (seed %i)", (seed) => {
    const random = seededRandom(seed);
    const [backend, limits] = [new MemoryBackend(), randomLimits(random)];
    const base = seed % 2 === 0 ? 2 : 2 ** 32 - 10;
    let directory = new BlockDirectory(backend, limits);
    let model: BlockEntry[] = [];
    let last = base;
    const somewhere = (): Revision => ({
      main: base + randomBelow(random, last - base + 1),
      sub: randomBelow(random, 3),
    });
    for (let step = 0; step < 400; step++) {
      // The directory grows and shrinks in turns, so that pages are split and joined.
      const isShrinking = step % 200 >= 70;
      const choice = randomBelow(random, 10);
      if (choice < (isShrinking ? 8 : 2)) {
        for (const entry of model.splice(randomBelow(random, model.length + 1), 2))
          directory.delete(entry);
      } else if (choice % 2 === 0) {
        const entry = entryAt(somewhere(), random);
        directory.set(entry);
        model = [...model.filter(({ first }) => compareRevisions(first, entry.first) !== 0), entry];
        model.sort((a, b) => compareRevisions(a.first, b.first));
      } else {
        const length = 1 + randomBelow(random, isShrinking ? 2 : 6);
        const entries = Array.from({ length }, () => entryAt({ main: ++last, sub: 0 }, random));
        directory.append(entries);
        model.push(...entries);
      }
      compareWithModel(directory, model, somewhere());
      if (randomBelow(random, 6) === 0) write(directory, backend);
      if (step % 40 !== 39) continue;
      write(directory, backend);
      const { sum } = directory;
      directory = load(backend, limits);
      expect([directory.sum, entriesOf(directory)]).toEqual([sum, model]);
    }
    for (const entry of model) directory.delete(entry);
    write(directory, backend);
    // Only the summary and the content of the empty first page are left.
    expect(backend.pairs()).toHaveLength(2);
  });

  it("reports a page that is outdated or missing", () => {
    const [backend, random] = [new MemoryBackend(), seededRandom(1)];
    const directory = new BlockDirectory(backend, TINY_LIMITS);
    const key = keyInSpace(SPACE_DIRECTORY_PAGE, BEFORE_ALL);
    const [outdated] = [2, 3].map((main) => {
      directory.append([entryAt({ main, sub: 0 }, random)]);
      write(directory, backend);
      return backend.get(key);
    });
    const sentence = "the directory's page at revision 0.0 is missing or damaged";
    backend.put(key, outdated ?? new Uint8Array(0));
    expect(() => entriesOf(load(backend, TINY_LIMITS))).toThrow(sentence);
    backend.delete(key);
    expect(() => entriesOf(load(backend, TINY_LIMITS))).toThrow(sentence);
  });
});
