/** The selected rows of a table. They are known by name, so they stay selected while rows move. */
import { useSignal } from "@preact/signals";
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

/** A new `filter` clears the selection, so that no action reaches a row that is filtered out. */
export function useSelection(
  type: string,
  content: TableContent | undefined,
  filter: string,
): RowSelection {
  const selected = useSignal<ReadonlyMap<string, ObjectLocation>>(new Map());
  const anchor = useRef<number | undefined>(undefined);
  const { rows = [], first = 0, matching = 0 } = content ?? {};
  const canSelectAll = rows.length > 0 && rows.length === matching;
  const clear = (): void => {
    anchor.current = undefined;
    if (selected.value.size > 0) selected.value = new Map();
  };
  useLayoutEffect(clear, [filter]);
  useLayoutEffect(() => {
    if (selected.value.size === 0 || rows.length < matching) return;
    const present = new Set(rows.map(keyOf));
    const kept = [...selected.value].filter(([key]) => present.has(key));
    if (kept.length < selected.value.size) selected.value = new Map(kept);
  }, [rows]);
  const add = (from: number, to: number): void => {
    const range = rows.slice(
      Math.max(0, Math.min(from, to) - first),
      Math.max(from, to) - first + 1,
    );
    const added = range.map(
      (row) => [keyOf(row), { type, namespace: row.namespace, name: row.name }] as const,
    );
    selected.value = new Map([...selected.value, ...added]);
  };
  const has = (row: TableRow): boolean => selected.value.has(keyOf(row));
  const toggle = (index: number, isRange: boolean): void => {
    const row = rows[index - first];
    if (!row) return;
    if (has(row))
      selected.value = new Map([...selected.value].filter(([key]) => key !== keyOf(row)));
    else add(isRange ? (anchor.current ?? index) : index, index);
    anchor.current = index;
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
  const places = [...selected.value.values()];
  return { places, canSelectAll, has, toggle, add, selectAll, clear, handleKey };
}

function keyOf({ namespace = "", name }: TableRow): string {
  return `${namespace}/${name}`;
}
