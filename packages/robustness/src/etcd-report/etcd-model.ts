/** The requests and watches that the model in `tests/robustness` of etcd 3.6 can express. */
import { decodeUtf8 } from "@sagong/base";
import type { TxnCompare, TxnStep } from "../history/history.ts";
import type { TrafficFilter } from "../traffic/traffic-run.ts";

export const ALL_KEYS = "\0";

export const ETCD_MODEL: TrafficFilter = {
  allowsRequest: (request, newestRevision) => {
    // The model accepts a compaction of a future revision, which every store refuses.
    if (request.kind === "compact") return request.revision <= newestRevision;
    if (request.kind !== "txn") return isModelledStep(request);
    const { compares, success, failure } = request;
    // etcd answers a transaction without operations like a serializable read. Its model does not.
    if (success.length + failure.length === 0) return false;
    return compares.every(isModelledCompare) && [...success, ...failure].every(isModelledInTxn);
  },
  allowsWatch: ({ key, rangeEnd, filters, fragment }) =>
    filters.length === 0 &&
    !fragment &&
    (rangeEnd.length === 0 || isPrefix(decodeUtf8(key), decodeUtf8(rangeEnd))),
};

function isModelledStep(step: TxnStep): boolean {
  switch (step.kind) {
    case "range":
      return step.rangeEnd !== ALL_KEYS && !step.keysOnly && !step.countOnly;
    case "put":
      // The model's leases never expire.
      return step.lease === undefined && !step.ignoreLease;
    case "delete":
      return step.rangeEnd === undefined;
    case "txn":
      return false;
  }
}

function isModelledInTxn(step: TxnStep): boolean {
  return isModelledStep(step) && (step.kind !== "range" || (!step.revision && !step.serializable));
}

function isModelledCompare({ rangeEnd, target, result }: TxnCompare): boolean {
  return rangeEnd === undefined && result === "=" && (target === "mod" || target === "version");
}

function isPrefix(key: string, rangeEnd: string): boolean {
  if (key === ALL_KEYS) return rangeEnd === ALL_KEYS;
  return rangeEnd === key.slice(0, -1) + String.fromCharCode(key.charCodeAt(key.length - 1) + 1);
}
