import { assertDefined, decodeUtf8 } from "@sagong/base";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { range } from "../apply/range.ts";
import { AppliedMark } from "../gen/store.ts";
import { Lessor } from "../lease/lessor.ts";
import { rangeRequest, StateFixture, text } from "../testing/state-fixture.ts";
import { APPLIED_MARK_KEY, SPACE_BLOCK, SPACE_LEASE, SPACE_REVISION } from "./backend.ts";
import { DiskReads } from "./disk-reads.ts";
import type { MvccStore } from "./mvcc-store.ts";
import { StoreLoader } from "./open-store.ts";
import { blockKey, revisionOfKey } from "./revision.ts";
import { scrub } from "./scrub.ts";
import { STORE_LIMITS } from "./store-limits.ts";
import { keysOfLease } from "../testing/keys-of-lease.ts";

type Pairs = readonly (readonly [Uint8Array, Uint8Array])[];

const ALL = { rangeEnd: text("\0") };

/** Opens the pairs without the files of the index, so that the index is built from the blocks. */
function open(pairs: Pairs): StateFixture {
  const fixture = new StateFixture();
  fixture.load(pairs, { rebuilds: true });
  return fixture;
}

/** Returns a fixture that continues from the pairs and the files that a crash left. */
function restart({ backend }: StateFixture, pairs: Pairs = backend.durablePairs()): StateFixture {
  const fixture = new StateFixture();
  for (const [file, bytes] of backend.indexFiles.sealed) {
    fixture.backend.indexFiles.sealed.set(file, bytes);
  }
  fixture.load(pairs, { rebuilds: false });
  fixture.backend.isGathering = true;
  return fixture;
}

/** Every live pair at `revision`, as key=value@mod. */
function pairsAt(store: MvccStore, revision: number): string[] {
  return range(store, rangeRequest("\0", { ...ALL, revision })).kvs.map(
    (kv) => `${decodeUtf8(kv.key)}=${decodeUtf8(kv.value)}@${kv.modRevision}`,
  );
}

function hashOf(store: MvccStore): number {
  const steps = store.hash(0);
  let last = steps.next();
  while (!last.done) last = steps.next();
  return last.value.hash;
}

function writeAppliedMark(fixture: StateFixture): void {
  const { revision, compactRevision } = fixture.store;
  const leasesCheck = fixture.lessor.check;
  const bytes = AppliedMark.encode(AppliedMark.create({ revision, compactRevision, leasesCheck }));
  fixture.backend.put(APPLIED_MARK_KEY, bytes);
  fixture.backend.commit();
}

/** The content of a real database, including the applied mark. */
function pairsWithAppliedMark(fixture: StateFixture): Pairs {
  writeAppliedMark(fixture);
  return fixture.backend.pairs();
}

const withFive = (): StateFixture => {
  const fixture = new StateFixture();
  for (const key of ["a", "b", "c", "a", "b"]) {
    fixture.put(key, "1");
    fixture.backend.commit(); // Gives each version a block of its own.
  }
  return fixture;
};

const isOf = (key: Uint8Array, revision: number): boolean =>
  key[0] === SPACE_BLOCK && revisionOfKey(key).main === revision;

