/** Applies the plan of an undo as one transaction. */
import { type ApiError, ifFound, isApiError, keyOf } from "@sagong/api";
import { MAX_TRANSACTION_REQUESTS } from "@sagong/api/limits";
import { formatCount } from "@sagong/base";
import type { RestRequest } from "../../rest/rest-connection.ts";
import { queryText, resourcePath } from "../../rest/rest-path.ts";
import type { ApiCalls } from "../api-calls.ts";
import { ObjectError } from "../object-error.ts";
import { refusedRequestIndex, sendTransaction } from "../send-transaction.ts";
import { MAX_WRITE_ATTEMPTS, rebaseOnStatus } from "./rebase-on-status.ts";
import type { UndoSincePlan, UndoStep } from "./undo-since-types.ts";
import { UNDO_MANAGER } from "./write-restored.ts";

const SMALLER = "undo the later changes first, or one namespace at a time";

/**
 * Resolves with the revision of the undo, or with 0 if nothing was written. Rejects with
 * `ObjectError` if the plan has conflicts, if it is too large, if the server refuses a step, or if
 * an object has changed since the plan. Nothing is changed then.
 */
export async function undoSince(
  calls: ApiCalls,
  { steps: planned, conflicts, isRefused }: UndoSincePlan,
  { dryRun = false }: { readonly dryRun?: boolean | undefined } = {},
): Promise<number> {
  if (isRefused) {
    throw new ObjectError(
      `nothing was changed: the undo has ${formatCount(conflicts.length, "conflict")} with later changes: overwrite them with --force, or leave objects out with --except`,
    );
  }
  if (planned.length === 0) return 0;
  if (planned.length > MAX_TRANSACTION_REQUESTS) {
    throw new ObjectError(
      `nothing was changed: ${planned.length} objects are too many for one change, expected at most ${MAX_TRANSACTION_REQUESTS}: ${SMALLER}`,
    );
  }
  for (let [steps, attempt] = [planned, 1]; ; attempt++) {
    try {
      return (await sendTransaction(calls, steps.map(requestOf), dryRun)).revision;
    } catch (error) {
      if (!isApiError(error)) throw error;
      if (error.reason !== "Conflict" || attempt === MAX_WRITE_ATTEMPTS)
        throw explainRefusal(error, steps);
      steps = await Promise.all(planned.map((step) => rebaseStep(calls, step)));
    }
  }
}

function requestOf({ action, resource, object }: UndoStep): RestRequest {
  const { namespace, uid, resourceVersion } = object.metadata;
  const query = queryText({ fieldManager: UNDO_MANAGER });
  if (action === "create")
    return { method: "POST", path: resourcePath(resource, { namespace }) + query, body: object };
  const path = resourcePath(resource, keyOf(object));
  if (action === "revert") return { method: "PUT", path: path + query, body: object };
  const body = { preconditions: { uid, resourceVersion }, propagationPolicy: "Background" };
  return { method: "DELETE", path, body };
}

async function rebaseStep(calls: ApiCalls, step: UndoStep): Promise<UndoStep> {
  const { resource, current: planned, about } = step;
  if (!planned) return step;
  const latest = await ifFound(calls.get(resource, keyOf(planned)));
  const object = latest && rebaseOnStatus(step.object, { planned, latest });
  if (object) return { ...step, object };
  throw new ObjectError(`nothing was changed: ${about} has changed since the plan: try again`);
}

function explainRefusal(error: ApiError, steps: readonly UndoStep[]): unknown {
  if (error.reason === "RequestEntityTooLarge") {
    return new ObjectError(
      `nothing was changed: the undo is too large for one change (${error.message}): ${SMALLER}`,
    );
  }
  const step = steps[refusedRequestIndex(error) ?? -1];
  // After another error, such as a timeout, the undo may have been stored.
  if (!step) return error;
  return new ObjectError(
    `nothing was changed: the server refuses to ${step.action} ${step.about}: ${error.message}; to undo the rest, add --except ${step.about}`,
  );
}
