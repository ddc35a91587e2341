/**
 * JSON patch (RFC 6902), with size limits. The run time is linear in the sizes of the patch and the
 * document.
 */
import { isRecord } from "@sagong/base";
import { ApiError, badRequest } from "../api-status.ts";
import { checkTreeSize } from "../codec/check-size.ts";
import { writeJson } from "../codec/json.ts";
import { copyTree, equalTrees } from "../codec/json-tree.ts";
import { MAX_COPIED_BYTES, MAX_PATCH_OPERATIONS } from "../limits.ts";
import { runWithoutPauses, type Steps } from "../steps.ts";
import { JsonDraft, type JsonPath } from "./json-draft.ts";

/** Applies the patch. Throws `ApiError` if the patch is malformed or does not fit the document. */
export function jsonPatch(document: unknown, patch: unknown): unknown {
  return runWithoutPauses(jsonPatchInSteps(document, patch));
}

/**
 * Like `jsonPatch()`, but yields for each operation. An operation in a long list is slow, because
 * it moves all later items.
 */
export function* jsonPatchInSteps(document: unknown, patch: unknown): Steps<unknown> {
  if (!Array.isArray(patch)) throw badRequest("a JSON patch is a list of operations");
  if (patch.length > MAX_PATCH_OPERATIONS) {
    throw new ApiError(
      "RequestEntityTooLarge",
      `The allowed maximum operations in a JSON patch is ${MAX_PATCH_OPERATIONS}, got ${patch.length}`,
    );
  }
  const draft = new JsonDraft(document);
  const budget: CopyBudget = { left: MAX_COPIED_BYTES };
  for (const operation of patch) {
    applyOperation(draft, operation, budget);
    yield;
  }
  // The result can be too deep, because each operation can nest one deep value in another.
  checkTreeSize(draft.value, "the patched object");
  return draft.value;
}

/** A `test` operation found another value. */
export class PatchTestError extends ApiError {}

interface CopyBudget {
  left: number;
}

function applyOperation(draft: JsonDraft, operation: unknown, budget: CopyBudget): void {
  if (!isRecord(operation)) throw badRequest("an operation of a JSON patch is an object");
  const { op, value } = operation;
  const path = parseJsonPointer(operation["path"]);
  switch (op) {
    case "add":
      return draft.add(path, value);
    case "remove":
      draft.remove(path);
      return;
    case "replace":
      return draft.replace(path, value);
    case "move":
      return draft.add(path, draft.remove(parseJsonPointer(operation["from"])));
    case "copy":
      return draft.add(
        path,
        copyWithinBudget(draft.read(parseJsonPointer(operation["from"])), budget),
      );
    case "test":
      if (equalTrees(draft.read(path), value)) return;
      throw new PatchTestError(
        "Invalid",
        `the server rejected our request due to an error in our request: testing value ${String(operation["path"])} failed`,
      );
    default:
      throw badRequest(`unknown operation "${String(op)}" in a JSON patch`);
  }
}

/** A deep copy, because the draft changes its own parts in place. */
function copyWithinBudget(value: unknown, budget: CopyBudget): unknown {
  checkTreeSize(value, "the copied value");
  budget.left -= writeJson(value)?.length ?? 0;
  if (budget.left >= 0) return copyTree(value);
  throw new ApiError(
    "RequestEntityTooLarge",
    `Unable to complete the copy, the accumulated size increase of copy is more than the limit ${MAX_COPIED_BYTES}`,
  );
}

function parseJsonPointer(text: unknown): JsonPath {
  if (typeof text !== "string" || (text !== "" && !text.startsWith("/"))) {
    throw badRequest(`"${String(text)}" is no JSON pointer`);
  }
  const steps = text.split("/").slice(1);
  if (!text.includes("~")) return steps;
  return steps.map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
}
