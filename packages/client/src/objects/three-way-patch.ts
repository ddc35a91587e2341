/**
 * Computes the patch for `apply`. It sets everything that the manifest contains, and removes what
 * the last applied manifest contained and the current one does not. All other fields of the live
 * object (defaults, status, changes by other clients) remain.
 *
 *   last applied ──┐ fields that the manifest no longer has are removed
 *   manifest ──────┤ fields that differ from the live object are set
 *   live object ───┘
 *
 * With a schema type, the result is a strategic merge patch, which merges lists by the keys in the
 * schema (SMP documentation, kubernetes/community sig-api-machinery/strategic-merge-patch.md). Without
 * one it is a JSON merge patch, which replaces lists as a whole. Pure.
 */
import { ADDED_GROUPS, type Resource } from "@sagong/api";
import { equalTrees, type Tree } from "@sagong/api/codec";
import { type PatchField, patchFieldOf } from "@sagong/api/patch";
import type { Schema, TypeRef } from "@sagong/api/schema";
import { isRecord } from "@sagong/base";

export interface ThreeWayVersions {
  /** The last applied manifest; undefined if there is none. */
  readonly original: unknown;
  /** The current manifest, with the annotation that records it. */
  readonly modified: unknown;
  /** The live object. */
  readonly current: unknown;
}

/** Undefined if nothing has to be changed. Omit `strategic` for kinds without a schema. */
export function threeWayPatch(
  versions: ThreeWayVersions,
  strategic?: { readonly schema: Schema; readonly typeName: string },
): Tree | undefined {
  const differ = new Differ(strategic?.schema);
  const patch = differ.diffTree(strategic?.typeName, versions);
  return Object.keys(patch).length === 0 ? undefined : patch;
}

/** The type for strategic merge patches. Undefined if the kind is a custom resource in Kubernetes. */
export function strategicTypeOf(schema: Schema, resource: Resource): string | undefined {
  return ADDED_GROUPS.has(resource.group) ? undefined : schema.typeNameOf(resource);
}

type Item = Readonly<Record<string, unknown>>;

class Differ {
  readonly #schema: Schema | undefined;

  constructor(schema: Schema | undefined) {
    this.#schema = schema;
  }

  /** The patch of one map; empty if nothing changes. */
  diffTree(type: TypeRef | undefined, { original, modified, current }: ThreeWayVersions): Tree {
    const before = isRecord(original) ? original : {};
    const after = isRecord(modified) ? modified : {};
    const live = isRecord(current) ? current : {};
    const patch: Record<string, unknown> = {};
    for (const [key, value] of Object.entries(after)) {
      if (value === undefined) continue;
      const versions = { original: before[key], modified: value, current: live[key] };
      this.#diffField(patch, key, { field: patchFieldOf(this.#schema, type, key), ...versions });
    }
    for (const key of Object.keys(before)) {
      if (after[key] === undefined && live[key] !== undefined) patch[key] = null;
    }
    return patch;
  }

