import * as fc from "fast-check";
import { expect, it } from "vitest";
import { IndexRecord, LeaseRevocation } from "../../gen/store.ts";
import { keysOfLease } from "../../testing/keys-of-lease.ts";
import { StateFixture } from "../../testing/state-fixture.ts";
import { INDEX_RECORD_KEY } from "../backend.ts";
import { decodeWithChecksum, sealValue } from "../checksummed-value.ts";
import { KeySpans } from "../../auth/key-rights.ts";
import { keyRange } from "../key-range.ts";

const IDS = [1n, 2n, 256n, -1n];
const KEYS = ["\0", "a", "a\0", "b", "c", "\x7f"];
const MANY_KEYS = Array.from({ length: 100 }, (_, i) => `k${100 + i}`);

function revoke(fixture: StateFixture, id: bigint): void {
  fixture.apply({ kind: "leaseRevoke", value: LeaseRevocation.create({ id }) });
}

function compact(fixture: StateFixture): void {
  fixture.put("other", "");
  fixture.compact(fixture.store.revision);
  fixture.cleanUp();
}

function withManyKeys(): StateFixture {
  const fixture = new StateFixture();
  fixture.grant(1n, 60);
  for (const key of MANY_KEYS) fixture.put(key, "", { lease: 1n });
  return fixture;
}

it("a key belongs to the lease of its last put, also after compactions and restarts", async () => {
  const step = fc.record({
    kind: fc.constantFrom("put", "put", "put", "put", "delete", "revoke", "compact", "restart"),
    key: fc.constantFrom(...KEYS),
    lease: fc.constantFrom(0n, ...IDS),
  });
  const property = fc.property(fc.array(step, { minLength: 60 }), (steps) => {
    let fixture = new StateFixture();
    const model = new Map<string, bigint>();
    const keysOf = (id: bigint) => KEYS.filter((key) => model.get(key) === id);
    for (const { kind, key, lease } of steps) {
      if (kind === "put") {
        if (lease !== 0n) fixture.grant(lease, 60);
        fixture.put(key, "", { lease });
        model.set(key, lease);
      } else if (kind === "delete") {
        fixture.delete(key);
        model.delete(key);
      } else if (kind === "revoke" && lease !== 0n) {
        revoke(fixture, lease);
        for (const one of keysOf(lease)) model.delete(one);
      } else if (kind === "compact") compact(fixture);
      else fixture = fixture.reopen({ rebuilds: lease === 1n });
      const { store } = fixture;
      expect(IDS.map((id) => [keysOfLease(store, id), store.leases.totalsOf(id).keys])).toEqual(
        IDS.map((id) => [keysOf(id), keysOf(id).length]),
      );
      expect(KEYS.map((one) => store.get(one)?.lease)).toEqual(KEYS.map((one) => model.get(one)));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

it("a compaction frees the files of a revoked lease", () => {
  const fixture = withManyKeys();
  const { store } = fixture;
  revoke(fixture, 1n);
  expect(store.leases.index.runSet.runs).not.toEqual([]);
  compact(fixture);
  while (store.isMerging) store.mergeStep(1_000);
  expect(store.leases.index.runSet.runs).toEqual([]);
});

it("a start builds the lease index if an earlier release has written the index's record", () => {
  const fixture = withManyKeys();
  const key = INDEX_RECORD_KEY;
  const pair = fixture.pairsWithMark().find(([one]) => String(one) === String(key));
  if (!pair) throw new Error("no record");
  const record = { ...decodeWithChecksum(pair, () => "record", IndexRecord), leases: undefined };
  fixture.backend.put(key, sealValue(key, IndexRecord.encode(record)));
  expect(keysOfLease(fixture.reopen().store, 1n)).toEqual(MANY_KEYS);
});

it("a lease has a key in a gap of the permissions exactly if they do not cover that key", async () => {
  const fixture = new StateFixture();
  for (const [i, key] of KEYS.entries()) {
    fixture.grant(BigInt(i + 1), 60);
    fixture.put(key, "", { lease: BigInt(i + 1) });
  }
  const permission = fc.tuple(fc.constantFrom(...KEYS), fc.constantFrom("", ...KEYS));
  const property = fc.property(fc.array(permission, { maxLength: 4 }), (permissions) => {
    const spans = new KeySpans(permissions.map(([key, end]) => keyRange(key, end)));
    const gaps = [...spans.gaps()];
    expect(
      KEYS.map((_, i) => gaps.some((gap) => fixture.store.leases.hasKeys(BigInt(i + 1), gap))),
    ).toEqual(KEYS.map((key) => !spans.covers(keyRange(key, ""))));
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});
