import { decodeUtf8 } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import { StoreError } from "../errors/store-error.ts";
import {
  Compare,
  CompareResult,
  CompareTarget,
  DeleteRangeRequest,
  PutRequest,
  type RequestOp,
  SortOrder,
  SortTarget,
  TxnRequest,
} from "../gen/rpc.ts";
import { rangeRequest, StateFixture, text } from "../testing/state-fixture.ts";
import { range } from "./range.ts";
import { validatePut, validateRange, validateTxn } from "./validate-request.ts";

const putOp = (key: string, value: string, more: Partial<PutRequest> = {}): RequestOp => ({
  request: {
    kind: "requestPut",
    value: PutRequest.create({ key: text(key), value: text(value), ...more }),
  },
});
const deleteOp = (key: string, end = ""): RequestOp => ({
  request: {
    kind: "requestDeleteRange",
    value: DeleteRangeRequest.create({ key: text(key), rangeEnd: text(end) }),
  },
});
const getOp = (key: string, revision = 0): RequestOp => ({
  request: { kind: "requestRange", value: rangeRequest(key, { revision }) },
});
const txnOp = (value: TxnRequest): RequestOp => ({ request: { kind: "requestTxn", value } });
const modIs = (key: string, value: number): Compare =>
  Compare.create({
    key: text(key),
    target: CompareTarget.MOD,
    result: CompareResult.EQUAL,
    targetUnion: { kind: "modRevision", value },
  });

const codeOf = (action: () => void): string | undefined => {
  try {
    action();
    return undefined;
  } catch (error) {
    return error instanceof StoreError ? error.code : String(error);
  }
};

describe("Applier", () => {
  it("applies a transaction as one revision, and its reads see its own writes", () => {
    const fixture = new StateFixture();
    const result = fixture.txn(
      TxnRequest.create({ success: [putOp("a", "1"), getOp("a"), putOp("b", "2")] }),
    );
    expect(result).toMatchObject({
      revision: 2,
      response: {
        succeeded: true,
        responses: [
          { response: { kind: "responsePut" } },
          { response: { value: { kvs: [{ modRevision: 2 }], count: 1 } } },
          { response: { kind: "responsePut" } },
        ],
      },
    });
  });

  it("evaluates nested comparisons against the state before the outer transaction", () => {
    const fixture = new StateFixture();
    const nested = TxnRequest.create({
      compare: [modIs("a", 0)],
      success: [putOp("seen", "absent")],
      failure: [putOp("seen", "present")],
    });
    fixture.txn(TxnRequest.create({ success: [putOp("a", "1"), txnOp(nested)] }));
    expect(fixture.store.get("seen")?.value).toEqual(text("absent"));
  });

  it("a rejected transaction changes nothing, even if earlier operations were valid", () => {
    const fixture = new StateFixture();
    fixture.put("a", "0");
    const faults = [
      putOp("b", "1", { lease: 99n }),
      putOp("b", "", { ignoreValue: true }),
      getOp("a", 77),
    ];
    for (const fault of faults) {
      const result = fixture.txn(TxnRequest.create({ success: [putOp("a", "1"), fault] }));
      expect(result).toHaveProperty("error");
      expect(result.revision).toBe(2);
      expect(fixture.store.get("a")?.value).toEqual(text("0"));
    }
  });

  it("a transaction with several errors returns the first one, as etcd 3.6 does", () => {
    const fixture = new StateFixture();
    const leased = { ignoreValue: true, lease: 99n };
    const errorOf = (...success: RequestOp[]): unknown => {
      const result = fixture.txn(TxnRequest.create({ success }));
      return "error" in result ? result.error.code : undefined;
    };
    expect(fixture.put("b", "", leased)).toMatchObject({ error: { code: "leaseNotFound" } });
    expect(errorOf(putOp("b", "", leased))).toBe("keyNotFound");
    expect(errorOf(getOp("a", 77), putOp("b", "", leased))).toBe("futureRevision");
    expect(errorOf(putOp("b", "", leased), getOp("a", 77))).toBe("keyNotFound");
  });

  it("a VALUE comparison on a missing key is false, and its revisions compare as 0", () => {
    const fixture = new StateFixture();
    const value = Compare.create({
      key: text("missing"),
      target: CompareTarget.VALUE,
      result: CompareResult.NOT_EQUAL,
      targetUnion: { kind: "value", value: text("x") },
    });
    expect(fixture.txn(TxnRequest.create({ compare: [value] }))).toMatchObject({
      response: { succeeded: false },
    });
    expect(fixture.txn(TxnRequest.create({ compare: [modIs("missing", 0)] }))).toMatchObject({
      response: { succeeded: true },
    });
  });

  it("a put can keep, set or drop a key's lease, and a revoke deletes its keys in one revision", () => {
    const fixture = new StateFixture();
    expect(fixture.put("a", "1", { lease: 7n })).toMatchObject({
      error: { code: "leaseNotFound" },
    });
    fixture.grant(7n, 60);
    fixture.put("a", "1", { lease: 7n });
    fixture.put("b", "1", { lease: 7n });
    fixture.put("b", "2", { ignoreLease: true });
    fixture.put("c", "1", { lease: 7n });
    fixture.put("c", "2");
    const before = fixture.store.revision;
    const result = fixture.apply({
      kind: "leaseRevoke",
      value: { id: 7n, expiredInTerm: 0, checkpoints: [], checkpointIndex: 0 },
    });
    expect(result.revision).toBe(before + 1);
    expect("changes" in result && result.changes.map(({ key }) => key)).toEqual(["a", "b"]);
    expect(fixture.store.get("c")).toBeDefined();
  });

  it("keeps a key's lease without reading its previous value", () => {
    const fixture = new StateFixture();
    fixture.grant(7n, 60);
    fixture.put("a", "1", { lease: 7n });
    const read = vi.spyOn(fixture.store.log, "bytesAt");
    fixture.put("a", "2", { ignoreLease: true });
    expect(read).not.toHaveBeenCalled();
    expect(fixture.store.get("a")?.lease).toBe(7n);
  });

  it("does not revoke a lease whose expiry was detected in an older term", () => {
    const fixture = new StateFixture();
    fixture.grant(7n, 60);
    const request = {
      kind: "leaseRevoke",
      value: { id: 7n, expiredInTerm: 3, checkpoints: [], checkpointIndex: 0 },
    } as const;
    expect(fixture.apply(request, 4)).toHaveProperty("error");
    expect(fixture.apply(request, 3)).toHaveProperty("response");
  });

  it("grants the log entry's TTL up to etcd's maximum, and rejects a duplicate lease ID", () => {
    const fixture = new StateFixture();
    expect(fixture.grant(1n, 1)).toMatchObject({ response: { ttl: 1 } });
    expect(fixture.grant(1n, 5)).toMatchObject({ error: { code: "leaseExists" } });
    expect(fixture.grant(2n, 9_000_000_001)).toMatchObject({ error: { code: "leaseTtlTooLarge" } });
  });
});

