/** Prints the server's tables as text. Pure. */
import type { KubeObject } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { escapeLine } from "@sagong/base";
import {
  padVisible,
  PLAIN,
  type Row,
  type Style,
  TABLE_STYLE,
  withoutStyles,
} from "@sagong/base/terminal";
import type { Table, TableRow } from "@sagong/client/objects";
import { type ObjectState, stateOfRow } from "@sagong/insight/state";
import { styleState } from "@sagong/insight/text";

export interface TableView {
  readonly wide: boolean;
  readonly headers: boolean;
  readonly withNamespace: boolean;
  /** Prefix of names, such as `pod/`. Undefined if there is only one kind. */
  readonly kind?: string | undefined;
  readonly labelColumns: readonly string[];
  readonly showLabels: boolean;
  readonly style?: Style;
}

/** The first of these columns that a table has gets the colour of the row's state. */
const STATE_COLUMNS = ["Status", "Phase", "State", "Ready", "Available", "Suspend", "Type"];

/** The rows to print. The headers come first if the view has them. */
export function tableLines(
  columns: Table["columnDefinitions"],
  rows: readonly TableRow[],
  view: TableView,
): readonly Row[] {
  const shown = columns
    .map((column, at) => ({ ...column, at }))
    .filter(({ priority = 0 }) => view.wide || priority === 0);
  const { style = PLAIN } = view;
  const stateAt = STATE_COLUMNS.map((name) => shown.find((one) => one.name === name)).find(
    Boolean,
  )?.at;
  const headers = [
    ...(view.withNamespace ? ["NAMESPACE"] : []),
    ...shown.map(({ name }) => name.toUpperCase()),
    ...view.labelColumns.map((label) => (label.split("/").at(-1) ?? "").toUpperCase()),
    ...(view.showLabels ? ["LABELS"] : []),
  ];
  const lines = rows.map(({ cells, object }) => [
    ...(view.withNamespace ? [object?.metadata.namespace ?? ""] : []),
    ...shown.map(({ at, name }) => {
      const text = cellText(cells[at]);
      if (at === stateAt && style !== PLAIN)
        return styleState(text, rowState(columns, cells), style);
      return name.toLowerCase() === "name" && view.kind !== undefined
        ? `${view.kind}/${text}`
        : text;
    }),
    ...view.labelColumns.map((label) => object?.metadata.labels?.[label] ?? ""),
    ...(view.showLabels ? [labelsText(object)] : []),
  ]);
  return view.headers ? [headers.map(style.strong), ...lines] : lines;
}

export function rowState(
  columns: Table["columnDefinitions"],
  cells: TableRow["cells"],
): ObjectState | undefined {
  return stateOfRow(
    columns.map(({ name }) => name),
    cells,
  );
}

/**
 * A table whose rows arrive one by one. New rows use the column widths of earlier rows; a column
 * can only become wider. Each line ends with a newline.
 */
export class StreamedTable {
  #widths: number[] = [];

  add(row: Row): string {
    const cells = row.map(escapeLine);
    return `${cells
      .map((cell, at) => {
        if (at === cells.length - 1) return cell;
        const least = Math.max(
          TABLE_STYLE.minWidth,
          withoutStyles(cell).length + TABLE_STYLE.padding,
          this.#widths[at] ?? 0,
        );
        this.#widths[at] = least;
        return padVisible(cell, least);
      })
      .join("")}\n`;
  }

  /** Adds the initial rows, which are aligned with each other. */
  addAll(rows: readonly Row[]): string {
    for (const row of rows) this.add(row);
    return rows.map((row) => this.add(row)).join("");
  }
}

/** The first line of a text, because a table row has only one line. */
function cellText(cell: unknown): string {
  if (cell === null || cell === undefined) return "";
  const text = typeof cell === "string" ? cell : writeJson(cell);
  const end = text.search(/[\f\n\r]/);
  return end < 0 ? text : `${text.slice(0, end)}...`;
}

function labelsText(object: KubeObject | undefined): string {
  const labels = Object.entries(object?.metadata.labels ?? {});
  if (labels.length === 0) return "<none>";
  return labels
    .map(([key, value]) => `${key}=${value}`)
    .toSorted()
    .join(",");
}
