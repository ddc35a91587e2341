/**
 * Kubernetes' strategic merge patch: a merge patch that merges lists as the schema says, by key or
 * as sets. Directives express what values cannot:
 *
 *   $patch: replace | delete          replaces or deletes a map, or an item of a merged list
 *   $retainKeys: [field]              keeps these fields of the map and removes all others
 *   $setElementOrder/FIELD: [item]    sets the order of the merged list
 *   $deleteFromPrimitiveList/FIELD    removes values from a list of scalars
 *
 * The document itself is never changed. The result shares its unchanged parts.
 */
import { isRecord } from "@sagong/base";
import { badRequest, plainError } from "../api-status.ts";
import { checkTreeSize } from "../codec/check-size.ts";
import { writeJson } from "../codec/json.ts";
import type { Tree } from "../codec/json-tree.ts";
import { MAX_REMERGED_VALUES, tooManyError } from "../limits.ts";
import type { Schema, TypeRef } from "../schema/schema.ts";
import { runWithoutPauses, StepCounter, type Steps } from "../steps.ts";
import { sortMergedList } from "./element-order.ts";
import {
  keyOfItem,
  liveOrder,
  mergeListsByKey,
  mergeScalars,
  assertPatchOrder,
} from "./merge-lists.ts";
import { type PatchField, patchFieldOf } from "./patch-field.ts";

const ORDER = "$setElementOrder/";
const DELETE_SCALARS = "$deleteFromPrimitiveList/";
const RETAIN = "$retainKeys";

/**
 * Applies the patch. Throws `ApiError` for an unknown or misplaced directive, or a missing merge key.
 */
export function strategicMergePatch(
  schema: Schema,
  typeName: string,
  input: { readonly document: unknown; readonly patch: unknown },
): unknown {
  return runWithoutPauses(strategicMergePatchInSteps(schema, typeName, input));
}

/** Like `strategicMergePatch()`. */
export function* strategicMergePatchInSteps(
  schema: Schema,
  typeName: string,
  { document, patch }: { readonly document: unknown; readonly patch: unknown },
): Steps<unknown> {
  if (!isRecord(patch)) return patch;
  return yield* new Merger(schema).merge(typeName, isRecord(document) ? document : {}, patch);
}

class Merger {
  readonly #schema: Schema;
  readonly #counter = new StepCounter();
  #remerged = 0;

  constructor(schema: Schema) {
    this.#schema = schema;
  }

