/**
 * Computes the fields of a new object, which all belong to its creator. Pods from the same template
 * have the same fields, so their field set is reused. The check for reuse allocates no memory.
 */
import { BoundedMap, isRecord } from "@sagong/base";
import { writeJson } from "../codec/json.ts";
import { fieldOf, type Tree } from "../codec/json-tree.ts";
import { runWithoutPauses, type Steps } from "../steps.ts";
import { compareFieldsInSteps, type FieldChanges } from "./compare-fields.ts";
import { type FieldShape, shapeOfValue, type StructShape } from "./field-shape.ts";
import { isSameItem } from "./list-items.ts";

/**
 * Maximum number of cached sets. This is enough when objects from several templates are created in
 * turn.
 */
const MAX_REMEMBERED = 8;
/**
 * Maximum number of further sets, which are found by their object's labels. Pods of one template
 * have the same labels. These sets help when many workloads start together.
 */
const MAX_BY_LABELS = 256;
/** Maximum size of an object that is remembered by its labels. */
const MAX_LABELLED_CHARACTERS = 16_384;

interface CachedFields {
  readonly object: object;
  readonly changes: FieldChanges;
}

export class InitialFields {
  readonly #shape: StructShape;
  /** Sorted by last use, the latest first. */
  #remembered: readonly CachedFields[] = [];
  readonly #byLabels = new BoundedMap<string, CachedFields>(MAX_BY_LABELS);

  constructor(shape: StructShape) {
    this.#shape = shape;
  }

  of(object: object): FieldChanges {
    return runWithoutPauses(this.inSteps(object));
  }

  /** Like `of()`. */
  *inSteps(object: object): Steps<FieldChanges> {
    const labels = labelsText(object);
    const similar = labels === undefined ? undefined : this.#byLabels.get(labels);
    if (similar && hasSameFields(this.#shape, similar.object, object)) return similar.changes;
    const known = this.#remembered.find((one) => hasSameFields(this.#shape, one.object, object));
    if (known && known === this.#remembered[0]) return known.changes;
    const found = known ?? {
      object,
      changes: yield* compareFieldsInSteps(this.#shape, { metadata: {} }, object),
    };
    const others = this.#remembered.filter((one) => one !== known);
    this.#remembered = [found, ...others.slice(0, MAX_REMEMBERED - 1)];
    if (labels !== undefined && !known) this.#rememberByLabels(labels, found);
    return found.changes;
  }

  #rememberByLabels(labels: string, fields: CachedFields): void {
    if (writeJson(fields.object).length > MAX_LABELLED_CHARACTERS) return;
    this.#byLabels.set(labels, fields);
  }
}

/** Undefined if the object has no labels. */
function labelsText(object: object): string | undefined {
  const metadata = isRecord(object) ? object["metadata"] : undefined;
  const labels = isRecord(metadata) ? metadata["labels"] : undefined;
  return labels === undefined ? undefined : writeJson(labels);
}

function hasSameFields(given: FieldShape, a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  const shape = shapeOfValue(given, a, b);
  if (isRecord(a) && isRecord(b)) {
    if (shape.type === "struct") return hasSameStructFields(shape, a, b);
    if (shape.type === "map") {
      const names = Object.keys(a);
      return (
        names.length === Object.keys(b).length &&
        names.every((name) => hasSameFields(shape.items, a[name], fieldOf(b, name)))
      );
    }
  }
  if (shape.type !== "keyed" && shape.type !== "set") return isRecord(a) === isRecord(b);
  if (!Array.isArray(a) || !Array.isArray(b)) return false;
  const items: readonly unknown[] = b;
  return (
    a.length === items.length &&
    a.every(
      (item, i) =>
        isSameItem(shape, item, items[i]) &&
        (shape.type === "set" || hasSameFields(shape.items, item, items[i])),
    )
  );
}

/** Visits only the fields that are set, which are few of a pod's possible fields. */
function hasSameStructFields({ byName }: StructShape, a: Tree, b: Tree): boolean {
  let unmatched = 0;
  for (const name in a) {
    const field = byName.get(name);
    if (!field || a[name] === undefined) continue;
    if (!hasSameFields(field.shape, a[name], fieldOf(b, name))) return false;
    unmatched--;
  }
  for (const name in b) if (b[name] !== undefined && byName.has(name)) unmatched++;
  return unmatched === 0;
}
