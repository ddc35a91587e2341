/**
 * A table that renders only its visible rows. Spacer rows above and below stand in for the hidden
 * rows, so that the browser scrolls as if the table were complete.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Cell, TableRow, TableSort } from "../../protocol/table.js";
import { type FittedColumn, fitColumns } from "../../table/fit-columns.js";
import { HealthMark } from "../health-mark.js";
import { objectLink } from "../route.js";
import { CellText } from "./cell.js";
import type { TableContent } from "./use-table.js";

export const ROW_PX = 32;
/** Rows above and below the visible ones, for scrolling in small steps. */
const SPARE_ROWS = 20;

export interface ObjectTableProps {
  readonly type: string;
  readonly content: TableContent;
  readonly sort: TableSort | undefined;
  readonly search: string;
  /** Shown if there are no rows. */
  readonly emptyText: string;
  readonly onSort: (sort: TableSort | undefined) => void;
  /** Called with the rows to load. */
  readonly onWindow: (first: number, count: number) => void;
}

export function ObjectTable(props: ObjectTableProps): JSX.Element {
  const { type, content, sort, search, emptyText, onSort, onWindow } = props;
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
  useLayoutEffect(() => {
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
    const page = Math.floor((element?.clientHeight ?? 0) / ROW_PX) - 2;
    const to = targetRow(event.key, { from, page, last: content.matching - 1 });
    if (!element || to === undefined) return;
    event.preventDefault();
    awaited.current = to;
    const top = to * ROW_PX;
    const visiblePx = element.clientHeight - 2 * ROW_PX; // Without the header and a partial row.
    if (top < element.scrollTop) element.scrollTop = top;
    else if (top > element.scrollTop + visiblePx) element.scrollTop = top - visiblePx;
    focusAwaited();
  };

  const columns = fitColumns(content.columns, widthPx.value);
  const { first, rows, matching } = content;
  return (
    <div class="table" ref={frame} onScroll={updateVisibleRows} onKeyDown={move} tabIndex={-1}>
      <table aria-rowcount={matching + 1}>
        <colgroup>
          {columns.map((column) => (
            <col key={column.name} style={{ width: `${column.widthPx}px` }} />
          ))}
        </colgroup>
        <thead>
          <tr>
            {columns.map(({ name }) => (
              <Heading key={name} name={name} sort={sort} onSort={onSort} />
            ))}
          </tr>
        </thead>
        <tbody>
          <Spacer rows={first} />
          {rows.map((row, index) => (
            <Row
              key={`${row.namespace ?? ""}/${row.name}`}
              type={type}
              row={row}
              columns={columns}
              index={first + index}
            />
          ))}
          <Spacer rows={matching - first - rows.length} />
        </tbody>
      </table>
      {matching === 0 && content.state.kind !== "loading" && <p role="status">{emptyText}</p>}
    </div>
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

interface HeadingProps extends Pick<ObjectTableProps, "sort" | "onSort"> {
  readonly name: string;
}

/** A column heading. Clicks cycle through ascending, descending and unsorted. */
function Heading({ name, sort, onSort }: HeadingProps): JSX.Element {
  const own = sort?.column === name ? sort : undefined;
  const order = own && (own.isDescending ? "descending" : "ascending");
  const next = own?.isDescending ? undefined : { column: name, isDescending: own !== undefined };
  return (
    <th scope="col" aria-sort={order ?? "none"}>
      <button type="button" onClick={() => onSort(next)}>
        {name}
        <span aria-hidden="true">{order && (own?.isDescending ? " ↓" : " ↑")}</span>
      </button>
    </th>
  );
}

interface RowProps {
  readonly type: string;
  readonly row: TableRow;
  readonly columns: readonly FittedColumn[];
  readonly index: number;
}

function Row({ type, row, columns, index }: RowProps): JSX.Element {
  const [first, ...others] = columns;
  return (
    <tr data-index={index} aria-rowindex={index + 2}>
      <th scope="row" title={tooltipText(row.cells[first?.index ?? 0])}>
        <HealthMark health={row.health} />
        <a href={objectLink(type, row.namespace, row.name)}>
          <CellText cell={row.cells[first?.index ?? 0]} />
        </a>
      </th>
      {others.map((column) => (
        <td key={column.name} title={tooltipText(row.cells[column.index])}>
          <CellText cell={row.cells[column.index]} />
        </td>
      ))}
    </tr>
  );
}

/** Longer texts are often truncated, so they get a tooltip. */
const SHORT_CHARACTERS = 16;

function tooltipText(cell: Cell | undefined): string | undefined {
  return typeof cell === "string" && cell.length > SHORT_CHARACTERS ? cell : undefined;
}
