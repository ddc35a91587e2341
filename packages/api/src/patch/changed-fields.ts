/** Finds the fields that differ between two versions of an object. Ignores fields that the server manages. Pure. */
import { isRecord } from "@sagong/base";
import { equalTrees, type Tree } from "../codec/json-tree.ts";
import { hideChangedValues, isSecret } from "../hide-secret-values.ts";

export interface FieldChange {
  /** The path, for example `spec.template.spec.containers[main].image`. */
  readonly field: string;
  /** The old value. Missing for a new field. */
  readonly before?: unknown;
  readonly after?: unknown;
  /** Set for a value of a secret. `before` and `after` are then placeholders. */
  readonly isHidden?: true;
}

const OF_THE_SERVER = [
  "metadata.managedFields",
  "metadata.resourceVersion",
  "metadata.generation",
  "metadata.uid",
  "metadata.creationTimestamp",
  "metadata.annotations.kubectl.kubernetes.io/last-applied-configuration",
  "status",
];

/**
 * Returns the changed fields. Hides the values of secrets, because all change reports use this
 * function.
 */
export function changedFields(before: unknown, after: unknown): readonly FieldChange[] {
  if (!isSecret(before) && !isSecret(after)) return [...walkChanges("", before, after)];
  const hidden = hideChangedValues(before, after);
  // If both versions have `data`, each key is reported as a separate change.
  const [was, is] = [hidden.before, hidden.after].map((one) => ({ data: {}, ...Object(one) }));
  return [...walkChanges("", was, is)].map((change) =>
    change.field.startsWith("data.") ? { ...change, isHidden: true } : change,
  );
}

function* walkChanges(field: string, before: unknown, after: unknown): Generator<FieldChange> {
  if (OF_THE_SERVER.includes(field) || equalTrees(before, after)) return;
  const parts = childPairsOf(before, after);
  if (!parts) {
    yield {
      field,
      ...(before === undefined ? {} : { before }),
      ...(after === undefined ? {} : { after }),
    };
    return;
  }
  for (const { name, was, is } of parts) {
    yield* walkChanges(
      field === "" && !name.startsWith("[")
        ? name
        : `${field}${name.startsWith("[") ? "" : "."}${name}`,
      was,
      is,
    );
  }
  const [was, is] = [sharedNames(before, after), sharedNames(after, before)];
  if (!equalTrees(was, is)) yield { field: `${field} (order)`, before: was, after: is };
}

/** The names in a list of named items that the other list has too, in the first list's order. */
export function sharedNames(list: unknown, other: unknown): readonly unknown[] {
  const namesOf = (items: unknown): readonly unknown[] =>
    Array.isArray(items) ? items.filter(isRecord).map((item) => item["name"]) : [];
  const others = new Set(namesOf(other));
  return namesOf(list).filter((name) => others.has(name));
}

interface ValuePair {
  readonly name: string;
  readonly was: unknown;
  readonly is: unknown;
}

/** Pairs of the parts to compare. Undefined if the two values must be compared as a whole. */
function childPairsOf(before: unknown, after: unknown): readonly ValuePair[] | undefined {
  if (isRecord(before) && isRecord(after)) return pairByKey(before, after, (key) => key);
  const [was, is] = [keyByName(before), keyByName(after)];
  return was && is ? pairByKey(was, is, (key) => `[${key}]`) : undefined;
}

function pairByKey(
  before: Tree,
  after: Tree,
  label: (key: string) => string,
): readonly ValuePair[] {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...keys].map((key) => ({ name: label(key), was: before[key], is: after[key] }));
}

/**
 * Converts a list of named items, such as containers, volumes or variables, to an object keyed by
 * name.
 */
function keyByName(value: unknown): Tree | undefined {
  if (!Array.isArray(value) || value.length === 0) return undefined;
  const items = value.filter(isRecord);
  const names = new Set(
    items.map((item) => item["name"]).filter((name) => typeof name === "string"),
  );
  if (names.size !== value.length) return undefined;
  return Object.fromEntries(items.map((item) => [String(item["name"]), item]));
}