  #diffField(
    patch: Record<string, unknown>,
    key: string,
    { field, ...versions }: ThreeWayVersions & { readonly field: PatchField },
  ): void {
    const { modified, current } = versions;
    if (modified === null) {
      // A custom resource can store null, so only a new null removes its field.
      const isNew = this.#schema !== undefined || versions.original !== null;
      if (current !== undefined && isNew) patch[key] = null;
    } else if (current === undefined || current === null) {
      patch[key] = modified;
    } else if (isRecord(modified) && isRecord(current)) {
      const inner = this.#diffMap(field, { ...versions, modified, current });
      if (inner) patch[key] = inner;
    } else if (Array.isArray(modified) && Array.isArray(current) && field.strategy === "merge") {
      this.#diffList(patch, key, { ...versions, field, modified, current });
    } else if (!equalTrees(modified, current)) patch[key] = modified;
  }

  #diffMap(
    { type, strategy, retainsKeys }: PatchField,
    versions: { readonly original: unknown; readonly modified: Tree; readonly current: Tree },
  ): Tree | undefined {
    const { modified, current } = versions;
    if (strategy === "replace") return equalTrees(modified, current) ? undefined : modified;
    const inner = this.diffTree(type, versions);
    const isPresent = (tree: Tree, key: string): boolean => (tree[key] ?? null) !== null;
    // Also removes members that other clients have added, because only one member of a union may be set.
    const hasOthers = Object.keys(current).some(
      (key) => isPresent(current, key) && modified[key] === undefined,
    );
    const retained = Object.keys(modified).filter((key) => isPresent(modified, key));
    // An empty map chooses no member, so it removes only what the last manifest had.
    if (retainsKeys && retained.length > 0 && (hasOthers || Object.keys(inner).length > 0))
      return { $retainKeys: retained.toSorted(), ...inner };
    return Object.keys(inner).length === 0 ? undefined : inner;
  }

  #diffList(patch: Record<string, unknown>, key: string, list: ListVersions): void {
    const { field, modified, current } = list;
    const { mergeKey } = field;
    const original: readonly unknown[] = Array.isArray(list.original) ? list.original : [];
    if (mergeKey === undefined) {
      this.#patchScalarList(patch, key, { original, modified, current });
      return;
    }
    if (!areKeyed(modified, mergeKey)) {
      // Sent unchanged, so that the server reports the item without a key.
      if (!equalTrees(modified, current)) patch[key] = modified;
      return;
    }
    if (hasDuplicateKeys(modified, mergeKey) || hasDuplicateKeys(current, mergeKey)) {
      // Items with the same key (ports 53/TCP and 53/UDP) cannot be merged, so the list is replaced.
      const same =
        modified.length === current.length &&
        modified.every((item, at) => this.#isSubsetOfLive(field, item, current[at]));
      if (!same) patch[key] = [{ $patch: "replace" }, ...modified];
      return;
    }
    this.#patchKeyedList(patch, key, { field, mergeKey, original, modified, current });
  }

  #patchKeyedList(patch: Record<string, unknown>, key: string, list: KeyedLists): void {
    const { field, mergeKey, modified, current } = list;
    const find = (items: readonly unknown[], value: unknown): Item | undefined =>
      items.filter(isRecord).find((item) => item[mergeKey] === value);
    const changes: Tree[] = [];
    for (const item of modified) {
      const value = item[mergeKey];
      const live = find(current, value);
      if (!live) {
        changes.push(item);
        continue;
      }
      const original = find(list.original, value);
      const inner = this.#diffMap(itemOf(field), { original, modified: item, current: live });
      if (inner) changes.push({ ...inner, [mergeKey]: value });
    }
    for (const item of list.original.filter(isRecord)) {
      const value = item[mergeKey];
      if (!find(modified, value) && find(current, value)) {
        changes.push({ $patch: "delete", [mergeKey]: value });
      }
    }
    const wanted = modified.map((item) => item[mergeKey]);
    const present = current.filter(isRecord).map((item) => item[mergeKey]);
    if (changes.length > 0) patch[key] = changes;
    if (wanted.length > 0 && (changes.length > 0 || !isOrdered(wanted, present))) {
      patch[`$setElementOrder/${key}`] = wanted.map((value) => ({ [mergeKey]: value }));
    }
  }

  #patchScalarList(
    patch: Record<string, unknown>,
    key: string,
    lists: {
      readonly original: readonly unknown[];
      readonly modified: readonly unknown[];
      readonly current: readonly unknown[];
    },
  ): void {
    const { original, modified, current } = lists;
    const added = modified.filter((item) => !current.includes(item));
    const isRemoved = (item: unknown): boolean =>
      !modified.includes(item) && current.includes(item);
    const removed = [...new Set(original.filter(isRemoved))];
    if (added.length > 0) patch[key] = added;
    if (removed.length > 0) patch[`$deleteFromPrimitiveList/${key}`] = removed;
    const isChanged = added.length > 0 || removed.length > 0;
    if (modified.length > 0 && (isChanged || !isOrdered(modified, current))) {
      patch[`$setElementOrder/${key}`] = modified;
    }
  }

  /** Whether the live item already contains everything that the manifest specifies. */
  #isSubsetOfLive({ type }: PatchField, modified: unknown, current: unknown): boolean {
    const versions = { original: undefined, modified, current };
    return Object.keys(this.diffTree(type, versions)).length === 0;
  }
}

interface ListVersions {
  readonly field: PatchField;
  readonly original: unknown;
  readonly modified: readonly unknown[];
  readonly current: readonly unknown[];
}

interface KeyedLists {
  readonly field: PatchField;
  readonly mergeKey: string;
  readonly original: readonly unknown[];
  readonly modified: readonly Item[];
  readonly current: readonly unknown[];
}

/** Describes the items of a merged list. The items are merged, too. */
function itemOf(field: PatchField): PatchField {
  return { ...field, strategy: undefined };
}

function areKeyed(items: readonly unknown[], mergeKey: string): items is readonly Item[] {
  return items.every((item) => isRecord(item) && item[mergeKey] !== undefined);
}

function hasDuplicateKeys(items: readonly unknown[], mergeKey: string): boolean {
  const keys = items.filter(isRecord).map((item) => item[mergeKey]);
  return new Set(keys).size < keys.length;
}

/** Whether the items of `wanted` that already exist are in the right order. */
function isOrdered(wanted: readonly unknown[], present: readonly unknown[]): boolean {
  const common = wanted.filter((value) => present.includes(value));
  const found = present.filter((value) => wanted.includes(value));
  return common.every((value, at) => value === found[at]);
}
