/** Tests that a transaction split around hidden keys answers as if those keys did not exist. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RangeResponse,
  type RequestOp,
  type ResponseOp,
  SortOrder,
  SortTarget,
  TxnRequest,
  type TxnResponse,
} from "../gen/rpc.ts";
import { contains, keyRange } from "../mvcc/key-range.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { rangeRequest, StateFixture, text } from "../testing/state-fixture.ts";
import { openRange } from "./range-cursor.ts";
import { fetchCount, range, sortAndLimit } from "./range.ts";
import { joinTxn, splitTxn } from "./split-txn.ts";

const HIDDEN = { start: "c", end: "e" };
const KEYS = ["a", "b", "c", "cc", "d", "e", "f"];

function run(fixture: StateFixture, success: readonly RequestOp[]): readonly ResponseOp[] {
  const request = TxnRequest.create({ success });
  const result = fixture.txn(splitTxn(request, HIDDEN));
  if ("error" in result) throw result.error;
  // The applier answers a transaction with a `TxnResponse`.
  return joinTxn(request, result.response as TxnResponse).responses;
}

/** Computes the expected answer by reading all keys and dropping the hidden ones. */
function expectedAnswer(fixture: StateFixture, request: RangeRequest): RangeResponse {
  const { revision } = request;
  const asked = keyRange(toBinaryString(request.key), toBinaryString(request.rangeEnd));
  const all = range(fixture.store, rangeRequest("\0", { rangeEnd: text("\0"), revision }));
  const kvs = all.kvs.filter(({ key }) => {
    const name = toBinaryString(key);
    return contains(asked, name) && !contains(HIDDEN, name);
  });
  return sortAndLimit(request, { found: kvs.slice(0, fetchCount(request)), count: kvs.length });
}

function answerByCursor(fixture: StateFixture, request: RangeRequest): RangeResponse {
  const cursor = openRange(fixture, request, { hidden: HIDDEN });
  while (!cursor.step());
  const header = { clusterId: 0n, memberId: 0n, revision: 0, raftTerm: 0 };
  return { ...RangeResponse.decode(cursor.finish(header).toBytes()), header: undefined };
}

describe("a Range around hidden keys", () => {
  const key = fc.constantFrom(...KEYS);
  const change = fc.record({ key, value: fc.string({ maxLength: 3 }), isDelete: fc.boolean() });
  const asked = fc.record({
    key: fc.constantFrom("\0", "a", "b", "c", "f"),
    rangeEnd: fc.constantFrom("\0", "b", "cc", "e", "f", "z"),
    revision: fc.nat(20),
    limit: fc.nat(5),
    keysOnly: fc.boolean(),
    countOnly: fc.boolean(),
    sortOrder: fc.constantFrom(...Object.values(SortOrder)),
    sortTarget: fc.constantFrom(...Object.values(SortTarget)),
    minModRevision: fc.constantFrom(0, 0, 4),
    maxCreateRevision: fc.constantFrom(0, 0, 9),
  });

  it("returns the same result as a plain request, in a read-only txn and in a write txn", async () => {
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 25 }), asked, (changes, fields) => {
        const fixture = new StateFixture();
        for (const { key: name, value, isDelete } of changes) {
          if (isDelete) fixture.delete(name);
          else fixture.put(name, value);
        }
        const revision = Math.min(fields.revision, fixture.store.revision);
        const request = RangeRequest.create({
          ...fields,
          revision,
          key: text(fields.key),
          rangeEnd: text(fields.rangeEnd),
        });
        const answer = expectedAnswer(fixture, request);
        expect(range(fixture.store, request, { hidden: HIDDEN })).toEqual(answer);
        expect(answerByCursor(fixture, request)).toEqual(answer);
        const read: RequestOp = { request: { kind: "requestRange", value: request } };
        const write = PutRequest.create({ key: text("zz") });
        const [joined] = run(fixture, [read, { request: { kind: "requestPut", value: write } }]);
        expect(joined?.response?.kind).toBe("responseRange");
        expect({ ...joined?.response?.value, header: undefined }).toEqual(answer);
      }),
      { numRuns: 500 },
    );
  });
});

describe("splitTxn()", () => {
  const remove = (key: string, rangeEnd: string): RequestOp => {
    const value = DeleteRangeRequest.create({
      key: text(key),
      rangeEnd: text(rangeEnd),
      prevKv: true,
    });
    return { request: { kind: "requestDeleteRange", value } };
  };
  const names = (fixture: StateFixture): string[] =>
    range(fixture.store, rangeRequest("\0", { rangeEnd: text("\0") })).kvs.map(({ key }) =>
      toBinaryString(key),
    );

  it("skips hidden keys in a range delete, and still uses one revision and one response", () => {
    const fixture = new StateFixture();
    for (const key of KEYS) fixture.put(key, key);
    const before = fixture.store.revision;
    const [answer] = run(fixture, [remove("\0", "\0")]);
    expect(fixture.store.revision).toBe(before + 1);
    expect(names(fixture)).toEqual(["c", "cc", "d"]);
    expect(answer?.response).toMatchObject({
      kind: "responseDeleteRange",
      value: { deleted: 4, header: { revision: before + 1 } },
    });
    if (answer?.response?.kind !== "responseDeleteRange") throw new Error("no deletion");
    const removed = answer.response.value.prevKvs.map(({ key }) => toBinaryString(key));
    expect(removed).toEqual(["a", "b", "e", "f"]);
  });

  it("keeps the order of operations, including in nested transactions", () => {
    const fixture = new StateFixture();
    for (const key of KEYS) fixture.put(key, key);
    const put: RequestOp = {
      request: { kind: "requestPut", value: PutRequest.create({ key: text("g") }) },
    };
    const inner = TxnRequest.create({ success: [put, remove("b", "f")] });
    const nested: RequestOp = { request: { kind: "requestTxn", value: inner } };
    const answers = run(fixture, [remove("a", ""), nested]);
    expect(answers.map(({ response }) => response?.kind)).toEqual([
      "responseDeleteRange",
      "responseTxn",
    ]);
    const [, second] = answers;
    if (second?.response?.kind !== "responseTxn") throw new Error("no transaction");
    const kinds = second.response.value.responses.map(({ response }) => response?.kind);
    expect(kinds).toEqual(["responsePut", "responseDeleteRange"]);
    expect(names(fixture)).toEqual(["c", "cc", "d", "f", "g"]);
  });
});
