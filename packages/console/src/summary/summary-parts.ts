/** Builds the parts of a summary. Parts without a value are omitted. Pure. */
import type { KubeObject } from "@sagong/api";
import type { RichText, SummaryFact, SummarySection, SummaryText } from "../protocol/summary.ts";

/** The part of a summary that depends on the kind. */
export interface KindSummary {
  readonly facts: readonly SummaryFact[];
  readonly sections?: readonly SummarySection[];
}

type Value = SummaryText | number | bigint | undefined;

/** Maximum number of rows in a table. The YAML has the others. */
const MAX_ROWS = 100;

/** Turns labels and their values into facts, in the given order. */
export function factsOf(
  entries: Readonly<Record<string, Value | readonly Value[]>>,
): readonly SummaryFact[] {
  return Object.entries(entries).flatMap(([label, given]) => {
    const values = [given].flat().map(textOf).filter(Boolean);
    return values.length > 0 ? { label, values } : [];
  });
}

/** Columns without any value are omitted. */
export function tableOf(
  title: string,
  columns: readonly string[],
  given: readonly (readonly Value[])[],
): readonly SummarySection[] {
  if (given.length === 0) return [];
  const rows = given.slice(0, MAX_ROWS).map((row) => row.map(textOf));
  const isUsed = (_: unknown, index: number): boolean => rows.some((row) => row[index]);
  const note = given.length > MAX_ROWS ? `${MAX_ROWS} of ${given.length}` : undefined;
  const used = rows.map((row) => row.filter(isUsed));
  return [{ kind: "table", title, note, columns: columns.filter(isUsed), rows: used }];
}

export function code(text: string | undefined): RichText | undefined {
  return text ? { text, isCode: true } : undefined;
}

export function time(text: string | undefined): RichText | undefined {
  return text ? { text: "", atMs: Date.parse(text) } : undefined;
}

/** Links to an object. `from` gives the namespace. Default: the type has no namespaces. */
export function link(
  type: string,
  name: string | undefined,
  from?: KubeObject,
): RichText | undefined {
  const namespace = from?.metadata.namespace;
  return name ? { text: name, place: { type, namespace, name } } : undefined;
}

/** Formats labels as `key=value`. */
export function pairsOf(labels: Readonly<Record<string, string>> = {}): readonly string[] {
  return Object.entries(labels).map(([key, value]) => (value === "" ? key : `${key}=${value}`));
}

function textOf(value: Value): SummaryText {
  return typeof value === "object" ? value : String(value ?? "");
}
