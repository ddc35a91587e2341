/**
 * Removes the fields that an applier set last time and now omits, unless another manager owns them
 * too. A list item or map entry is removed with its contents, except for fields that other managers
 * added.
 */
import { addToGroup } from "@sagong/base";
import type { KubeObject } from "../resource.ts";
import { type Pause, runWithPauses } from "../steps.ts";
import { appliedFieldsInSteps, METADATA } from "./applied-fields.ts";
import {
  difference,
  type FieldSet,
  type MutableFieldSet,
  includesFieldItself,
  intersection,
  isEmptySet,
  ITSELF,
  LEAF,
  unionOfAll,
} from "./field-set.ts";
import { type FieldShape, type StructShape, WHOLE } from "./field-shape.ts";
import type { ManagedEntry } from "./managers.ts";
import {
  convertObjects,
  convertObject,
  type FindVersion,
  type ObjectApiVersion,
} from "./object-api-version.ts";
import { removeFields } from "./remove-fields.ts";

export interface PruneOptions {
  readonly version: ObjectApiVersion;
  readonly findVersion: FindVersion;
  /** The applier's previous entry. */
  readonly last: ManagedEntry;
  readonly pause: Pause;
  /** The entries of all managers, including the applier's new entry. */
  readonly entries: readonly ManagedEntry[];
}

/**
 * Removes the fields. Other API versions are checked only if a field has no other owner in the
 * applier's previous version.
 */
export async function pruneApplied(
  merged: KubeObject,
  { version, findVersion, last, entries, pause }: PruneOptions,
): Promise<KubeObject> {
  const lastVersion = findVersion(last.apiVersion);
  if (!lastVersion) return merged;
  const object = await convertObject(merged, { from: version, to: lastVersion });
  const { whole } = lastVersion;
  const applied = withEnclosingStructs(whole, last.fields);
  await pause();
  const pruned = removeFields(whole, object, applied);
  if (pruned === object) return merged;
  const all = await fieldsOf(lastVersion, object, pause);
  // Only applied fields are removed. Other fields stay, even if they have no owner.
  const goneFrom = async (left: KubeObject): Promise<FieldSet> => {
    const gone = difference(all, await fieldsOf(lastVersion, left, pause));
    await pause();
    return intersection(gone, applied);
  };
  const ownedBy = ownedFieldsByVersion(entries);
  const own = { from: lastVersion, to: lastVersion };
  const ownedThere = ownedBy.get(last.apiVersion) ?? LEAF;
  let left = await restoreOwnedFields({ object, left: pruned, owned: ownedThere }, own, pause);
  let gone = await goneFrom(left);
  for (const [apiVersion, owned] of ownedBy) {
    if (isEmptySet(gone)) return merged;
    const to = apiVersion === last.apiVersion ? undefined : findVersion(apiVersion);
    if (!to) continue;
    left = await restoreOwnedFields({ object, left, owned }, { from: lastVersion, to }, pause);
    gone = await goneFrom(left);
  }
  await pause();
  return isEmptySet(gone)
    ? merged
    : convertObject(removeFields(whole, object, gone), { from: lastVersion, to: version });
}

interface PruneResult {
  readonly object: KubeObject;
  /** The object after the removal. */
  readonly left: KubeObject;
  /** The owned fields, in the version to which both objects are converted. */
  readonly owned: FieldSet;
}

/** Returns `left`, after restoring the removed fields that a manager still owns. */
async function restoreOwnedFields(
  { object, left, owned }: PruneResult,
  { from, to }: { readonly from: ObjectApiVersion; readonly to: ObjectApiVersion },
  pause: Pause,
): Promise<KubeObject> {
  const [all, rest] = await convertObjects([object, left] as const, { from, to });
  const gone = difference(await fieldsOf(to, all, pause), await fieldsOf(to, rest, pause));
  await pause();
  const wanted = withEnclosingStructs(to.whole, owned);
  await pause();
  if (isEmptySet(intersection(gone, wanted))) return left;
  await pause();
  const unowned = difference(gone, wanted);
  await pause();
  return convertObject(removeFields(to.whole, all, unowned), { from: to, to: from });
}

/** The owned fields by API version. Uses a Map because clients choose the names of the versions. */
function ownedFieldsByVersion(entries: readonly ManagedEntry[]): ReadonlyMap<string, FieldSet> {
  const owned = new Map<string, FieldSet[]>();
  for (const { apiVersion, fields } of entries) {
    addToGroup(owned, apiVersion, fields);
  }
  return new Map([...owned].map(([apiVersion, sets]) => [apiVersion, unionOfAll(sets)]));
}

async function fieldsOf(
  { whole, ownable }: ObjectApiVersion,
  object: KubeObject,
  pause: Pause,
): Promise<FieldSet> {
  await pause();
  const applied = await runWithPauses(appliedFieldsInSteps(ownable, object), pause);
  await pause();
  const fields = withEnclosingStructs(whole, applied);
  await pause();
  return fields;
}

/**
 * Adds the enclosing structs to the set, because structs have no owner of their own. Does not add
 * `metadata`, which every object keeps.
 */
function withEnclosingStructs(whole: StructShape, set: FieldSet): FieldSet {
  return difference(structsOf(whole, set), METADATA);
}

function structsOf(given: FieldShape, set: FieldSet): FieldSet {
  if (set === LEAF) return set;
  const result: MutableFieldSet = {};
  for (const step of Object.keys(set)) {
    const below = set[step] ?? LEAF;
    const field = given.type === "struct" ? given.byName.get(step.slice(2)) : undefined;
    const items = given.type === "map" || given.type === "keyed" ? given.items : WHOLE;
    const all = structsOf(field?.shape ?? items, below);
    result[step] = field && !includesFieldItself(all) ? { [ITSELF]: LEAF, ...all } : all;
  }
  return result;
}
