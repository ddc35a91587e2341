/** Estimates of the space that requests need, as in etcd. The quota and the alarm NOSPACE use them. */
import type { RequestOp, TxnRequest } from "../gen/rpc.ts";

/** Space that an operation needs in addition to its key and value. */
const PUT_OVERHEAD_BYTES = 256;
export const LEASE_COST_BYTES: number = 64;

export function putCostBytes(request: {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}): number {
  return PUT_OVERHEAD_BYTES + request.key.length + request.value.length;
}

/** Returns the higher cost of the two branches. Returns 0 if neither contains a put. */
export function txnCostBytes({ success, failure }: TxnRequest): number {
  return Math.max(opsCostBytes(success), opsCostBytes(failure));
}

function opsCostBytes(ops: readonly RequestOp[]): number {
  let bytes = 0;
  for (const { request } of ops) {
    if (request?.kind === "requestPut") bytes += putCostBytes(request.value);
    else if (request?.kind === "requestTxn") bytes += txnCostBytes(request.value);
  }
  return bytes;
}
