/** Tables of objects: what the page asks for, and what it gets. Only the visible rows are sent. */
import type { ObjectState } from "@sagong/insight/state";

export interface TableQuery {
  /** Type as for kubectl: `pods`, `deployments.apps`. */
  readonly type: string;
  /** Default: all namespaces. */
  readonly namespace?: string | undefined;
  /** Words that a row must contain, see `parseSearch`. */
  readonly search: string;
  /** Whether to show only objects that are not healthy. */
  readonly isTroubleOnly: boolean;
  /** For events: whether repeats become one row. Must stay the same for an open table. */
  readonly isGrouped?: boolean | undefined;
  /** Default: by namespace and name. */
  readonly sort?: TableSort | undefined;
  /** Index of the first visible row. */
  readonly first: number;
  readonly count: number;
}

export interface TableSort {
  /** Name of a column. */
  readonly column: string;
  readonly isDescending: boolean;
}

export interface ColumnName {
  readonly name: string;
  /** Whether `kubectl get` shows it only with `-o wide`. */
  readonly isExtra: boolean;
}

export interface Column extends ColumnName {
  /** Length of the longest cell in characters. 0: no row has a value. */
  readonly width: number;
}

/** A timestamp is shown as an age: `5m`, or `3 (5m ago)` after a text. */
export type Cell = string | number | { readonly text: string; readonly atMs: number };

export type Health = ObjectState;

export interface TableRow {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly cells: readonly Cell[];
  /** Undefined for kinds without a state, such as config maps. */
  readonly health?: Health | undefined;
}

export interface TableUpdate {
  readonly columns: readonly Column[];
  /** Number of all objects. */
  readonly total: number;
  /** Number of objects that match the query. */
  readonly matching: number;
  /** Number of objects that match the search and are not healthy. */
  readonly troubled: number;
  readonly first: number;
  /** Visible rows. A number stands for the row at that index in the previous update. */
  readonly rows: readonly (TableRow | number)[];
  /** Whether the first list of the objects is incomplete. */
  readonly isLoading: boolean;
}
