/** The columns of `kubectl get` that a definition describes by JSONPath (`additionalPrinterColumns`). */
import type { KubeObject } from "@sagong/api";
import { isNumber } from "@sagong/api/codec";
import type { CustomResourceColumnDefinition } from "@sagong/api/gen/apiextensions-v1";
import { evaluatePath, JsonPathError, parseRelaxedPath, valueText } from "@sagong/api/json-path";
import { type Column, NAME } from "@sagong/api/kinds";
import { humanDuration } from "@sagong/api/meta";

/** Default column. */
const AGE: CustomResourceColumnDefinition = {
  name: "Age",
  type: "date",
  jsonPath: ".metadata.creationTimestamp",
};

export function columnsOf(
  columns: readonly CustomResourceColumnDefinition[] = [],
): readonly Column<KubeObject>[] {
  return [NAME, ...(columns.length === 0 ? [AGE] : columns).map(columnOf)];
}

function columnOf(column: CustomResourceColumnDefinition): Column<KubeObject> {
  const { name, jsonPath, priority = 0 } = column;
  const type = typeOf(column.type);
  const path = ignorePathError(() => parseRelaxedPath(jsonPath));
  return {
    name,
    type,
    priority: priority > 0 ? 1 : 0,
    cell: (object, nowMs) =>
      cellOf(type, path && ignorePathError(() => evaluatePath(path, object)[0]), nowMs),
  };
}

/** A path that is invalid or too expensive leaves its cells empty. The other columns still work. */
function ignorePathError<T>(use: () => T): T | undefined {
  try {
    return use();
  } catch (error) {
    if (error instanceof JsonPathError) return undefined;
    throw error;
  }
}

type ColumnType = Column<KubeObject>["type"];

export const COLUMN_TYPES: readonly ColumnType[] = [
  "boolean",
  "date",
  "integer",
  "number",
  "string",
];

function typeOf(text: string): ColumnType {
  return COLUMN_TYPES.find((type) => type === text) ?? "string"; // Validation only allows these types.
}

/** Formats a cell. A value is not shown if its type differs from the column's type. */
function cellOf(
  type: ColumnType,
  value: unknown,
  nowMs: number,
): ReturnType<Column<never>["cell"]> {
  if (value === undefined || value === null) return null;
  switch (type) {
    case "string":
      return valueText(value);
    case "boolean":
      return typeof value === "boolean" ? value : null;
    case "integer":
      if (typeof value === "bigint") return value;
      return typeof value === "number" ? Math.trunc(value) : null;
    case "number":
      return isNumber(value) ? Number(value) : null;
    case "date": {
      if (typeof value !== "string") return null;
      const timeMs = Date.parse(value);
      return Number.isNaN(timeMs) ? "<invalid>" : humanDuration(nowMs - timeMs);
    }
  }
}
