import { describe, expect, it } from "vitest";
import { PutRequest, TxnRequest } from "../gen/rpc.ts";
import { putCostBytes, txnCostBytes } from "./space-cost.ts";

describe("txnCostBytes()", () => {
  it("returns the cost of the more expensive branch, including nested branches, or 0 without a put", () => {
    const put = PutRequest.create({ key: new Uint8Array(4), value: new Uint8Array(100) });
    const op = { request: { kind: "requestPut", value: put } } as const;
    const inner = TxnRequest.create({ failure: [op] });
    const txn = TxnRequest.create({
      success: [op],
      failure: [op, { request: { kind: "requestTxn", value: inner } }],
    });
    expect(putCostBytes(put)).toBe(360);
    expect(txnCostBytes(txn)).toBe(720);
    expect(txnCostBytes(TxnRequest.create())).toBe(0);
  });
});
