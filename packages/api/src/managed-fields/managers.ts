/**
 * Field managers: the entries of `metadata.managedFields`, which say who owns which fields. A
 * manager that updates has one entry per API version. A manager that applies has a single entry.
 */
import { compareText, isRecord } from "@sagong/base";
import { equalTrees } from "../codec/json-tree.ts";
import type { ManagedFieldsEntry } from "../gen/meta-v1.ts";
import {
  type FieldSet,
  type MutableFieldSet,
  sortFieldSet,
  isEmptySet,
  ITSELF,
  LEAF,
  unionOfAll,
} from "./field-set.ts";
import { canonicalStep } from "./path-element.ts";

export type ManagerOperation = "Apply" | "Update";

export interface FieldManager {
  readonly manager: string;
  readonly operation: ManagerOperation;
  readonly apiVersion: string;
  /** Default: the whole object. */
  readonly subresource?: string | undefined;
}

export interface ManagedEntry extends FieldManager {
  /** Time of the last change, in the format of metav1.Time. */
  readonly time?: string | undefined;
  readonly fields: FieldSet;
}

export function isSameManager(a: FieldManager, b: FieldManager): boolean {
  return (
    a.manager === b.manager &&
    a.operation === b.operation &&
    (a.subresource ?? "") === (b.subresource ?? "") &&
    (a.operation === "Apply" || a.apiVersion === b.apiVersion)
  );
}

// ── Entries in stored objects ────────────────────────────────────────────────────────────────────

/** Reads entries that this server has written, so their format is not checked. */
export function entriesOf(managedFields: readonly ManagedFieldsEntry[] = []): ManagedEntry[] {
  return managedFields.map(
    ({ manager = "", operation, apiVersion = "", subresource, time, fieldsV1 }) => ({
      manager,
      operation: operation === "Apply" ? "Apply" : "Update",
      apiVersion,
      ...(subresource ? { subresource } : {}),
      ...(time ? { time } : {}),
      fields: (fieldsV1 ?? LEAF) as FieldSet, // Written from a FieldSet.
    }),
  );
}

/** The entries in the format of the API. Undefined if there are none. */
export function managedFieldsOf(
  entries: readonly ManagedEntry[],
): readonly ManagedFieldsEntry[] | undefined {
  if (entries.length === 0) return undefined;
  return entries
    .toSorted(compareEntries)
    .map(({ manager, operation, apiVersion, time, fields, subresource }) => ({
      manager,
      operation,
      apiVersion,
      ...(time ? { time } : {}),
      fieldsType: "FieldsV1",
      fieldsV1: fields,
      ...(subresource ? { subresource } : {}),
    }));
}

/** Sorts appliers first, and then by time. The time format can be compared as text. */
function compareEntries(a: ManagedEntry, b: ManagedEntry): number {
  return (
    compareText(a.operation, b.operation) ||
    compareText(a.time ?? "", b.time ?? "") ||
    compareText(a.manager, b.manager) ||
    compareText(a.apiVersion, b.apiVersion) ||
    compareText(a.subresource ?? "", b.subresource ?? "")
  );
}

/** Whether both lists give the same fields to the same managers. Times are ignored. */
export function isSameOwnership(
  a: readonly ManagedFieldsEntry[] = [],
  b: readonly ManagedFieldsEntry[] = [],
): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  return a.every((entry, i) => {
    const other = b[i] ?? {};
    return (
      entry.manager === other.manager &&
      entry.operation === other.operation &&
      entry.subresource === other.subresource &&
      entry.apiVersion === other.apiVersion &&
      equalTrees(entry.fieldsV1, other.fieldsV1)
    );
  });
}

// ── Entries from clients ─────────────────────────────────────────────────────────────────────────

/** Whether the client wants to remove all owners: it sends an empty list or a single empty entry. */
export function isReset(managedFields: readonly ManagedFieldsEntry[] | undefined): boolean {
  const [first, ...others] = managedFields ?? [LEAF, LEAF];
  return others.length === 0 && (!first || Object.keys(first).length === 0);
}

/**
 * Parses entries from a client. Returns undefined if any entry is malformed. The stored entries are
 * then kept.
 */
export function readEntries(
  managedFields: readonly ManagedFieldsEntry[],
): readonly ManagedEntry[] | undefined {
  const entries: ManagedEntry[] = [];
  for (const given of managedFields) {
    const { operation, apiVersion, fieldsType, fieldsV1 = LEAF } = given;
    const fields = readSet(fieldsV1);
    const isKnown = operation === "Apply" || operation === "Update";
    if (!isKnown || !apiVersion || fieldsType !== "FieldsV1" || !fields) return undefined;
    const [entry] = entriesOf([{ ...given, fieldsV1: fields }]);
    if (entry && !isEmptySet(fields)) entries.push(entry);
  }
  return entries;
}

/** Maximum nesting depth. No object is deeper. */
const MAX_DEPTH = 200;

function readSet(value: unknown, depth = 0): FieldSet | undefined {
  if (!isRecord(value) || depth > MAX_DEPTH) return undefined;
  const set: MutableFieldSet = {};
  for (const [given, below] of Object.entries(value)) {
    const step = given === ITSELF ? given : readStep(given);
    const fields = readSet(below, depth + 1);
    if (step === undefined || fields === undefined) return undefined;
    set[step] = fields;
  }
  return sortFieldSet(set);
}

function readStep(text: string): string | undefined {
  try {
    return canonicalStep(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // Invalid JSON in a step.
    throw error;
  }
}

// ── Limit ────────────────────────────────────────────────────────────────────────────────────────

/**
 * Maximum number of entries for updates. Entries of appliers are always kept, because without them
 * an applier could not remove its fields.
 */
const MAX_UPDATERS = 10;
/** This manager takes over the fields of the oldest entries when the limit is exceeded. */
const ANCIENT = "ancient-changes";

export function limitManagerCount(entries: readonly ManagedEntry[]): readonly ManagedEntry[] {
  const updaters = entries.filter(({ operation }) => operation === "Update");
  if (updaters.length <= MAX_UPDATERS) return entries;
  let excess = updaters.length - MAX_UPDATERS;
  /** One merged entry per API version, because an entry can only have fields of one version. */
  const buckets = new Map<string, ManagedEntry[]>();
  for (const entry of updaters.toSorted(compareEntries)) {
    if (excess === 0) break;
    const bucket = buckets.get(entry.apiVersion) ?? [];
    buckets.delete(entry.apiVersion); // The bucket with the latest entry comes last.
    buckets.set(entry.apiVersion, bucket);
    if (bucket.push(entry) > 1) excess--;
  }
  const kept = new Set(entries);
  for (const [apiVersion, bucket] of buckets) {
    if (bucket.length === 1) continue;
    for (const entry of bucket) kept.delete(entry);
    const time = bucket.at(-1)?.time;
    const fields = unionOfAll(bucket.map((entry) => entry.fields));
    kept.add({
      manager: ANCIENT,
      operation: "Update",
      apiVersion,
      ...(time ? { time } : {}),
      fields,
    });
  }
  return [...kept];
}