  *merge(type: TypeRef | undefined, document: Tree, patch: Tree): Steps<Tree> {
    if (patch["$patch"] !== undefined) return applyPatchDirective(patch);
    const result = copyRetainedKeys(document, patch);
    const fieldOf = (key: string): PatchField => patchFieldOf(this.#schema, type, key);
    const set = (key: string, value: unknown): void => {
      if (value === undefined) delete result[key];
      else result[key] = value;
    };
    const keys = Object.keys(patch);
    for (const key of keys) {
      if (isDirective(key) || Object.hasOwn(patch, `${ORDER}${key}`)) continue;
      set(key, yield* this.#mergeField(fieldOf(key), result[key], patch[key]));
    }
    for (const directive of keys) {
      if (!directive.startsWith(ORDER)) continue;
      const key = directive.slice(ORDER.length);
      const lists = { live: result[key], patch: patch[key], order: patch[directive] };
      set(key, yield* this.#mergeWithOrder(fieldOf(key), key, lists));
    }
    for (const directive of keys) {
      if (!directive.startsWith(DELETE_SCALARS)) continue;
      const key = directive.slice(DELETE_SCALARS.length);
      const [list, gone] = [result[key], new Set(requireList(directive, patch[directive]))];
      if (Array.isArray(list)) result[key] = list.filter((item) => !gone.has(item));
    }
    return result;
  }

  /** Counts an entry that is merged again. Without a limit, the time would be quadratic. */
  #countRepetition(entry: unknown): void {
    this.#remerged += checkTreeSize(entry, "the patched object");
    if (this.#remerged > MAX_REMERGED_VALUES)
      throw tooManyError(
        "the patch",
        MAX_REMERGED_VALUES,
        "values in list entries that it names again",
      );
  }

  /**
   * Merges `value` into the field and returns the result. Returns undefined if the field is
   * removed.
   */
  *#mergeField(field: PatchField, live: unknown, value: unknown): Steps<unknown> {
    if (value === null) return undefined;
    if (isRecord(live) && isRecord(value)) {
      return field.strategy === "replace" ? value : yield* this.merge(field.type, live, value);
    }
    if (Array.isArray(live) && Array.isArray(value)) {
      return field.strategy === "merge" ? yield* this.#mergeList(field, live, value) : value;
    }
    return withoutNullsAndDirectives(value);
  }

  *#mergeList(
    { type, mergeKey }: PatchField,
    live: readonly unknown[],
    patch: readonly unknown[],
  ): Steps<readonly unknown[]> {
    if (![...live, ...patch].some(isRecord)) return mergeScalars(live, patch);
    return yield* mergeListsByKey(live, patch, {
      counter: this.#counter,
      mergeKey,
      merge: (item, change) => this.merge(type, item, change),
      added: withoutNullsAndDirectives,
      onRepeated: (entry) => this.#countRepetition(entry),
    });
  }

  *#mergeWithOrder(
    field: PatchField,
    key: string,
    lists: { readonly live: unknown; readonly patch: unknown; readonly order: unknown },
  ): Steps<unknown> {
    const order = requireList(`${ORDER}${key}`, lists.order);
    if (lists.patch === null) return undefined;
    const live = lists.live === undefined ? undefined : requireList(key, lists.live);
    const patch = lists.patch === undefined ? undefined : requireList(key, lists.patch);
    assertPatchOrder(patch ?? [], order, field.mergeKey);
    const merged = patch === undefined ? live : yield* this.#mergeField(field, live, patch);
    if (!Array.isArray(merged)) return merged;
    if (this.#counter.add(merged.length)) yield;
    const keyOf = (item: unknown): unknown => keyOfItem(item, field.mergeKey);
    return sortMergedList(merged, keyOf, {
      wanted: order.map(keyOf),
      live: liveOrder(live ?? [], patch ?? [], field.mergeKey),
    });
  }
}

function isDirective(key: string): boolean {
  return key === RETAIN || key.startsWith(ORDER) || key.startsWith(DELETE_SCALARS);
}

function applyPatchDirective({ $patch: directive, ...rest }: Tree): Tree {
  if (directive === "replace") return rest;
  if (directive === "delete") return {};
  throw plainError(`unknown patch type: ${writeJson(directive)} in map: ${writeJson(rest)}`);
}

/** Copies the document. If the patch has `$retainKeys`, only the listed fields are copied. */
function copyRetainedKeys(document: Tree, patch: Tree): Record<string, unknown> {
  const keys = patch[RETAIN];
  if (keys === undefined) return { ...document };
  const names = new Set<unknown>(Array.isArray(keys) ? keys : []);
  const isRetained = (key: string): boolean => names.has(key);
  const others = Object.keys(patch).filter((key) => !isDirective(key) && patch[key] !== null);
  if (!Array.isArray(keys) || !others.every(isRetained)) {
    throw badRequest(
      `invalid patch format of retainKeys: ${writeJson(keys)}, expected a list with ${writeJson(others)}`,
    );
  }
  return Object.fromEntries(Object.entries(document).filter(([key]) => isRetained(key)));
}

/** Strips nulls and directives from the value of a newly added field. */
function withoutNullsAndDirectives(value: unknown): unknown {
  if (Array.isArray(value))
    return value.map(withoutNullsAndDirectives).filter((item) => item !== undefined);
  if (!isRecord(value)) return value;
  if (value["$patch"] !== undefined) return undefined;
  const fields = Object.entries(value)
    .filter(([key, one]) => one !== null && !isDirective(key))
    .map(([key, one]) => [key, withoutNullsAndDirectives(one)] as const);
  return Object.fromEntries(fields.filter(([, one]) => one !== undefined));
}

function requireList(field: string, value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw plainError(`${field} is ${writeJson(value)}, expected a list`);
}