describe("StoreLoader", () => {
  it.each([
    ["in the middle", 3, "revision 3 is missing, expected all from 2 to 6"],
    ["at the end", 6, "revision 6 is missing, expected all from 2 to 6"],
  ])("refuses a database that lacks a revision %s", (_where, revision, sentence) => {
    const fixture = withFive();
    const pairs = pairsWithAppliedMark(fixture);
    const lost = pairs.filter(([key]) => !isOf(key, revision));
    expect(() => open(lost)).toThrow(`Cannot read the database: ${sentence}`);
    expect(() => restart(fixture, lost)).toThrow(`the value of revision ${revision}.0 is missing`);
    expect(() => open(pairs)).not.toThrow();
  });

  it("rejects a database that has revisions beyond its recorded applied mark", () => {
    const fixture = withFive();
    const pairs = pairsWithAppliedMark(fixture);
    fixture.put("late", "1");
    expect(() => open([...pairs, ...fixture.backend.pairs().slice(-1)])).toThrow(
      "Cannot read the database: it holds revision 7, expected none after 6",
    );
    expect(() => restart(fixture)).toThrow("its index ends at revision 7, expected 6");
  });

  it("rejects a database that lacks a compacted block or a dead-version list", () => {
    const fixture = withFive();
    fixture.delete("c");
    fixture.put("d", "1");
    const before = pairsWithAppliedMark(fixture);
    fixture.compact(fixture.store.revision);
    fixture.cleanUp();
    const pairs = pairsWithAppliedMark(fixture);
    expect(pairsAt(open(pairs).store, 0)).toEqual(["a=1@5", "b=1@6", "d=1@8"]);
    const sentence = "its blocks of versions are not those that were written: they add up to";
    const blocks = pairs.filter(([key]) => key[0] === SPACE_BLOCK);
    expect(blocks.length).toBeGreaterThan(1);
    for (const block of blocks) {
      expect(() => open(pairs.filter((pair) => pair !== block))).toThrow(sentence);
    }
    // A block that was already discarded appears again.
    const old = before.filter(([key]) => isOf(key, 2));
    const both = [...old, ...pairs].toSorted(([x], [y]) => Buffer.compare(x, y));
    expect(old).toHaveLength(1);
    expect(() => open(both)).toThrow(sentence);
  });

  it("does not report compacted data as missing", () => {
    const fixture = withFive();
    fixture.compact(5);
    fixture.cleanUp();
    expect(() => open(pairsWithAppliedMark(fixture))).not.toThrow();
    fixture.delete("a", "z");
    fixture.compact(7);
    fixture.cleanUp();
    expect(() => open(pairsWithAppliedMark(fixture))).not.toThrow();
  });

  it("reports nothing as missing after a clean-up was interrupted by a read error", () => {
    const fixture = new StateFixture();
    const { backend } = fixture;
    backend.isGathering = true;
    for (const key of ["a", "b", "b", "c", "d"]) fixture.put(key, "1");
    fixture.compact(6);
    writeAppliedMark(fixture);
    backend.write();
    fixture.cleanUp(); // The list of dead versions is now on disk for the next start.
    fixture.put("b", "latest");
    fixture.compact(7);
    writeAppliedMark(fixture);
    backend.get = () => {
      throw new Error("EIO");
    };
    expect(() => fixture.cleanUp()).toThrow("EIO");
    // Earlier commits still reach the disk. Then the member ends.
    backend.write();
    expect(pairsAt(open(backend.durablePairs()).store, 7)).toEqual([
      "a=1@2",
      "b=latest@7",
      "c=1@5",
      "d=1@6",
    ]);
  });

  it("names the damaged version and block, whichever byte is corrupted", () => {
    const fixture = new StateFixture();
    for (const key of ["a", "b", "c"]) fixture.put(key, "value");
    const pairs = pairsWithAppliedMark(fixture);
    const at = pairs.findIndex(([key]) => key[0] === SPACE_BLOCK);
    const [key, block] = pairs[at] ?? [new Uint8Array(0), new Uint8Array(0)];
    const sentences = new Set<string>();
    for (let i = 0; i < block.length; i++) {
      const damaged = Uint8Array.from(block);
      damaged[i] = (damaged[i] ?? 0) ^ 0x10;
      try {
        open(pairs.with(at, [key, damaged]));
        sentences.add(`byte ${i} is taken as it is`);
      } catch (error) {
        sentences.add(String(error).replaceAll(/checksum \w+, expected \w+/g, "checksum"));
      }
    }
    const prefix = "DamagedDatabaseError: Cannot read the database: the block at revision 2.0 is";
    expect([...sentences].filter((sentence) => !sentence.includes("it says"))).toEqual([
      ...[2, 3, 4].map((revision) => `${prefix} damaged: revision ${revision}.0 has checksum`),
      `${prefix} damaged: checksum`,
    ]);
  });

  it("rejects a block that is stored under another block's key", () => {
    const pairs = pairsWithAppliedMark(withFive()).map(([key, value]) => {
      return [isOf(key, 3) ? blockKey(4, 0) : isOf(key, 4) ? blockKey(3, 0) : key, value] as const;
    });
    expect(() => open(pairs)).toThrow("the block at revision 3.0 is damaged: checksum");
  });

  it("refuses a damaged list of dead versions", () => {
    const fixture = new StateFixture();
    for (const key of ["a", "a", "b", "c", "d", "e"]) fixture.put(key, "1");
    fixture.compact(6);
    fixture.cleanUp();
    const pairs = pairsWithAppliedMark(fixture).map(([key, value]) => {
      return [key, isOf(key, 2) && key.at(-1) === 0 ? value.with(0, 1) : value] as const;
    });
    expect(() => open(pairs)).toThrow(
      "the list of dead versions in the block at revision 2.0 is damaged",
    );
  });
});

