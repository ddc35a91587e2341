/**
 * A table that renders only its visible rows. Spacer rows above and below stand in for the hidden
 * rows, so that the browser scrolls as if the table were complete.
 */
import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useCallback, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { TableSort } from "../../protocol/table.ts";
import { fitColumns, type FittedColumn } from "../../table/fit-columns.ts";
import { ColumnHeading } from "./column-heading.tsx";
import { ObjectRow } from "./object-row.tsx";
import { useScrollMark } from "./use-scroll-mark.ts";
import type { RowSelection } from "./use-selection.ts";
import type { TableContent } from "../use-table.ts";

const ROW_PX = 36;
/** Width of the column with the checkboxes, in a wide and in a narrow table. */
const CHOICE_PX = { wide: 48, narrow: 36 };
const NARROW_PX = 600;
/** Rows above and below the visible ones, for scrolling in small steps. */
const SPARE_ROWS = 20;

export interface ObjectTableProps {
  readonly type: string;
  readonly content: TableContent;
  readonly sort: TableSort | undefined;
  readonly search: string;
  /** Shown if there are no rows. */
  readonly children: ComponentChildren;
  readonly selection: RowSelection;
  readonly onSort: (sort: TableSort | undefined) => void;
  /** Called with the rows to load. */
  readonly onWindow: (first: number, count: number) => void;
}

export function ObjectTable(props: ObjectTableProps): JSX.Element {
  const { type, content, sort, search, selection, onWindow, children } = props;
  const frame = useRef<HTMLDivElement>(null);
  const widthPx = useSignal(0);
  /** Index of a row that gets the keyboard focus as soon as it is drawn. */
  const awaited = useRef<number | undefined>(undefined);

  const updateVisibleRows = (): void => {
    if (!frame.current) return;
    const { scrollTop, clientHeight, clientWidth } = frame.current;
    widthPx.value = clientWidth;
    const first = Math.max(0, Math.floor(scrollTop / ROW_PX) - SPARE_ROWS);
    onWindow(first - (first % SPARE_ROWS), Math.ceil(clientHeight / ROW_PX) + 3 * SPARE_ROWS);
  };
  const markScrolling = useScrollMark();
  const onScroll = (): void => {
    if (frame.current) markScrolling(frame.current);
    updateVisibleRows();
  };
  useLayoutEffect(() => {
    updateVisibleRows();
    const observer = new ResizeObserver(updateVisibleRows);
    if (frame.current) observer.observe(frame.current);
    return () => observer.disconnect();
  }, []);
  // A new order or filter shows other rows, so the table scrolls to the top.
  useLayoutEffect(() => {
    if (frame.current) frame.current.scrollTop = 0;
  }, [sort?.column, sort?.isDescending, search]);
  const focusAwaited = (): void => {
    const row = frame.current?.querySelector(`tr[data-index="${awaited.current}"] a`);
    if (!(row instanceof HTMLElement)) return;
    awaited.current = undefined;
    row.focus({ preventScroll: true });
  };
  useLayoutEffect(focusAwaited);

  const move = (event: KeyboardEvent): void => {
    const element = frame.current;
    const row = (event.target as Element).closest("tr[data-index]");
    const from = Number(row?.getAttribute("data-index") ?? -1);
    if (selection.handleKey(event, from)) return event.preventDefault();
    const page = Math.floor((element?.clientHeight ?? 0) / ROW_PX) - 2;
    const to = targetRow(event.key, { from, page, last: content.matching - 1 });
    if (!element || to === undefined) return;
    event.preventDefault();
    if (event.shiftKey && Math.abs(to - from) === 1) selection.add(from, to);
    awaited.current = to;
    const top = to * ROW_PX;
    const visiblePx = element.clientHeight - 2 * ROW_PX; // Without the header and a partial row.
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top > element.scrollTop + visiblePx) element.scrollTop = top - visiblePx;
    focusAwaited();
  };

  const choicePx = widthPx.value < NARROW_PX ? CHOICE_PX.narrow : CHOICE_PX.wide;
  const columns = useSameColumns(
    fitColumns(content.columns, Math.max(0, widthPx.value - choicePx)),
  );
  const toggle = useSameToggle(selection);
  const { first, rows, matching } = content;
  return (
    <div class="table" ref={frame} onScroll={onScroll} onKeyDown={move} tabIndex={-1}>
      <table aria-rowcount={matching + 1} hidden={content.total === 0}>
        <colgroup>
          <col style={{ width: `${choicePx}px` }} />
          {columns.map((column) => (
            <col key={column.name} style={{ width: `${column.widthPx}px` }} />
          ))}
        </colgroup>
        <Headings {...props} names={columns.map(({ name }) => name)} />
        <tbody class={rows.some(({ health }) => health) ? "with-states" : undefined}>
          <Spacer rows={first} />
          {rows.map((row, index) => (
            <ObjectRow
              key={`${row.namespace ?? ""}/${row.name}`}
              type={type}
              row={row}
              columns={columns}
              index={first + index}
              isSelected={selection.has(row)}
              onToggle={toggle}
            />
          ))}
          <Spacer rows={matching - first - rows.length} />
        </tbody>
      </table>
      {matching === 0 && children}
    </div>
  );
}

// A row is rendered again if one of its properties changes, so the next two hooks keep them the same.

function useSameColumns(columns: readonly FittedColumn[]): readonly FittedColumn[] {
  return useMemo(() => columns, [JSON.stringify(columns)]);
}

function useSameToggle({ toggle }: RowSelection): RowSelection["toggle"] {
  const latest = useRef(toggle);
  latest.current = toggle;
  return useCallback((index, isRange) => latest.current(index, isRange), []);
}

function Headings(props: ObjectTableProps & { readonly names: readonly string[] }): JSX.Element {
  const { names, content, selection, sort, onSort } = props;
  const count = selection.places.length;
  const isDisabled = count === 0 && !selection.canSelectAll;
  return (
    <thead>
      <tr>
        <td class="choice">
          <label title={isDisabled ? "To select all, search until fewer objects match" : undefined}>
            <input
              type="checkbox"
              aria-label="Select all"
              checked={count > 0}
              indeterminate={count > 0 && count < content.matching}
              disabled={isDisabled}
              onChange={count > 0 ? selection.clear : selection.selectAll}
            />
          </label>
        </td>
        {names.map((name) => (
          <ColumnHeading key={name} name={name} sort={sort} onSort={onSort} />
        ))}
      </tr>
    </thead>
  );
}

interface RowNavigation {
  readonly from: number;
  /** Number of visible rows. */
  readonly page: number;
  readonly last: number;
}

function targetRow(key: string, { from, page, last }: RowNavigation): number | undefined {
  const targets: Readonly<Record<string, number>> = {
    ArrowDown: from + 1,
    j: from + 1,
    ArrowUp: from - 1,
    k: from - 1,
    PageDown: from + page,
    PageUp: from - page,
    Home: 0,
    End: last,
  };
  const target = targets[key];
  return target === undefined || last < 0 ? undefined : Math.min(Math.max(target, 0), last);
}

function Spacer({ rows }: { readonly rows: number }): JSX.Element {
  return <tr aria-hidden="true" style={{ height: `${Math.max(0, rows) * ROW_PX}px` }} />;
}
