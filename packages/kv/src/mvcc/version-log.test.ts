import { assertDefined } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { KeyValue } from "../gen/kv.ts";
import { SPACE_BLOCK } from "./backend.ts";
import { BlockCleaner } from "./block-cleaner.ts";
import type { BlockEntry } from "./directory-page.ts";
import { BEFORE_ALL, type Revision } from "./revision.ts";
import { STORE_LIMITS } from "./store-limits.ts";
import { StorePhase } from "./store-phase.ts";
import { VersionBlock } from "./version-block.ts";
import { type Version, VersionHead, writeVersion } from "./version-bytes.ts";
import { VersionLog } from "./version-log.ts";

const version = (main: number, valueBytes = 10, key = `key ${main}`): Version => ({
  key,
  createRevision: main,
  modRevision: main,
  version: 1,
  value: new Uint8Array(valueBytes).fill(main),
  lease: 0n,
});

const at = (main: number, sub = 0): Revision => ({ main, sub });

function setUp(heldBytesMax = STORE_LIMITS.heldBytesMax): {
  backend: MemoryBackend;
  log: VersionLog;
} {
  const backend = new MemoryBackend();
  backend.isGathering = true;
  const log = new VersionLog(backend, { ...STORE_LIMITS, heldBytesMax });
  backend.join(log);
  return { backend, log };
}

function entriesOf({ directory }: VersionLog): BlockEntry[] {
  const entries: BlockEntry[] = [];
  for (let entry = directory.after(BEFORE_ALL); entry; entry = directory.after(entry.first)) {
    entries.push(entry);
  }
  return entries;
}

const entryAt = (log: VersionLog, index: number): BlockEntry =>
  assertDefined(entriesOf(log)[index], "the block exists");

/** Returns the written blocks and the written lists of dead versions. */
function writtenPairs(backend: MemoryBackend): (readonly [Uint8Array, Uint8Array])[] {
  return backend.durablePairs().filter(([key]) => key[0] === SPACE_BLOCK);
}

/** Returns the main revisions of the versions in each written block. */
function writtenRevisions(backend: MemoryBackend): number[][] {
  return writtenPairs(backend)
    .filter(([key]) => key.at(-1) === 1)
    .map(([key, bytes]) => {
      const main = new DataView(key.buffer).getUint32(5);
      const sub = new DataView(key.buffer).getUint32(9);
      const block = VersionBlock.read(bytes, { main, sub });
      return Array.from({ length: block.count }, (_, i) => block.revisionAt(i).main);
    });
}

const mainOf = (bytes: Uint8Array): number => KeyValue.decode(bytes).modRevision;

describe("VersionBlock.read()", () => {
  it("rejects a corrupted count before allocating memory", () => {
    const bytes = new Uint8Array(100).fill(0xff);
    const before = process.memoryUsage().arrayBuffers;
    expect(() => VersionBlock.read(bytes, { main: 2, sub: 0 })).toThrow(
      "holds 4294967295 versions",
    );
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(2 ** 30);
  });
});

describe("writeVersion()", () => {
  it("writes the same bytes as the generated codec for any numbers", () => {
    for (const number of [1, 127, 128, 2 ** 28 - 1, 2 ** 28, 2 ** 31, 2 ** 32 + 5, 2 ** 53 - 1]) {
      for (const lease of [0n, 1n, -1n, 2n ** 62n]) {
        const one = { ...version(number), version: number, lease, key: "a\u00ff\u0000b" };
        const into = new Uint8Array(300);
        const bytes = into.subarray(0, writeVersion(one, into, 0));
        const key = Uint8Array.of(97, 255, 0, 98);
        expect(bytes).toEqual(KeyValue.encode({ ...one, key }));
        const head = new VersionHead(bytes);
        head.read(0, bytes.length);
        expect(head).toMatchObject({ modRevision: number, version: number, lease });
        expect(head.key).toEqual(key);
      }
    }
  });
});