/**
 * A database from the release that wrote one pair per version. Its history is: put b, a, c, b, d
 * and "leased" (lease 9); delete c; put c; delete the range a to b. The database is compacted at 8,
 * and the clean-up is half done.
 */
const OLD_LAYOUT: readonly (readonly [key: string, value: string])[] = [
  ["6c0000000000000009", "0809103c"],
  ["6d61", "080c1002180a2008"],
  ["72000000000000000300000000", "0a01611003180320012a03612d33"],
  ["72000000000000000400000000", "0a01631004180420012a03632d34"],
  ["72000000000000000500000000", "0a01621002180520022a03622d35"],
  ["72000000000000000600000000", "0a01641006180620012a03642d36"],
  ["72000000000000000700000000", "0a066c65617365641007180720012a01783009"],
  ["72000000000000000800000000", "0a01631808"],
  ["72000000000000000900000000", "0a01631009180920012a05616761696e"],
  ["72000000000000000a00000000", "0a0161180a"],
  ["72000000000000000a00000001", "0a0162180a"],
];
/** The hash of these pairs in the order of their revisions. Moving them into blocks must not change it. */
const HASH = 1_090_808_616;

describe("a legacy database with one pair per version", () => {
  const pairs: Pairs = OLD_LAYOUT.map(([key, value]) => {
    return [Uint8Array.fromHex(key), Uint8Array.fromHex(value)];
  });

  it("loads with the same content and hash", () => {
    const { store, lessor } = open(pairs);
    expect(hashOf(store)).toBe(HASH);
    expect(pairsAt(store, 8)).toEqual(["a=a-3@3", "b=b-5@5", "d=d-6@6", "leased=x@7"]);
    expect(pairsAt(store, 0)).toEqual(["c=again@9", "d=d-6@6", "leased=x@7"]);
    expect(lessor.get(9n) && keysOfLease(store, 9n)).toEqual(["leased"]);
  });

  it("is migrated to blocks, and has the same content at every stage", () => {
    const { store, backend } = open(pairs);
    const before = [pairsAt(store, 8), pairsAt(store, 0)];
    for (let i = 0; i < 60; i++) {
      store.put(`later ${i % 20}`, { value: text("v"), lease: 0n });
      store.endTransaction();
      backend.put(APPLIED_MARK_KEY, encodeAppliedMark(store));
      backend.commit();
    }
    const hash = hashOf(store);
    for (let done = false; !done;) {
      done = store.compactStep(1);
      backend.commit();
      const again = open(backend.durablePairs()).store;
      expect(hashOf(again)).toBe(hash);
      expect(pairsAt(again, 8)).toEqual(before[0]);
    }
    const left = backend.durablePairs().filter(([key]) => key[0] === SPACE_REVISION);
    expect(left).toEqual([]);
    expect(pairsAt(store, 10)).toEqual(before[1]);
  });

  it("detects a missing lease, and a revoked lease that is still stored", () => {
    const fixture = withFive();
    fixture.grant(7n, 60);
    const before = fixture.backend.pairs().filter(([key]) => key[0] === SPACE_LEASE);
    fixture.grant(8n, 60);
    const whole = pairsWithAppliedMark(fixture);
    expect(open(whole).lessor.size).toBe(2);
    const without = whole.filter(([key]) => key[0] !== SPACE_LEASE);
    expect(() => open(without)).toThrow("it holds 0 leases that are not those of its applied mark");
    fixture.apply({
      kind: "leaseRevoke",
      value: { id: 7n, expiredInTerm: 0, checkpoints: [], checkpointIndex: 0 },
    });
    const revoked = pairsWithAppliedMark(fixture);
    expect(open(revoked).lessor.size).toBe(1);
    expect(() => open([...before, ...revoked])).toThrow("it holds 2 leases");
  });

  it("names a pair that cannot be read", () => {
    const damaged = pairs.map(([key, value]) => {
      const isThird = key[0] === SPACE_REVISION && revisionOfKey(key).main === 3;
      return [key, isThird ? Uint8Array.of(0x0a, 0x7f) : value] as const;
    });
    expect(() => open(damaged)).toThrow(
      "Cannot read the database: revision 3.0: a key of 127 bytes passes the end of its pair",
    );
  });

  function encodeAppliedMark({ revision, compactRevision }: MvccStore): Uint8Array {
    return AppliedMark.encode(AppliedMark.create({ revision, compactRevision }));
  }
});