describe("range()", () => {
  const createFilledFixture = (): StateFixture => {
    const fixture = new StateFixture();
    for (const key of ["a", "b", "c", "d"]) fixture.put(key, key);
    fixture.put("a", "z");
    return fixture;
  };

  it("`count` ignores the limit, and `more` reports truncation", () => {
    const { store } = createFilledFixture();
    const all = { rangeEnd: text("\0") };
    expect(range(store, rangeRequest("a", { ...all, limit: 2 }))).toMatchObject({
      kvs: [{ key: text("a") }, { key: text("b") }],
      count: 4,
      more: true,
    });
    expect(range(store, rangeRequest("a", { ...all, limit: 4 })).more).toBe(false);
    expect(range(store, rangeRequest("a", { ...all, countOnly: true }))).toMatchObject({
      kvs: [],
      count: 4,
    });
  });

  it("applies the limit before a non-key sort if no sort order is given, as etcd does", () => {
    const fixture = new StateFixture();
    for (const key of ["d", "c", "b", "a"]) fixture.put(key, key);
    const request = rangeRequest("a", {
      rangeEnd: text("\0"),
      sortTarget: SortTarget.MOD,
      sortOrder: SortOrder.NONE,
      limit: 2,
    });
    // To find out whether there are more than two keys, the range has fetched a, b and c.
    expect(range(fixture.store, request)).toMatchObject({
      kvs: [{ key: text("c") }, { key: text("b") }],
      count: 4,
      more: true,
    });
  });

  it("sorts and filters before applying the limit, and `count` ignores the filters", () => {
    const { store } = createFilledFixture();
    const request = rangeRequest("a", {
      rangeEnd: text("\0"),
      sortTarget: SortTarget.MOD,
      sortOrder: SortOrder.DESCEND,
      limit: 2,
      minModRevision: 3,
    });
    expect(range(store, request)).toMatchObject({
      kvs: [{ key: text("a") }, { key: text("d") }],
      count: 4,
      more: true,
    });
  });
});

