/** The page for all objects of a type: a table with filters, and actions for its selected rows. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { ErrorNote } from "../error-note.tsx";
import { NoRows } from "./no-rows.tsx";
import { ObjectTable } from "./object-table.tsx";
import { SelectionBar } from "./selection-bar.tsx";
import { queryOf, sortBy, TableHeader, type TablePageProps } from "./table-header.tsx";
import { useSelection } from "./use-selection.ts";
import { type TableContent, useTable } from "../use-table.ts";

const FIRST_ROWS = 60;
/** While rows are selected, the page has this many rows above and below the drawn ones. */
const SELECTABLE_ROWS = 500;

export function TablePage(props: TablePageProps): JSX.Element {
  const query = queryOf(props);
  const { type, namespace, search, sort, isTroubleOnly } = query;
  const range = useSignal({ first: 0, count: FIRST_ROWS });
  const selected = useSignal<ReadonlySet<string>>(new Set());
  const margin = selected.value.size > 0 ? SELECTABLE_ROWS : 0;
  const { output: value, error } = useTable({
    ...query,
    first: Math.max(0, range.value.first - margin),
    count: range.value.count + 2 * margin,
  });
  const load = (first: number, count: number): void => {
    const { value } = range;
    if (first !== value.first || count !== value.count) range.value = { first, count };
  };
  const selection = useSelection(
    selected,
    { type, content: value },
    JSON.stringify([namespace, search, isTroubleOnly]),
  );
  const noRows = <NoRows {...props} content={value} />;
  return (
    <section class="table-page" aria-labelledby="title">
      <TableHeader {...props} content={value} />
      <ErrorNote error={error} />
      {error?.includes("forbidden") && props.isNamespaced && (
        <p class="filters dim">If you may see only some namespaces, type one above.</p>
      )}
      <SelectionBar type={type} selection={selection} />
      {value ? (
        <ObjectTable
          type={type}
          content={drawnPart(value, range.value)}
          sort={sort}
          search={search}
          selection={selection}
          onSort={sortBy}
          onWindow={load}
        >
          {noRows}
        </ObjectTable>
      ) : (
        error === undefined && noRows
      )}
    </section>
  );
}

function drawnPart(content: TableContent, range: { first: number; count: number }): TableContent {
  const skipped = Math.max(
    0,
    Math.min(range.first - content.first, content.rows.length - range.count),
  );
  const rows = content.rows.slice(skipped, skipped + range.count);
  return { ...content, first: content.first + skipped, rows };
}
