import { describe, expect, it } from "vitest";
import {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from "../gen/rpc.ts";
import { StateFixture, text } from "../testing/state-fixture.ts";
import { GuardedKeys } from "./guarded-keys.ts";

const guarded = new GuardedKeys("/registry/");
const keyRange = (key: string, rangeEnd = "") => ({ key: text(key), rangeEnd: text(rangeEnd) });
const DENIED = "etcdserver: permission denied";

describe("GuardedKeys.hiddenRangeFor()", () => {
  it.each([
    ["greeting", ""],
    ["/registry", ""],
    ["/registry-mirror/a", ""],
    ["/registry0", ""],
    ["a", "b"],
    ["/a", "/registry/"],
    ["/registry0", "\0"],
    ["/registry-mirror/", "/registry-mirror0"],
    ["z", "a"],
  ])("does not affect a request for %j to %j", (key, rangeEnd) => {
    expect(guarded.hiddenRangeFor(keyRange(key, rangeEnd))).toBeUndefined();
  });

  it.each([
    ["\0", "\0"],
    ["/", "0"],
    ["/a", "/registry/m"],
    ["/reg", "/reh"],
    ["/registry", "\0"],
  ])("hides guarded keys from a range that spans them, %j to %j", (key, rangeEnd) => {
    const range = { start: "/registry/", end: "/registry0" };
    expect(guarded.hiddenRangeFor(keyRange(key, rangeEnd))).toEqual(range);
  });

  it.each([
    ["/registry/", ""],
    ["/registry/secrets/default/a", ""],
    ["/registry/", "/registry0"],
    ["/registry/secrets/", "\0"],
    // Users type this range to get all objects. An empty answer would be misleading.
    ["/registry", "/registrz"],
  ])("rejects a range that targets guarded keys, %j to %j", (key, rangeEnd) => {
    expect(() => guarded.hiddenRangeFor(keyRange(key, rangeEnd))).toThrow(DENIED);
    expect(guarded.names(keyRange(key, rangeEnd))).toBe(true);
  });
});

describe("GuardedKeys.hiddenRangeForTxn()", () => {
  const put = (key: string, lease = 0n): RequestOp => ({
    request: { kind: "requestPut", value: PutRequest.create({ key: text(key), lease }) },
  });
  const range = (key: string, rangeEnd = ""): RequestOp => ({
    request: { kind: "requestRange", value: RangeRequest.create(keyRange(key, rangeEnd)) },
  });
  const remove = (key: string, rangeEnd = ""): RequestOp => ({
    request: {
      kind: "requestDeleteRange",
      value: DeleteRangeRequest.create(keyRange(key, rangeEnd)),
    },
  });
  const nestedTxn = (txn: Partial<TxnRequest>): RequestOp => ({
    request: { kind: "requestTxn", value: TxnRequest.create(txn) },
  });

  it("detects an operation that spans guarded keys, at any depth", () => {
    const hidden = (txn: Partial<TxnRequest>) => guarded.hiddenRangeForTxn(TxnRequest.create(txn));
    expect(hidden({ success: [put("a"), range("b")], failure: [remove("c")] })).toBeUndefined();
    expect(hidden({ success: [range("/", "0")], failure: [put("a")] })).toBeDefined();
    expect(
      hidden({ failure: [nestedTxn({ failure: [remove("\0", "\0"), put("a")] })] }),
    ).toBeDefined();
  });

  it.each<[string, Partial<TxnRequest>]>([
    ["a put", { success: [put("/registry/a")] }],
    ["a put in the branch that does not run", { failure: [put("/registry/a")] }],
    ["a put on a lease of the control plane", { success: [put("a", -5n)] }],
    ["a range", { success: [range("/registry/a")] }],
    [
      "a deletion in a nested transaction",
      { success: [nestedTxn({ success: [remove("/registry/")] })] },
    ],
    ["a comparison", { compare: [Compare.create(keyRange("/registry/a"))] }],
    ["a comparison of all keys", { compare: [Compare.create(keyRange("\0", "\0"))] }],
    [
      "a nested comparison",
      { success: [nestedTxn({ compare: [Compare.create(keyRange("/registry/a"))] })] },
    ],
  ])("refuses %s", (_what, txn) => {
    expect(() => guarded.hiddenRangeForTxn(TxnRequest.create(txn))).toThrow(DENIED);
  });
});

describe("GuardedKeys.checkLease()", () => {
  it("denies access to reserved leases and to leases that have a guarded key attached", () => {
    const fixture = new StateFixture();
    fixture.grant(5n, 60);
    for (const key of ["a", "/registry"]) fixture.put(key, "", { lease: 5n });
    expect(() => guarded.checkLease(5n, fixture.store.leases)).not.toThrow();
    fixture.put("/registry/events/b", "", { lease: 5n });
    expect(() => guarded.checkLease(5n, fixture.store.leases)).toThrow(DENIED);
    expect(() => guarded.checkLease(-5n)).toThrow(DENIED);
  });
});