describe("VersionLog", () => {
  it("does not evict blocks that are still being written to the database", () => {
    const { backend, log } = setUp(1_000);
    for (let main = 2; main < 202; main++) log.append(version(main, 300), 0);
    backend.commit();
    log.bytesAt(at(2)); // The first block was used, so eviction moves on to other blocks.
    backend.write();
    const mains = Array.from({ length: 200 }, (_, i) => i + 2);
    expect(writtenRevisions(backend).flat()).toEqual(mains);
    expect(mains.map((main) => mainOf(log.bytesAt(at(main))))).toEqual(mains);
  });

  it("commits of one batch share a block of about 16 KiB", () => {
    const { backend, log } = setUp();
    for (let main = 2; main < 202; main++) {
      log.append(version(main, 300), 0);
      backend.commit();
    }
    expect(writtenRevisions(backend)).toEqual([]);
    backend.write();
    const blocks = writtenRevisions(backend);
    expect(blocks.flat()).toEqual(Array.from({ length: 200 }, (_, i) => i + 2));
    expect(blocks.length).toBeGreaterThan(3);
    expect(blocks.length).toBeLessThan(6);
    expect(log.waitingBytes).toBe(0);
  });

  it("reads buffered, pending and stored versions", () => {
    const { backend, log } = setUp();
    for (let main = 2; main < 100; main++) {
      log.append(version(main, 1_000), 0);
      if (main % 7 === 0) backend.commit();
      if (main % 20 === 0) backend.write();
      for (let r = 2; r <= main; r++) expect(mainOf(log.bytesAt(at(r)))).toBe(r);
    }
    for (const entry of entriesOf(log)) log.release(entry);
    for (let r = 2; r < 100; r++) expect(mainOf(log.bytesAt(at(r)))).toBe(r);
    expect(() => log.bytesAt(at(100))).toThrow("the value of revision 100.0 is missing");
    expect(() => log.bytesAt(at(50, 1))).toThrow("the value of revision 50.1 is missing");
  });

  it("passes only committed versions to the database", () => {
    const { backend, log } = setUp();
    for (let main = 2; main < 6; main++) log.append(version(main), 0);
    backend.commit();
    // This transaction is not committed yet, and is larger than the block.
    for (let sub = 0; sub < 4; sub++) log.append(version(6, 9_000, `key ${sub}`), sub);
    backend.write();
    expect(writtenRevisions(backend)).toEqual([[2, 3, 4, 5]]);
    expect(mainOf(log.bytesAt(at(6, 3)))).toBe(6);
    backend.commit();
    backend.write();
    expect(writtenRevisions(backend).flat()).toEqual([2, 3, 4, 5, 6, 6, 6, 6]);
  });

  it("stores values of any size exactly once", () => {
    const { backend, log } = setUp();
    const sizes = [0, 5, 20_000, 1, 1_000_000, 3, 16_000, 16_400];
    for (const [i, size] of sizes.entries()) log.append(version(i + 2, size), 0);
    backend.commit();
    backend.write();
    for (const [i, size] of sizes.entries()) {
      expect(KeyValue.decode(log.bytesAt(at(i + 2))).value).toHaveLength(size);
    }
  });

  it("names the block and the revision if a value is damaged on disk", () => {
    const { backend, log } = setUp();
    for (const main of [2, 3, 4]) log.append(version(main), 0);
    backend.commit();
    backend.write();
    const [[key, block] = []] = writtenPairs(backend);
    if (!key || !block) throw new Error("nothing was written");
    const damaged = Uint8Array.from(block);
    damaged[Math.floor(block.length / 5)] = 0x55;
    backend.put(key, damaged);
    log.release(entryAt(log, 0));
    expect(mainOf(log.bytesAt(at(2)))).toBe(2);
    expect(() => log.bytesAt(at(3))).toThrow(
      /the block at revision 2\.0 is damaged: revision 3\.0 has checksum \w+, expected \w+/,
    );
    expect(mainOf(log.bytesAt(at(4)))).toBe(4);
  });

  it("stays within its memory budget, and reloads evicted blocks", () => {
    const kibibyte = 1024;
    const { backend, log } = setUp(2_000 * kibibyte);
    for (let main = 2; main < 302; main++) {
      log.append(version(main, 20 * kibibyte), 0);
      backend.commit();
      backend.write();
    }
    const countHeldBytes = (): number =>
      entriesOf(log).reduce((sum, entry) => sum + (log.heldBlock(entry)?.byteLength ?? 0), 0);
    const isHeld = (main: number): boolean => log.heldBlock(entryAt(log, main - 2)) !== undefined;
    // Writes and their reads fill only a sixth of the cache.
    for (let main = 2; main < 302; main++) expect(mainOf(log.bytesAt(at(main)))).toBe(main);
    expect(countHeldBytes()).toBeLessThan(334 * kibibyte);
    expect([isHeld(2), isHeld(301)]).toEqual([false, true]);
    // A range's block stays only if it has been read twice.
    for (let main = 2; main < 202; main++) log.bytesAt(at(main), "range");
    expect([isHeld(200), isHeld(201)]).toEqual([false, true]);
    for (let main = 2; main < 202; main++) {
      for (const read of [main, main + 1, main]) log.bytesAt(at(read), "range");
    }
    expect([isHeld(2), isHeld(201), isHeld(301)]).toEqual([false, true, true]);
    // Writes do not displace the blocks of ranges.
    for (let main = 2; main < 100; main++) log.bytesAt(at(main));
    expect([isHeld(99), isHeld(201)]).toEqual([true, true]);
    expect(countHeldBytes()).toBeLessThan(2_001 * kibibyte);
    expect(countHeldBytes()).toBeGreaterThan(1_900 * kibibyte);
  });
});

