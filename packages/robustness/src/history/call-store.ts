/** Sends a history's request to one member over a channel, and converts the answer. */
import { KvService } from "@sagong/kv/testing";
import { type CallOptions, type Channel, type RpcError, StatusCode } from "@sagong/rpc";
import type { KvRequest, KvResponse, Outcome } from "./history.ts";
import {
  compactAnswer,
  deleteAnswer,
  putAnswer,
  rangeAnswer,
  toCompaction,
  toDelete,
  toPut,
  toRange,
  toTxn,
  txnAnswer,
} from "./convert-operations.ts";

const { range, put, deleteRange, txn, compact } = KvService.methods;

/** Sends the request once: a retry would be another operation. Rejects with `RpcError`. */
export async function callStore(
  channel: Channel,
  request: KvRequest,
  options?: CallOptions,
): Promise<KvResponse> {
  switch (request.kind) {
    case "range":
      return rangeAnswer(await channel.unary(range, toRange(request), options));
    case "put":
      return putAnswer(await channel.unary(put, toPut(request), options));
    case "delete":
      return deleteAnswer(await channel.unary(deleteRange, toDelete(request), options));
    case "txn":
      return txnAnswer(await channel.unary(txn, toTxn(request), options));
    case "compact":
      return compactAnswer(await channel.unary(compact, toCompaction(request), options));
  }
}

/** Codes with which a store reports that the request had no effect, and never will. */
const REFUSALS: ReadonlySet<StatusCode> = new Set([
  StatusCode.invalidArgument,
  StatusCode.notFound,
  StatusCode.permissionDenied,
  StatusCode.resourceExhausted,
  StatusCode.failedPrecondition,
  StatusCode.outOfRange,
  StatusCode.unimplemented,
  StatusCode.unauthenticated,
]);

/** The prefix of the store's own errors. Other errors with the same codes come from the transport. */
const STORE_TEXT = "etcdserver: ";

/**
 * Classifies a failed operation. It counts as refused only if nobody received the request, or if
 * the store itself reports an error that rules out an effect. Otherwise the outcome is unknown: a
 * request may still be committed after Unavailable, a timeout, a broken connection or an unreadable
 * response.
 */
export function outcomeOf(error: RpcError): Outcome {
  const text = error.message;
  const isRefused = (REFUSALS.has(error.code) && text.startsWith(STORE_TEXT)) || wasNotSent(error);
  return { kind: isRefused ? "refused" : "unknown", error: text };
}

/** Whether there was no listener at the address. */
function wasNotSent({ code, message }: RpcError): boolean {
  return code === StatusCode.unavailable && message.includes("ECONNREFUSED");
}