describe("validation", () => {
  it("rejects invalid requests with etcd's codes", () => {
    expect(codeOf(() => validateRange(rangeRequest("")))).toBe("emptyKey");
    expect(codeOf(() => validateRange(rangeRequest("a", { sortOrder: 9 })))).toBe(
      "invalidSortOption",
    );
    const put = (more: Partial<PutRequest>) => PutRequest.create({ key: text("a"), ...more });
    expect(codeOf(() => validatePut(put({ ignoreValue: true, value: text("x") })))).toBe(
      "valueProvided",
    );
    expect(codeOf(() => validatePut(put({ ignoreLease: true, lease: 1n })))).toBe("leaseProvided");
  });

  it("detects duplicate writes on any execution path, but allows them in mutually exclusive branches", () => {
    const check = (success: RequestOp[]) =>
      codeOf(() => validateTxn(TxnRequest.create({ success }), 128));
    const either = txnOp(
      TxnRequest.create({ success: [putOp("a", "1")], failure: [putOp("a", "2")] }),
    );
    expect(check([putOp("a", "1"), putOp("a", "2")])).toBe("duplicateKey");
    expect(check([putOp("b", "1"), deleteOp("a", "c")])).toBe("duplicateKey");
    expect(check([deleteOp("a", "c"), deleteOp("b")])).toBeUndefined();
    expect(check([either])).toBeUndefined();
    expect(check([either, putOp("a", "3")])).toBe("duplicateKey");
    expect(check([either, either])).toBe("duplicateKey");
    expect(check([{ request: undefined }])).toBe("keyNotFound");
  });

  it("allows a put that overlaps an open-ended delete or a later nested delete, as etcd does", () => {
    const check = (success: RequestOp[]) =>
      codeOf(() => validateTxn(TxnRequest.create({ success }), 128));
    const nested = (op: RequestOp): RequestOp => txnOp(TxnRequest.create({ success: [op] }));
    expect(check([deleteOp("\0", "\0"), putOp("a", "1")])).toBeUndefined();
    expect(check([deleteOp("a", "\0"), putOp("a", "1")])).toBeUndefined();
    expect(check([nested(putOp("a", "1")), nested(deleteOp("a"))])).toBeUndefined();
    expect(check([nested(deleteOp("a")), nested(putOp("a", "1"))])).toBe("duplicateKey");
    expect(check([deleteOp("a"), nested(putOp("a", "1"))])).toBe("duplicateKey");
    expect(check([nested(deleteOp("a")), putOp("a", "1")])).toBe("duplicateKey");
  });

  it("a transaction can delete all keys and write new keys in one revision", () => {
    const fixture = new StateFixture();
    for (const key of ["a", "b"]) fixture.put(key, "old");
    const success = [deleteOp("\0", "\0"), putOp("b", "new"), putOp("c", "new")];
    expect(fixture.txn(TxnRequest.create({ success }))).toMatchObject({ revision: 4 });
    const { store } = fixture;
    const at = (revision: number): string[] =>
      range(store, rangeRequest("\0", { rangeEnd: text("\0"), revision })).kvs.map(
        (kv) =>
          `${decodeUtf8(kv.key)}=${decodeUtf8(kv.value)} v${kv.version} c${kv.createRevision}`,
      );
    expect(at(3)).toEqual(["a=old v1 c2", "b=old v1 c3"]);
    expect(at(4)).toEqual(["b=new v1 c4", "c=new v1 c4"]);
    const back = [putOp("b", "again"), txnOp(TxnRequest.create({ success: [getOp("b")] }))];
    fixture.txn(TxnRequest.create({ success: back }));
    expect(at(5)).toEqual(["b=again v2 c4", "c=new v1 c4"]);
  });

  it("a nested transaction may use only the remainder of the operation limit", () => {
    const nested = (depth: number): RequestOp =>
      txnOp(TxnRequest.create({ success: depth === 0 ? [getOp("a")] : [nested(depth - 1)] }));
    const check = (depth: number) =>
      codeOf(() => validateTxn(TxnRequest.create({ success: [nested(depth)] }), 4));
    expect(check(1)).toBeUndefined();
    expect(check(3)).toBe("tooManyOps");
  });
});