describe("BlockCleaner", () => {
  /** Writes `count` versions in blocks of ten. */
  function createFilledLog(count: number): ReturnType<typeof setUp> & { cleaner: BlockCleaner } {
    const { backend, log } = setUp();
    for (let main = 2; main < count + 2; main++) {
      log.append(version(main, 1_600), 0);
      backend.commit();
    }
    backend.write();
    return { backend, log, cleaner: new BlockCleaner(log, backend, new StorePhase(backend)) };
  }

  function sweep(cleaner: BlockCleaner, backend: MemoryBackend): void {
    for (let done = false; !done;) {
      done = cleaner.sweep(5);
      backend.commit();
      backend.write();
    }
  }

  it("drops dead blocks, rewrites mostly dead blocks, and records dead versions for other blocks", () => {
    const { backend, log, cleaner } = createFilledLog(30);
    const [first = [], second = [], third = []] = writtenRevisions(backend);
    for (const main of first) cleaner.markDead(at(main));
    for (const main of second.slice(2)) cleaner.markDead(at(main));
    cleaner.markDead(at(third[4] ?? 0));
    sweep(cleaner, backend);
    expect(cleaner.removedVersions).toBe(first.length + second.length - 1);
    expect(writtenRevisions(backend)).toEqual([second.slice(0, 2), third]);
    expect(writtenPairs(backend)).toHaveLength(3);
    expect(entryAt(log, 1).dead).toBe(1);
    for (const main of [...second.slice(0, 2), third[0] ?? 0]) {
      expect(mainOf(log.bytesAt(at(main)))).toBe(main);
    }
    // More versions die. The list of dead versions grows, and is removed together with its block.
    for (const main of [third[3] ?? 0, ...third.slice(5)]) cleaner.markDead(at(main));
    sweep(cleaner, backend);
    expect(writtenRevisions(backend).flat()).toEqual([...second.slice(0, 2), ...third.slice(0, 3)]);
    expect(writtenPairs(backend).filter(([key]) => key.at(-1) === 0)).toEqual([]);
  });

  it("copies a version with its original checksum, even if it was never verified", () => {
    const { backend, log, cleaner } = createFilledLog(10);
    const [[key, block] = []] = writtenPairs(backend);
    if (!key || !block) throw new Error("nothing was written");
    const damaged = Uint8Array.from(block);
    damaged[1_600 + 800] = 0x55;
    backend.put(key, damaged);
    log.release(entryAt(log, 0));
    expect(mainOf(log.bytesAt(at(2)))).toBe(2); // The block is now cached, including its damage.
    for (let main = 4; main < 12; main++) cleaner.markDead(at(main));
    sweep(cleaner, backend);
    expect(writtenRevisions(backend)).toEqual([[2, 3]]);
    expect(mainOf(log.bytesAt(at(2)))).toBe(2);
    expect(() => log.bytesAt(at(3))).toThrow(/revision 3\.0 has checksum \w+, expected \w+/);
  });

  it("merges the live versions from many small blocks, and copies them only once", () => {
    const { backend, log } = setUp();
    const cleaner = new BlockCleaner(log, backend, new StorePhase(backend));
    let sweeps = 0;
    for (let main = 2; main < 1_002; main++) {
      log.append(version(main, 200), 0);
      backend.commit();
      backend.write();
      if (!cleaner.wantsMerge) continue;
      sweep(cleaner, backend);
      sweeps++;
    }
    const blocks = writtenRevisions(backend);
    expect(blocks.flat()).toEqual(Array.from({ length: 1_000 }, (_, i) => i + 2));
    expect(blocks.length).toBeLessThan(1_000 / 40 + 80);
    expect(sweeps).toBeLessThan(17);
    for (let main = 2; main < 1_002; main++) expect(mainOf(log.bytesAt(at(main)))).toBe(main);
  });
});
