import { describe, expect, it } from "vitest";
import { DeleteRangeRequest, PutRequest, type RequestOp, TxnRequest } from "../gen/rpc.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import { hashAsEtcd } from "./hash-store.ts";
import { runAll } from "./steps.ts";
import { STORE_LIMITS } from "./store-limits.ts";

const putOp = (key: string, value: string): RequestOp => ({
  request: {
    kind: "requestPut",
    value: PutRequest.create({ key: text(key), value: text(value) }),
  },
});
const deleteOp = (key: string, rangeEnd = ""): RequestOp => ({
  request: {
    kind: "requestDeleteRange",
    value: DeleteRangeRequest.create({ key: text(key), rangeEnd: text(rangeEnd) }),
  },
});

/** A sequence of steps, each with the hash that etcd 3.4.23 and 3.5.30 have after it. */
const HISTORY: readonly (readonly [string, number, (fixture: StateFixture) => void])[] = [
  ["an empty store", 1084519789, () => {}],
  [
    "puts and a deletion",
    1947802976,
    (fixture) => {
      fixture.put("a", "1");
      fixture.put("b", "2");
      fixture.put("a", "3");
      fixture.delete("b");
      fixture.put("c", "");
    },
  ],
  [
    "a transaction",
    3040025789,
    (fixture) => {
      const success = [putOp("x", "1"), putOp("y", "2"), deleteOp("c")];
      fixture.txn(TxnRequest.create({ success }));
    },
  ],
  ["a compaction", 221456675, (fixture) => fixture.compact(4)],
  ["a change of a compacted key", 3758383978, (fixture) => fixture.put("a", "9")],
  ["a compaction at the current revision", 3434026312, (fixture) => fixture.compact(8)],
  [
    "deletions of compacted keys",
    2210281560,
    (fixture) => {
      fixture.delete("a");
      fixture.delete("x");
    },
  ],
  ["a compaction at a deletion", 1855855333, (fixture) => fixture.compact(10)],
  ["a new key", 3241501239, (fixture) => fixture.put("z", "1")],
  [
    "the deletion of all keys",
    2913388208,
    (fixture) => {
      fixture.delete("y");
      fixture.delete("z");
    },
  ],
  ["a compaction before the last deletion", 1017931909, (fixture) => fixture.compact(12)],
  ["a compaction at the last deletion", 1084519789, (fixture) => fixture.compact(13)],
  ["the first key after it", 949306999, (fixture) => fixture.put("q", "1")],
];

describe("MvccStore.hashKv()", () => {
  it.each([
    ["before", () => {}],
    ["after", (fixture: StateFixture) => fixture.cleanUp()],
  ])("equals etcd's hash %s compacted versions are cleaned up", (_when, cleanUp) => {
    const fixture = new StateFixture();
    for (const [name, hash, change] of HISTORY) {
      change(fixture);
      cleanUp(fixture);
      expect([name, fixture.hashKv()]).toEqual([name, hash]);
    }
  });

  it("equals the hash of etcd 3.6 after transactions that change a key twice", () => {
    const fixture = new StateFixture();
    fixture.put("a", "1");
    fixture.put("b", "1");
    fixture.compact(3);
    fixture.txn(TxnRequest.create({ success: [deleteOp("a", "\0"), putOp("b", "2")] }));
    const afterRewrite = fixture.hashKv();
    fixture.txn(TxnRequest.create({ success: [putOp("c", "1"), deleteOp("a", "\0")] }));
    fixture.compact(5);
    expect([afterRewrite, fixture.hashKv()]).toEqual([1931734449, 1084519789]);
  });

  it("equals the hash of etcd 3.7 for values that overflow the buffer", () => {
    const fixture = new StateFixture();
    for (const bytes of [9_000, 9_000, 1, 40_000, 16_000, 1]) fixture.put("a", "v".repeat(bytes));
    expect(fixture.hashKv()).toBe(1701147031);
  });

  it("returns the hash of an earlier revision on request", () => {
    const fixture = new StateFixture();
    for (const [, , change] of HISTORY.slice(0, 3)) change(fixture);
    expect(fixture.hashKv(6)).toBe(1947802976);
    expect(fixture.hashKv(7)).toBe(3040025789);
  });
});

it("reads each block once for a hash", () => {
  const written = new StateFixture(undefined, { ...STORE_LIMITS, heldBytesMax: 0 });
  for (let i = 0; i < 200; i++) written.put(`key ${i}`, "x".repeat(1_000));
  written.backend.commit();
  const { store } = written.reopen();
  const before = store.log.readBytes;
  runAll(hashAsEtcd(store, 0, undefined));
  expect(store.log.readBytes - before).toBe(store.log.directory.bytes);
});
