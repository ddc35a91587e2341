/**
 * Finds the possible effects of requests, including both branches of a transaction and nested
 * transactions.
 */
import type {
  DeleteOp,
  KvRequest,
  KvResponse,
  Operation,
  PlainStep,
  PutOp,
} from "../history/history.ts";
import { isInRange } from "./model/key-range.ts";

/**
 * Returns a request's ranges, puts and deletions. If a response is given, returns only the steps
 * that were executed.
 */
export function stepsOf(request: KvRequest, response?: KvResponse): readonly PlainStep[] {
  if (request.kind === "compact") return [];
  if (request.kind !== "txn") return [request];
  const { success, failure } = request;
  if (response?.kind !== "txn") return [...success, ...failure].flatMap((step) => stepsOf(step));
  const taken = response.succeeded ? success : failure;
  return taken.flatMap((step, i) => stepsOf(step, response.answers[i]));
}

/** Whether this request, if it was executed, may have deleted `key`. */
export function mayDelete({ request }: Operation, key: string): boolean {
  return hasDeletion(request, (deletion) => isInRange(deletion, key));
}

export function isDeleting({ request }: Operation): boolean {
  return hasDeletion(request, () => true);
}

export function putsOf(request: KvRequest, response?: KvResponse): readonly PutOp[] {
  return stepsOf(request, response).filter((step) => step.kind === "put");
}

export function putKeysOf(request: KvRequest): readonly string[] {
  return putsOf(request).map(({ key }) => key);
}

export function putValuesOf(request: KvRequest): readonly string[] {
  return putsOf(request).map(({ value }) => value);
}

/**
 * Avoids building a list of steps, because this function runs for every combination of a deletion
 * and an open request.
 */
function hasDeletion(request: KvRequest, fits: (deletion: DeleteOp) => boolean): boolean {
  if (request.kind !== "txn") return request.kind === "delete" && fits(request);
  const has = (step: KvRequest): boolean => hasDeletion(step, fits);
  return request.success.some(has) || request.failure.some(has);
}
