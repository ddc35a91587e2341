import { describe, expect, it } from "vitest";
import { MemoryBackend } from "../backend/memory-backend.ts";
import { KeyValue } from "../gen/kv.ts";
import { DeleteRangeRequest, PutRequest, type RequestOp, TxnRequest } from "../gen/rpc.ts";
import { Lessor } from "../lease/lessor.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import { TINY_LIMITS } from "../testing/tiny-limits.ts";
import { INDEX_RECORD_KEY, type Pair, SPACE_BLOCK, SPACE_REVISION } from "./backend.ts";
import { IndexBuilder, PREPARED_SPACES } from "./index-builder.ts";
import { StoreLoader } from "./open-store.ts";
import { revisionKey } from "./revision.ts";
import { keysOfLease } from "../testing/keys-of-lease.ts";
import { runAll } from "./steps.ts";

const EVERYTHING = { start: "", end: undefined };

const putOp = (key: string): RequestOp => ({
  request: {
    kind: "requestPut",
    value: PutRequest.create({ key: text(key), value: new Uint8Array(5_000) }),
  },
});

/** The history includes a transaction that spans several blocks. */
function withHistory(): StateFixture {
  const fixture = new StateFixture();
  fixture.grant(-5n, 60);
  for (let i = 0; i < 30; i++) {
    if (i % 7 === 6) fixture.delete(`k${i % 9}`);
    else fixture.put(`k${i % 9}`, `v${i}`, { lease: i % 4 === 0 ? -5n : 0n });
    if (i % 5 === 0) fixture.backend.commit();
    if (i !== 15) continue;
    const value = DeleteRangeRequest.create({ key: text("k5"), rangeEnd: text("z") });
    const puts = Array.from({ length: 14 }, (_, n) => putOp(`a${n}`));
    const deletion: RequestOp = { request: { kind: "requestDeleteRange", value } };
    fixture.txn(TxnRequest.create({ success: [deletion, ...puts] }));
  }
  return fixture;
}

/** Everything that a client can learn from the index. */
function contentOf(fixture: StateFixture): unknown {
  const { store, lessor } = fixture;
  const versions: string[] = [];
  for (const revision of [Math.max(1, store.compactRevision), 20, store.revision]) {
    store.forEachAt(EVERYTHING, revision, (entry) => {
      const { key, main, sub, created, version, lease } = entry;
      versions.push(
        [key, main, sub, created, version, lease, store.pairOf(entry).value.length].join(),
      );
    });
  }
  const totals = store.index.totalsOf(EVERYTHING);
  return {
    versions,
    totals,
    hash: fixture.hash(),
    leased: lessor.get(-5n) && keysOfLease(store, -5n),
  };
}

/** Returns the pairs of the release that wrote one pair per version, and neither blocks nor an index. */
function inOldFormat(fixture: StateFixture): Pair[] {
  const isKept = ([key]: Pair): boolean =>
    ["l", "ma"].some((start) => Buffer.from(key).toString("latin1").startsWith(start));
  const pairs = fixture.pairsWithMark().filter(isKept);
  fixture.store.log.forEachBetween(
    { from: 2, to: Infinity },
    ({ main, sub }, { source, position }) => {
      pairs.push([revisionKey(main, sub), KeyValue.encode(KeyValue.decode(source.at(position)))]);
    },
  );
  return pairs;
}

/** Builds the index in small steps, and yields the backend after each of them. */
function* buildInSteps(pairs: readonly Pair[]): Generator<MemoryBackend> {
  const backend = new MemoryBackend();
  for (const [key, value] of pairs) backend.put(key, value);
  const loader = new StoreLoader(backend, new Lessor(), TINY_LIMITS);
  loader.load(pairs);
  const builder = new IndexBuilder(backend, loader, TINY_LIMITS);
  yield backend;
  const prepared = pairs.filter(([key]) => PREPARED_SPACES.includes(key[0] ?? 0));
  while (prepared.length > 0) {
    builder.prepare(prepared.splice(0, 11));
    yield backend;
  }
  const blocks = backend.pairs().filter(([key]) => key[0] === SPACE_BLOCK);
  // A single pair per step separates each list of dead versions from its block.
  const pairsPerStep = blocks.length > 20 ? 11 : 1;
  while (blocks.length > 0) {
    builder.addBlocks(blocks.splice(0, pairsPerStep));
    yield backend;
  }
  builder.finish();
  yield backend;
}

function restart(crashed: MemoryBackend): StateFixture {
  const fixture = new StateFixture();
  for (const [file, bytes] of crashed.indexFiles.sealed)
    fixture.backend.indexFiles.sealed.set(file, bytes);
  fixture.load(crashed.durablePairs(), { rebuilds: false });
  return fixture;
}

describe("IndexBuilder", () => {
  const compacted = (fixture: StateFixture): readonly Pair[] => {
    fixture.compact(14);
    fixture.cleanUp();
    return fixture.pairsWithMark();
  };

  it.each([
    ["pairs of the old format", inOldFormat],
    ["compacted blocks", compacted],
  ])("builds the same content from %s, wherever a crash interrupts it", (_name, pairsOf) => {
    const original = withHistory();
    const pairs = pairsOf(original);
    const expected = contentOf(original);
    const hasRecord: boolean[] = [];
    for (const backend of buildInSteps(pairs)) {
      hasRecord.push(backend.get(INDEX_RECORD_KEY) !== undefined);
      const fixture = restart(backend);
      expect(contentOf(fixture)).toEqual(expected);
      runAll(fixture.store.verify(Infinity));
      expect(fixture.store.isVerified).toBe(true);
      expect(fixture.backend.pairs().filter(([key]) => key[0] === SPACE_REVISION)).toEqual([]);
      const { index, leases } = fixture.store;
      const files = [...index.runSet.runs, ...leases.index.runSet.runs].map(({ file }) => file);
      expect(new Set(fixture.backend.indexFiles.list())).toEqual(new Set(files));
    }
    expect(hasRecord.indexOf(true)).toBe(hasRecord.length - 1);
  });

  it("runs again after the index has lost its trust", () => {
    const fixture = withHistory();
    const expected = contentOf(fixture);
    fixture.pairsWithMark();
    fixture.store.distrustIndex();
    fixture.backend.commit();
    fixture.backend.indexFiles.sealed.clear();
    expect(contentOf(restart(fixture.backend))).toEqual(expected);
  });
});
