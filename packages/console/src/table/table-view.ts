/**
 * The rows of a table in the order that a user chose. Pure. Keeps them sorted while objects change:
 * a change costs two binary searches, so a window of 50,000 rows is ready at any time.
 */
import { compareText, naturalOrder } from "@sagong/base";
import { isUnhealthy } from "@sagong/insight/state";
import type { Cell, TableQuery, TableRow } from "../protocol/table.ts";
import { parseSearch, type SearchableRow } from "./search.ts";

export interface ViewedRow extends TableRow, SearchableRow {
  readonly uid: string;
  /** UIDs of the owners. */
  readonly owners: readonly string[];
}

export type ViewQuery = Pick<TableQuery, "search" | "sort" | "isTroubleOnly">;

/** Above this number of pending changes, all rows are sorted again. */
const SINGLE_CHANGES_MAX = 500;

export class TableView {
  readonly #matches: (row: ViewedRow) => boolean;
  readonly #isTroubleOnly: boolean;
  readonly #compare: (a: ViewedRow, b: ViewedRow) => number;
  /** Rows that match the search, by key. */
  readonly #found = new Map<string, ViewedRow>();
  /** The matching rows that are shown, in sort order. */
  #sorted: ViewedRow[] = [];
  #troubled = 0;
  /** Maps each key that changed since the last `window` call to its row in `#sorted`. */
  readonly #changed = new Map<string, ViewedRow | undefined>();

  /** `columns`: names of the columns, in the order of the cells. */
  constructor(query: ViewQuery, columns: readonly string[]) {
    this.#matches = parseSearch(query.search).matches;
    this.#isTroubleOnly = query.isTroubleOnly;
    const column = columns.indexOf(query.sort?.column ?? "");
    this.#compare = rowOrder(column < 0 ? undefined : column, query.sort?.isDescending ?? false);
  }

  /** Number of rows that match the search and are not healthy. */
  get troubled(): number {
    return this.#troubled;
  }

  /** Adds, replaces or removes a row. `now` is undefined after a deletion. */
  change(key: string, now: ViewedRow | undefined): void {
    const before = this.#found.get(key);
    const found = now && this.#matches(now) ? now : undefined;
    if (before === found) return;
    if (!this.#changed.has(key)) this.#changed.set(key, before);
    this.#troubled += Number(isUnhealthy(found?.health)) - Number(isUnhealthy(before?.health));
    if (found) this.#found.set(key, found);
    else this.#found.delete(key);
  }

  /** Returns the rows from `first` on, and the number of all shown rows. */
  rowsInWindow(first: number, count: number): { rows: readonly ViewedRow[]; matching: number } {
    this.#applyChanges();
    return { rows: this.#sorted.slice(first, first + count), matching: this.#sorted.length };
  }

  #applyChanges(): void {
    if (this.#changed.size > SINGLE_CHANGES_MAX) {
      const shown = [...this.#found.values()].filter((row) => this.#isVisible(row));
      this.#sorted = shown.sort(this.#compare);
    } else {
      for (const [key, before] of this.#changed) {
        if (this.#isVisible(before)) this.#sorted.splice(this.#findSortedIndex(before), 1);
        const now = this.#found.get(key);
        if (this.#isVisible(now)) this.#sorted.splice(this.#findSortedIndex(now), 0, now);
      }
    }
    this.#changed.clear();
  }

  #isVisible(row: ViewedRow | undefined): row is ViewedRow {
    return row !== undefined && (!this.#isTroubleOnly || isUnhealthy(row.health));
  }

  /** Index of the first row that is not before this one. */
  #findSortedIndex(row: ViewedRow): number {
    let [low, high] = [0, this.#sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = this.#sorted[middle];
      if (other && this.#compare(other, row) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

type Compare = (a: TableRow, b: TableRow) => number;

/**
 * Orders rows by one cell, and breaks ties by namespace and name. No two objects compare as equal.
 */
function rowOrder(column: number | undefined, isDescending: boolean): Compare {
  if (column === undefined) return byName;
  const sign = isDescending ? -1 : 1;
  return (a, b) => sign * compareCells(a.cells[column], b.cells[column]) || byName(a, b);
}

function byName(a: TableRow, b: TableRow): number {
  return compareText(a.namespace ?? "", b.namespace ?? "") || naturalOrder(a.name, b.name);
}

/** Moments are shown as ages, so the latest moment is the smallest. */
function compareCells(a: Cell = "", b: Cell = ""): number {
  if (typeof a === "number" && typeof b === "number") return a - b;
  const texts = naturalOrder(textOf(a), textOf(b));
  if (texts !== 0 || typeof a !== "object" || typeof b !== "object") return texts;
  return b.atMs - a.atMs;
}

function textOf(cell: Cell): string {
  return typeof cell === "object" ? cell.text : String(cell);
}
