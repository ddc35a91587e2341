/**
 * Limits for API requests and responses. They bound the time and memory of one request.
 * docs/reference/limits.md lists them, and a test compares that table with this file.
 */
import { ApiError, badRequest } from "./api-status.ts";

const MIB = 1024 * 1024;

// ── Bodies ───────────────────────────────────────────────────────────────────────────────────────

/** Maximum size of a body, as in kube-apiserver. */
export const MAX_BODY_BYTES: number = 3 * MIB;
/** Maximum nesting depth of JSON, because objects are processed recursively. Go's limit is 10,000. */
export const MAX_DEPTH_LEVELS = 1_000;
/**
 * Maximum number of JSON values in a body: strings, numbers, booleans, nulls, lists and maps. This
 * leaves room for the largest object and its managed fields.
 */
export const MAX_BODY_VALUES = 250_000;
/**
 * Maximum combined length of all values' paths. Validation builds each value's path, so many values
 * under a long key would need much more memory than the body.
 */
export const MAX_PATHS_CHARACTERS: number = 32 * MIB;
/** Maximum number of words, punctuation marks, spaces and lines in YAML, which is slow to parse. */
export const MAX_YAML_TOKENS = 400_000;
/**
 * Maximum nesting depth of YAML. Kubernetes' own objects have about 20 levels, and the parser gets
 * slower with each level.
 */
export const MAX_YAML_DEPTH_LEVELS = 200;

// ── Objects ──────────────────────────────────────────────────────────────────────────────────────

/** Maximum number of JSON values in an object or a patch, without its managed fields. */
export const MAX_OBJECT_VALUES = 100_000;
export const MAX_MANAGED_VALUES: number = MAX_BODY_VALUES - MAX_OBJECT_VALUES;
/**
 * Maximum number of keys in one map, or of items in one list with per-item ownership. The owners of
 * all entries are computed in one step.
 */
export const MAX_MAP_ENTRIES = 20_000;
/** Maximum number of entries in `managedFields`. */
export const MAX_FIELD_MANAGERS = 5_000;
/**
 * Maximum total length of all strings and keys, after aliases are expanded and defaults are
 * applied. The store's limit is lower.
 */
export const MAX_OBJECT_CHARACTERS: number = 8 * MIB;
/**
 * Maximum length of a quantity. Exact arithmetic takes more than linear time in the number of
 * digits.
 */
export const MAX_QUANTITY_CHARACTERS = 1_000;
/**
 * Maximum number of actions in a role that is checked against its author's permissions. An action
 * is one combination of verb, group, resource and name. The role `admin` has fewer than 1,000.
 */
export const MAX_GRANTED_ACTIONS = 50_000;
/** Maximum number of errors or conflicts that a refusal lists. Validation stops at this number. */
export const MAX_LISTED_ERRORS = 1_000;

// ── Selectors ────────────────────────────────────────────────────────────────────────────────────

/**
 * Maximum number of terms in a label or field selector. An `in` with many values counts as one
 * term.
 */
export const MAX_SELECTOR_TERMS = 1_000;
/**
 * Maximum length of a selector, equal to the URL limit in HTTP/2. The object service has the same
 * limit.
 */
export const MAX_SELECTOR_CHARACTERS: number = 64 * 1024;

// ── Patches ──────────────────────────────────────────────────────────────────────────────────────

/** Maximum number of operations in a JSON patch, as in kube-apiserver. */
export const MAX_PATCH_OPERATIONS = 10_000;
/**
 * Maximum size of all values that `copy` operations copy, as in kube-apiserver. Without it,
 * repeated copies could double the document each time.
 */
export const MAX_COPIED_BYTES: number = 3 * MIB;
/**
 * Maximum number of values that a strategic merge patch may merge repeatedly. This happens if the
 * patch names a list entry more than once. Each repetition adds the size of that entry.
 */
export const MAX_REMERGED_VALUES = 50_000;

// ── Routes of Sagong ─────────────────────────────────────────────────────────────────────────────

/**
 * Maximum number of requests in a transaction, enough for any chart. The store has its own limit.
 */
export const MAX_TRANSACTION_REQUESTS = 1_000;
/**
 * Maximum size of a response that is sent in one piece: a transaction's result or a page of
 * history.
 */
export const MAX_ANSWER_BYTES: number = 16 * MIB;
/** Maximum size of one object service call. It leaves room for the largest body plus names. */
export const MAX_CALL_BYTES: number = 4 * MIB;
/** Maximum number of writes in one call of the object service. */
export const MAX_BATCH_WRITES = 256;
/**
 * Maximum total size of one call's concurrent writes, including the objects that they change. These
 * writes can run without yielding to the event loop, so the total is limited to the size of one
 * object.
 */
export const MAX_RUNNING_BATCH_BYTES: number = MIB;

// ── Errors ───────────────────────────────────────────────────────────────────────────────────────

/** Creates a 413 error. The message begins like kube-apiserver's. */
export function tooLargeError(why: string): ApiError {
  return new ApiError("RequestEntityTooLarge", `Request entity too large: ${why}`);
}

/** Creates a 413 error for an exceeded count, for example of `values`. */
export function tooManyError(subject: string, limit: number, unit: string): ApiError {
  return tooLargeError(`${subject} exceeds the limit of ${limit} ${unit}`);
}

/** Creates a 400 error for too deep nesting. The message contains the text of Go's decoder. */
export function tooDeepError(subject: string): ApiError {
  return badRequest(`${subject} exceeded max depth: limit is ${MAX_DEPTH_LEVELS} levels`);
}
