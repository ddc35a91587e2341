/** The selectors and the version of a list or watch. */
import { apiVersionOf, badRequest, type KubeObject, type Steps, type User } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";
import { MAX_SELECTOR_CHARACTERS, MAX_SELECTOR_TERMS } from "@sagong/api/limits";
import {
  fieldTerms,
  NAME_FIELD,
  NAMESPACE_FIELD,
  parseFieldSelectorWith,
  parseLabelRequirements,
  parseLabelSelector,
  requiredValueOf,
} from "@sagong/api/selectors";
import { CachedObject } from "../storage/cached-object.ts";
import type { Field } from "../storage/object-packer.ts";
import type { WatchedValue } from "../storage/watch-broadcaster.ts";

/** Whether an object is selected. A cached object is not decoded for this. */
export type SelectionPredicate = (object: CachedObject | KubeObject) => boolean;

export interface ListSelection {
  /** The user who asks. Default: the server itself, which may read all old versions. */
  readonly reader?: User | undefined;
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
}

/** Throws `ApiError` BadRequest if a selector is invalid. */
export function selectionPredicate(
  resource: KindDefinition,
  { namespace, labelSelector = "", fieldSelector = "" }: ListSelection,
): SelectionPredicate {
  checkSelector("labelSelector", labelSelector);
  checkSelector("fieldSelector", fieldSelector);
  const labels = parseLabelSelector(labelSelector);
  const fields = parseFieldSelectorWith(resource, fieldSelector, readField);
  return (object) =>
    (namespace === undefined || readField(object, NAMESPACE_FIELD) === namespace) &&
    labels(object instanceof CachedObject ? object.labels : object.metadata.labels) &&
    fields(object);
}

/** The one name or node that the selection requires, if any. */
export function findWatchedValue(
  resource: KindDefinition,
  { fieldSelector = "" }: ListSelection,
): WatchedValue | undefined {
  const nodeFields = resource.selectableFields.filter(({ name }) => name === "spec.nodeName");
  for (const field of [NAME_FIELD, ...nodeFields]) {
    const value = requiredValueOf(fieldSelector, field.name);
    if (value !== undefined) return { field, value };
  }
  return undefined;
}

function readField(object: CachedObject | KubeObject, field: Field): string {
  return object instanceof CachedObject ? object.readField(field) : field.read(object);
}

/** Each term is compared with each object, and with each event of a watch. */
function checkSelector(name: string, text: string): void {
  if (text.length > MAX_SELECTOR_CHARACTERS)
    throw badRequest(`${name} exceeds the limit of ${MAX_SELECTOR_CHARACTERS} characters`);
  if (text.length <= MAX_SELECTOR_TERMS) return;
  const terms = name === "labelSelector" ? parseLabelRequirements(text) : fieldTerms(text);
  if (terms.length > MAX_SELECTOR_TERMS)
    throw badRequest(`${name} exceeds the limit of ${MAX_SELECTOR_TERMS} terms`);
}

/** Number of objects that are compared between two pauses. */
const OBJECTS_PER_STEP = 100;

/** Returns the first `limit` matching items, and the number of items that were examined. */
export function* selectItems<T extends { readonly object: KubeObject }>(
  all: readonly T[],
  matches: SelectionPredicate,
  limit: number = Infinity,
): Steps<{ readonly items: T[]; readonly taken: number }> {
  const items: T[] = [];
  let taken = 0;
  while (taken < all.length && items.length < limit) {
    const item = all[taken++];
    if (item && matches(item instanceof CachedObject ? item : item.object)) items.push(item);
    if (taken % OBJECTS_PER_STEP === 0) yield;
  }
  return { items, taken };
}

/** A cache key for the selection. Equal selections have the same key. */
export function selectionCacheKey(
  resource: KindDefinition,
  { namespace, labelSelector = "", fieldSelector = "" }: ListSelection,
): string {
  const kind = `${apiVersionOf(resource)}/${resource.resource}`;
  return JSON.stringify([kind, namespace, labelSelector, fieldSelector]);
}

/** The requested version. 0 means the latest or any version. Throws `ApiError` BadRequest. */
export function parseResourceVersion(text: string | undefined): number {
  if (text === undefined || text === "" || text === "0") return 0;
  const version = Number(text);
  if (!Number.isSafeInteger(version) || version < 0) {
    throw badRequest(`resourceVersion: Invalid value: "${text}": expected a whole number`);
  }
  return version;
}
