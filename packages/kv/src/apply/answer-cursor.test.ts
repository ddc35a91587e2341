import { decodeUtf8 } from "@sagong/base";
import { describe, expect, it, vi } from "vitest";
import type { KeyValue } from "../gen/kv.ts";
import {
  DeleteRangeRequest,
  PutRequest,
  type RequestOp,
  type ResponseOp,
  TxnRequest,
  type TxnResponse,
} from "../gen/rpc.ts";
import { rangeRequest, StateFixture, text } from "../testing/state-fixture.ts";
import { runAll } from "../mvcc/steps.ts";

const COUNT = 600;
const ALL = { key: text("k"), rangeEnd: text("l") };
const GET_ALL: RequestOp = { request: { kind: "requestRange", value: rangeRequest("k", ALL) } };
const DELETE_ALL: RequestOp = {
  request: {
    kind: "requestDeleteRange",
    value: DeleteRangeRequest.create({ ...ALL, prevKv: true }),
  },
};

describe("AnswerCursor", () => {
  it("returns each read's result as of its transaction, despite later writes and a compaction", () => {
    const fixture = createFilledFixture();
    const reads = vi.spyOn(fixture.store.log, "bytesAt");
    const nested: RequestOp = {
      request: { kind: "requestTxn", value: TxnRequest.create({ success: [GET_ALL] }) },
    };
    const success = [GET_ALL, put("j"), GET_ALL, DELETE_ALL, GET_ALL, put("k1"), nested];
    const response = runAll(fixture.applier.keys.txn(TxnRequest.create({ success })));
    fixture.store.endTransaction();
    expect(reads).not.toHaveBeenCalled();
    fixture.compact(fixture.store.revision);
    const answer = fixture.complete(response, () => {
      fixture.store.put("k1", { value: text("later"), lease: 0n });
      fixture.store.endTransaction();
      fixture.store.compactStep(10_000);
    }) as TxnResponse;
    const old = Array.from({ length: COUNT }, () => "old");
    expect(answer.responses.map(valuesIn)).toEqual([old, [], old, old, [], [], ["new"]]);
    expect(fixture.store.isCleanUpHeld).toBe(false);
  });

  it("is not needed for a transaction that reads a few single keys", () => {
    const get: RequestOp = { request: { kind: "requestRange", value: rangeRequest("k1") } };
    const { responses } = runAll(
      createFilledFixture().applier.keys.txn(TxnRequest.create({ success: [put("j"), get] })),
    );
    expect(responses.map(valuesIn)).toEqual([[], ["old"]]);
  });
});

function createFilledFixture(): StateFixture {
  const fixture = new StateFixture();
  for (let i = 0; i < COUNT; i++) fixture.put(`k${i}`, "old");
  return fixture;
}

function put(key: string): RequestOp {
  const value = PutRequest.create({ key: text(key), value: text("new") });
  return { request: { kind: "requestPut", value } };
}

function valuesIn({ response }: ResponseOp): readonly string[] {
  const valueOf = ({ value }: KeyValue): string => decodeUtf8(value);
  if (response?.kind === "responseRange") return response.value.kvs.map(valueOf);
  if (response?.kind === "responseDeleteRange") return response.value.prevKvs.map(valueOf);
  return response?.kind === "responseTxn" ? response.value.responses.flatMap(valuesIn) : [];
}
