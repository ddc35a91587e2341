/**
 * The limits of requests to the API server and of its answers. They bound the time and memory of
 * one request. docs/limits.md lists them, and a test compares that table with this file.
 */
import { ApiError, badRequest } from "./api-status.js";

const MIB = 1024 * 1024;

// ── Bodies ───────────────────────────────────────────────────────────────────────────────────────

/** Maximum size of a body, as in kube-apiserver. */
export const MAX_BODY_BYTES: number = 3 * MIB;
/** Maximum nesting depth of JSON, because objects are processed recursively. Go's limit is 10,000. */
export const MAX_DEPTH_LEVELS = 1_000;

// ── JSON patches ─────────────────────────────────────────────────────────────────────────────────

/** The same limit as in kube-apiserver. */
export const MAX_PATCH_OPERATIONS = 10_000;
/**
 * Maximum size of all values that `copy` operations copy, as in kube-apiserver. Without it,
 * repeated copies could double the document each time.
 */
export const MAX_COPIED_BYTES: number = 3 * MIB;

// ── Routes of Sagong ─────────────────────────────────────────────────────────────────────────────

/** Larger than any chart. The store has its own limit for a transaction. */
export const MAX_TRANSACTION_REQUESTS = 1_000;
/** Maximum size of an answer that is not sent item by item: of a transaction, or a page of history. */
export const MAX_ANSWER_BYTES: number = 16 * MIB;

// ── Errors ───────────────────────────────────────────────────────────────────────────────────────

/** The error 413. The text begins as that of kube-apiserver. */
export function tooLarge(why: string): ApiError {
  return new ApiError("RequestEntityTooLarge", `Request entity too large: ${why}`);
}

/** The error 400. The text contains that of Go's decoder. */
export function tooDeep(subject: string): ApiError {
  return badRequest(`${subject} exceeded max depth: limit is ${MAX_DEPTH_LEVELS} levels`);
}
