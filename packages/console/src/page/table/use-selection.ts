/**
 * The selected rows of a table. They are known by name, so they stay selected while rows move. Only
 * rows that the page has are selected, so no action reaches a row that has left the filter.
 */
import type { Signal } from "@preact/signals";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { TableRow } from "../../protocol/table.ts";
import type { TableContent } from "../use-table.ts";

export interface RowSelection {
  readonly places: readonly ObjectLocation[];
  /** Whether the page has all matching rows. Of a long table, it has only those near the window. */
  readonly canSelectAll: boolean;
  readonly has: (row: TableRow) => boolean;
  /** With `isRange`, selects all rows from the one that was toggled last. */
  readonly toggle: (index: number, isRange: boolean) => void;
  /** Selects the rows between two indexes, including both. */
  readonly add: (from: number, to: number) => void;
  readonly selectAll: () => void;
  readonly clear: () => void;
  /** Handles Space, `x`, Ctrl-A and Escape in the row at `index`. Returns false for other keys. */
  readonly handleKey: (event: KeyboardEvent, index: number) => boolean;
}

export function useSelection(
  selected: Signal<ReadonlySet<string>>,
  { type, content }: { readonly type: string; readonly content: TableContent | undefined },
  /** A new filter clears the selection. */
  filter: string,
): RowSelection {
  /** Key of the row that was toggled last. */
  const anchor = useRef<string | undefined>(undefined);
  const { rows = [], first = 0, matching = 0 } = content ?? {};
  const canSelectAll = rows.length > 0 && rows.length === matching;
  const has = (row: TableRow): boolean => selected.value.has(keyOf(row));
  const chosen = rows.filter(has);
  const select = (some: readonly TableRow[]): void => {
    selected.value = new Set(some.map(keyOf));
  };
  const clear = (): void => {
    anchor.current = undefined;
    select([]);
  };
  useLayoutEffect(() => {
    if (chosen.length < selected.value.size) select(chosen);
  }, [rows]);
  useLayoutEffect(clear, [filter]);
  const add = (from: number, to: number): void => {
    const start = Math.max(0, Math.min(from, to) - first);
    select([...chosen, ...rows.slice(start, Math.max(from, to) - first + 1)]);
  };
  const toggle = (index: number, isRange: boolean): void => {
    const row = rows[index - first];
    if (!row) return;
    const from = isRange ? rows.findIndex((one) => keyOf(one) === anchor.current) : -1;
    if (has(row)) select(chosen.filter((one) => one !== row));
    else add(from < 0 ? index : first + from, index);
    anchor.current = keyOf(row);
  };
  const selectAll = (): void => add(0, matching - 1);
  const handleKey = (
    { key, ctrlKey, metaKey, shiftKey }: KeyboardEvent,
    index: number,
  ): boolean => {
    const isCommand = ctrlKey || metaKey;
    if ((key === " " || key === "x") && !isCommand && index >= 0) toggle(index, shiftKey);
    else if (key === "a" && isCommand && canSelectAll) selectAll();
    else if (key === "Escape") clear();
    else return false;
    return true;
  };
  const places = chosen.map(({ namespace, name }) => ({ type, namespace, name }));
  return { places, canSelectAll, has, toggle, add, selectAll, clear, handleKey };
}

function keyOf({ namespace = "", name }: TableRow): string {
  return `${namespace}/${name}`;
}
