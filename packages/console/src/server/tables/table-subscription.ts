/** One table on a page: sends its visible rows, and later their changes, at most ten times a second. */
import type { Clock, Timer } from "@sagong/base";
import type { Cell, ColumnName, TableQuery, TableRow, TableUpdate } from "../../protocol/table.ts";
import { EventGroups } from "../../table/event-groups.ts";
import { TableView, type ViewedRow } from "../../table/table-view.ts";
import { rowChanges } from "../../table/visible-rows.ts";
import type { TableReflector } from "./table-reflector.ts";

export interface TableSubscriptionOptions {
  readonly source: TableReflector;
  readonly clock: Clock;
  /** Resolves when the page can take more. */
  readonly send: (update: TableUpdate) => Promise<void>;
}

/** Width of an age such as `3h20m`, plus one character because `m` is wide. */
const AGE_WIDTH = 6;
/** Texts that stand for a missing value. */
const EMPTY_CELLS: readonly Cell[] = ["", "<none>"];

const PAUSE_MS = 100;
/** Maximum number of rows in a window. A screen shows about 60, and a selection adds 1,000. */
const MAX_ROWS = 1_500;

export class TableSubscription {
  readonly #options: TableSubscriptionOptions;
  readonly #stopListening: () => void;
  #query: TableQuery;
  #columns: readonly ColumnName[] = [];
  #view = new TableView({ search: "", isTroubleOnly: false }, []);
  #groups: EventGroups | undefined;
  readonly #widths = new ColumnWidths();
  /** Rows that the page has. */
  #sent: readonly TableRow[] = [];
  #timer: Timer | undefined;
  #isSending = false;
  #isDue = false;

  constructor(query: TableQuery, options: TableSubscriptionOptions) {
    const { source } = options;
    this.#options = options;
    this.#query = query;
    this.#readAll();
    this.#stopListening = source.onChange((key, now) => this.#take(key, now));
    void this.#send();
  }

  /** The type and the namespace must stay the same. */
  change(query: TableQuery): void {
    const isSameOrder = viewSettingsKey(query) === viewSettingsKey(this.#query);
    this.#query = query;
    if (!isSameOrder) this.#readAll();
    void this.#send();
  }

  close(): void {
    this.#stopListening();
    this.#timer?.cancel();
  }

  /** Starts again with all rows. */
  #readAll(): void {
    const { columns, rows } = this.#options.source;
    this.#columns = columns;
    const names = columns.map(({ name }) => name);
    this.#view = new TableView(this.#query, names);
    this.#groups = this.#query.isGrouped ? new EventGroups(names) : undefined;
    for (const [key, row] of rows) this.#add(key, row);
  }

  #add(key: string, row: ViewedRow | undefined): void {
    if (this.#groups)
      for (const group of this.#groups.change(key, row)) this.#view.change(...group);
    else this.#view.change(key, row);
    if (row) this.#widths.add(row.cells);
  }

  #take(key: string | undefined, now: ViewedRow | undefined): void {
    const hasNewColumns = this.#columns !== this.#options.source.columns;
    if (hasNewColumns) this.#readAll();
    else if (key !== undefined) this.#add(key, now);
    // The first rows arrive with the columns, and the user waits for them.
    this.#timer ??= this.#options.clock.schedule(hasNewColumns ? 0 : PAUSE_MS, () => {
      this.#timer = undefined;
      void this.#send();
    });
  }

  /** Sends the visible rows. Sends them again if another update is requested in the meantime. */
  async #send(): Promise<void> {
    this.#isDue = true;
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#isDue) {
      this.#isDue = false;
      await this.#options.send(this.#buildUpdate());
    }
    this.#isSending = false;
  }

  #buildUpdate(): TableUpdate {
    const { source } = this.#options;
    const { first, count } = this.#query;
    const { rows, matching } = this.#view.rowsInWindow(first, Math.min(count, MAX_ROWS));
    const changes = rowChanges(this.#sent, rows).map((row) =>
      typeof row === "number" ? row : toTableRow(row),
    );
    this.#sent = rows;
    return {
      columns: this.#columns.map((column, index) => ({ ...column, width: this.#widths.at(index) })),
      total: this.#groups?.size ?? source.rows.size,
      matching,
      troubled: this.#view.troubled,
      first,
      rows: changes,
      isLoading: source.isLoading,
    };
  }
}

/** The part of a row that the page shows. */
function toTableRow({ namespace, name, cells, health }: TableRow): TableRow {
  return { namespace, name, cells, health };
}

function viewSettingsKey({ search, sort, isTroubleOnly }: TableQuery): string {
  return JSON.stringify([search, sort, isTroubleOnly]);
}

/** The longest text of each column, so that columns keep their width while rows scroll. */
class ColumnWidths {
  readonly #widths: number[] = [];

  add(cells: readonly Cell[]): void {
    for (const [index, cell] of cells.entries()) {
      const width = EMPTY_CELLS.includes(cell) ? 0 : widthOf(cell);
      this.#widths[index] = Math.max(this.#widths[index] ?? 0, width);
    }
  }

  /** Number of characters. 0: no cell has a value. */
  at(index: number): number {
    return this.#widths[index] ?? 0;
  }
}

function widthOf(cell: Cell): number {
  if (typeof cell !== "object") return String(cell).length;
  return cell.text === "" ? AGE_WIDTH : cell.text.length + AGE_WIDTH + " ( ago)".length;
}