describe("a crash", () => {
  const key = fc.constantFrom("a", "b", "c", "d", "e", "f");
  const step = fc.oneof(
    { weight: 8, arbitrary: fc.record({ put: key, bytes: fc.constantFrom(1, 50, 6_000) }) },
    { weight: 3, arbitrary: fc.record({ remove: key, end: fc.constantFrom("", "\0", "d") }) },
    { weight: 1, arbitrary: fc.record({ compact: fc.nat(4) }) },
    { weight: 3, arbitrary: fc.record({ cleanUp: fc.integer({ min: 1, max: 20 }) }) },
    { weight: 2, arbitrary: fc.constant("write" as const) },
    { weight: 1, arbitrary: fc.constant("restart" as const) },
  );

  it("at any point of a clean-up keeps the last written state", async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 120 }), (steps) => {
        let fixture = new StateFixture();
        fixture.backend.isGathering = true;
        /** The pairs at each revision, and the hash at each write. */
        const states = new Map<number, string[]>([[1, []]]);
        writeAppliedMark(fixture);
        fixture.backend.write();
        for (const one of steps) {
          if (one === "write") fixture.backend.write();
          else if (one === "restart") fixture = restart(fixture);
          else if ("put" in one) fixture.put(one.put, "v".repeat(one.bytes));
          else if ("remove" in one) fixture.delete(one.remove, one.end);
          else if ("compact" in one) fixture.compact(fixture.store.revision - one.compact);
          else if ("cleanUp" in one) fixture.store.compactStep(one.cleanUp);
          writeAppliedMark(fixture);
          states.set(fixture.store.revision, pairsAt(fixture.store, 0));
          const { store } =
            one === "write" ? open(fixture.backend.durablePairs()) : restart(fixture);
          for (let r = Math.max(1, store.compactRevision); r <= store.revision; r++) {
            expect(pairsAt(store, r)).toEqual(states.get(r));
          }
          // The hash depends only on revision and compaction, so it must be equal once everything
          // is written.
          if (one !== "write") continue;
          fixture.backend.write();
          const twin = restart(fixture);
          expect(twin.hash()).toBe(fixture.hash());
        }
      }),
      { numRuns: 60 },
    );
  });
});

describe("StoreLoader.openIndex() and scrub()", () => {
  it("block only for the reads that reveal a slow disk", async () => {
    const fixture = new StateFixture(undefined, STORE_LIMITS);
    for (let i = 0; i < 100; i++) fixture.put(`key ${i}`, "x".repeat(8_000));
    const loader = new StoreLoader(fixture.backend, new Lessor(), STORE_LIMITS);
    loader.load(fixture.pairsWithMark());
    const reads = new DiskReads({ ...STORE_LIMITS, blockedMsMax: 0 });
    const opening = loader.openIndex(reads);
    let step = opening.next();
    for (; !step.done; step = opening.next()) await Promise.resolve(step.value);
    const data = assertDefined(step.value, "the store has an index");
    const options = { lastRevision: Infinity, stepBytes: 100_000, thread: undefined };
    for (const wait of scrub(data, options)) await Promise.resolve(wait);
    expect(data.index.countLive({ start: "", end: undefined })).toBe(100);
    expect(reads.counts).toMatchObject({ blocking: 1, failed: 0 });
  });
});
