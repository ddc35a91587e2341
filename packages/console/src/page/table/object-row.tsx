/** One row of a table: its checkbox, its state, the link to the object, and the other cells. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { Cell, TableRow } from "../../protocol/table.ts";
import type { FittedColumn } from "../../table/fit-columns.ts";
import { objectLink } from "../route.ts";
import { StateMark } from "../ui/state-mark.tsx";
import { CellText } from "./cell.tsx";

interface ObjectRowProps {
  readonly type: string;
  readonly row: TableRow;
  readonly columns: readonly FittedColumn[];
  readonly index: number;
  readonly isSelected: boolean;
  readonly onToggle: (index: number, isRange: boolean) => void;
}

/** Longer texts are often truncated, so they get a tooltip. */
const SHORT_CHARACTERS = 16;
/** The first of these columns that a table has takes the colour of the row's state. */
const STATE_COLUMNS: readonly string[] = ["Status", "Ready"];

/** A table gets ten updates a second, and each changes few rows. Preact skips an element that it has. */
export function ObjectRow(props: ObjectRowProps): JSX.Element {
  return useMemo(() => renderRow(props), Object.values(props));
}

function renderRow(props: ObjectRowProps): JSX.Element {
  const { type, row, columns, index, isSelected, onToggle } = props;
  const [first, ...others] = columns;
  const stateColumn = STATE_COLUMNS.find((name) => others.some((column) => column.name === name));
  return (
    <tr data-index={index} aria-rowindex={index + 2} class={isSelected ? "selected" : undefined}>
      <td class="choice">
        <label>
          <input
            type="checkbox"
            aria-label={`Select ${row.name}`}
            tabIndex={-1}
            checked={isSelected}
            onClick={({ shiftKey }) => onToggle(index, shiftKey)}
          />
        </label>
      </td>
      <th scope="row" title={tooltipText(row.cells[first?.index ?? 0])}>
        {row.health && <StateMark state={row.health} />}
        <a href={objectLink(type, row.namespace, row.name)}>
          <CellText cell={row.cells[first?.index ?? 0]} />
        </a>
      </th>
      {others.map((column) => (
        <td
          key={column.name}
          class={column.name === stateColumn ? row.health : undefined}
          title={tooltipText(row.cells[column.index])}
        >
          <CellText cell={row.cells[column.index]} />
        </td>
      ))}
    </tr>
  );
}

function tooltipText(cell: Cell | undefined): string | undefined {
  return typeof cell === "string" && cell.length > SHORT_CHARACTERS ? cell : undefined;
}
