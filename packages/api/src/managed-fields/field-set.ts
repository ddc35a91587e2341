/**
 * A set of an object's fields, in the format of `metadata.managedFields` (FieldsV1):
 *
 *   { "f:spec": { "f:replicas": {}, "f:selector": { ".": {}, "f:app": {} } } }
 *
 * A field with no children is in the set. A field with children is in the set only if it also has a
 * "." entry. `path-element.ts` defines the format of the steps. Each step has only one form, so
 * equal fields have equal texts.
 *
 * Sets are immutable and share their parts. An operation that changes nothing returns the set that
 * it was given.
 */
import { addToGroup } from "@sagong/base";
import { sortSteps } from "./path-element.ts";

export interface FieldSet {
  readonly [step: string]: FieldSet;
}

/** A set under construction. */
export type MutableFieldSet = Record<string, FieldSet>;

/** Marks a member field that has no members below it. At the root, it is the empty set. */
export const LEAF: FieldSet = Object.freeze({});

/** The step that marks the field itself as a member, in addition to the fields below it. */
export const ITSELF = ".";

export function isEmptySet(set: FieldSet): boolean {
  if (set === LEAF) return true;
  if (set[ITSELF] !== undefined) return false;
  if (LARGE_SETS.has(set)) return false;
  const { length } = Object.keys(set);
  if (length >= LARGE_STEPS) LARGE_SETS.add(set);
  return length === 0;
}

/**
 * Remembers which sets are large. V8 collects all keys of a large object before it returns the
 * first key, and one set may be compared with every manager's set.
 */
const LARGE_SETS = new WeakSet<FieldSet>();
const LARGE_STEPS = 100;

/** Whether a field is in the set. `below` is the field's entry. */
export function includesFieldItself(below: FieldSet): boolean {
  return isEmptySet(below) || below[ITSELF] !== undefined;
}

/** The fields that are in at least one of the sets. */
export function union(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b || isEmptySet(b)) return a;
  if (isEmptySet(a)) return b;
  let merged: MutableFieldSet | undefined;
  for (const step of Object.keys(b)) {
    const own = a[step];
    const other = b[step] ?? LEAF;
    const both = own === undefined ? other : unionBelow(own, other);
    if (both !== own) (merged ??= { ...a })[step] = both;
  }
  return merged ? sortFieldSet(merged) : a;
}

/** The union of many sets. Each level is sorted once; `union()` would copy and sort it for each set. */
export function unionOfAll(sets: readonly FieldSet[]): FieldSet {
  if (sets.length <= 1) return sets[0] ?? LEAF;
  const groups = new Map<string, FieldSet[]>();
  for (const set of sets)
    for (const [step, below] of Object.entries(set)) addToGroup(groups, step, below);
  if (groups.size === 0) return LEAF;
  const merged: MutableFieldSet = {};
  for (const [step, group] of groups) {
    const below = unionOfAll(group);
    merged[step] = group.some(includesFieldItself) ? withFieldItself(below) : below;
  }
  return sortFieldSet(merged);
}

function unionBelow(a: FieldSet, b: FieldSet): FieldSet {
  if (a === b) return a;
  const isMember = includesFieldItself(a) || includesFieldItself(b);
  const merged = union(a, b);
  return isMember ? withFieldItself(merged) : merged;
}

function withFieldItself(set: FieldSet): FieldSet {
  return includesFieldItself(set) ? set : { [ITSELF]: LEAF, ...set };
}

/**
 * The fields of `a` that are not in `b`. Each field is compared on its own, independent of its
 * parents and children.
 */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  if (a === LEAF || isEmptySet(b)) return a;
  const steps = Object.keys(a);
  let left: MutableFieldSet | undefined;
  for (const [at, step] of steps.entries()) {
    const own = a[step] ?? LEAF;
    const other = b[step];
    const rest = other === undefined || step === ITSELF ? own : differenceBelow(own, other);
    if (!left && rest === own) continue;
    // Copying a large set and deleting most of it would be much slower.
    left ??= pickSteps(a, steps.slice(0, at));
    if (rest !== undefined) left[step] = rest;
  }
  return left ?? a;
}

/** The difference below one field. Undefined if nothing is left. */
function differenceBelow(a: FieldSet, b: FieldSet): FieldSet | undefined {
  if (a === b) return undefined;
  const rest = difference(a, b);
  const isMember = includesFieldItself(a) && !includesFieldItself(b);
  const fields = withoutFieldItself(rest);
  if (isEmptySet(fields)) return isMember ? (isEmptySet(a) ? a : LEAF) : undefined;
  if (isMember) return rest;
  return fields;
}

/** The fields that are in both sets. */
export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  return commonFields(a, b, false) ?? {};
}

/**
 * Returns the common fields, or undefined if there are none. With `isMember`, the result's first
 * key is ".".
 */
function commonFields(a: FieldSet, b: FieldSet, isMember: boolean): FieldSet | undefined {
  if (a === LEAF || b === LEAF) return undefined;
  let both: MutableFieldSet | undefined;
  for (const step of Object.keys(a)) {
    const own = a[step] ?? LEAF;
    const other = b[step];
    if (other === undefined || step === ITSELF) continue;
    const isInBoth = includesFieldItself(own) && includesFieldItself(other);
    const below = commonFields(own, other, isInBoth) ?? (isInBoth ? LEAF : undefined);
    if (below) (both ??= isMember ? { [ITSELF]: LEAF } : {})[step] = below;
  }
  return both;
}

/** Returns a new set that contains only the given steps, in the given order. */
function pickSteps(set: FieldSet, steps: readonly string[]): MutableFieldSet {
  const some: MutableFieldSet = {};
  for (const step of steps) some[step] = set[step] ?? LEAF;
  return some;
}

function withoutFieldItself(set: FieldSet): FieldSet {
  if (set[ITSELF] === undefined) return set;
  const { [ITSELF]: _itself, ...fields } = set;
  return fields;
}

/** The path of every field in the set. Parents come before their children. */
export function* pathsOf(
  set: FieldSet,
  above: readonly string[] = [],
): Generator<readonly string[]> {
  for (const [step, below] of Object.entries(set)) {
    if (step === ITSELF) continue;
    const path = [...above, step];
    if (includesFieldItself(below)) yield path;
    yield* pathsOf(below, path);
  }
}

/** Whether the field at this path is in the set. */
export function hasPath(set: FieldSet, path: readonly string[]): boolean {
  let below: FieldSet | undefined = set;
  for (const step of path) {
    below = below[step];
    if (below === undefined) return false;
  }
  return includesFieldItself(below);
}

/** The set with its steps in Kubernetes' order. */
export function sortFieldSet(set: MutableFieldSet): FieldSet {
  const steps = Object.keys(set);
  const ordered = sortSteps(steps);
  return ordered === steps ? set : pickSteps(set, ordered);
}
