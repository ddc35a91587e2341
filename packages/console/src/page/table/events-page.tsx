/**
 * The events of the cluster, latest first, with repeats as one row. Messages are shown in full, so
 * rows differ in height, and the table has pages.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Cell, TableRow } from "../../protocol/table.ts";
import { ErrorNote } from "../error-note.tsx";
import { types } from "../frame-data.ts";
import { objectLink } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { Time } from "../ui/time.tsx";
import { ColumnHeading } from "./column-heading.tsx";
import { EventMessage } from "../ui/event-message.tsx";
import { EventReason } from "../ui/event-reason.tsx";
import { NoRows } from "./no-rows.tsx";
import { queryOf, sortBy, TableHeader, type TablePageProps } from "./table-header.tsx";
import { useTable } from "../use-table.ts";

export const EVENT_TYPES: readonly string[] = ["events", "events.events.k8s.io"];

const PAGE_ROWS = 100;
const COLUMNS: readonly string[] = ["Reason", "Object", "Message", "Last Seen"];
const LATEST_FIRST = { column: "Last Seen", isDescending: false };

export function EventsPage(props: TablePageProps): JSX.Element {
  const query = queryOf(props);
  const sort = query.sort ?? LATEST_FIRST;
  const first = useSignal(0);
  const frame = useRef<HTMLDivElement>(null);
  const show = (index: number): void => {
    first.value = index;
    frame.current?.scrollTo(0, 0);
  };
  useLayoutEffect(() => show(0), [JSON.stringify(query)]);
  const table = useTable({ ...query, sort, isGrouped: true, first: first.value, count: PAGE_ROWS });
  const content = table.output;
  const { rows = [], columns = [], matching = 0 } = content ?? {};
  const names = columns.map(({ name }) => name);
  return (
    <section class="table-page" aria-labelledby="title">
      <TableHeader {...props} content={content} isEvents />
      <ErrorNote error={table.error} />
      <div class="table event-table" ref={frame}>
        <table hidden={matching === 0}>
          <thead>
            <tr>
              {COLUMNS.map((name) => (
                <ColumnHeading key={name} name={name} sort={sort} onSort={sortBy} />
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, index) => (
              <EventRow
                key={`${row.namespace}/${row.name}`}
                row={row}
                columns={names}
                index={index}
              />
            ))}
          </tbody>
        </table>
        {matching === 0 && table.error === undefined && <NoRows {...props} content={content} />}
        {(matching > PAGE_ROWS || first.value > 0) && (
          <div class="button-row pages">
            <Button disabled={first.value === 0} onClick={() => show(first.value - PAGE_ROWS)}>
              Previous page
            </Button>
            <Button
              disabled={first.value + PAGE_ROWS >= matching}
              onClick={() => show(first.value + PAGE_ROWS)}
            >
              Next page
            </Button>
          </div>
        )}
      </div>
    </section>
  );
}

interface EventRowProps {
  readonly row: TableRow;
  readonly columns: readonly string[];
  readonly index: number;
}

function EventRow({ row, columns, index }: EventRowProps): JSX.Element {
  const cell = (name: string): Cell | undefined => row.cells[columns.indexOf(name)];
  const text = (name: string): string => {
    const found = cell(name) ?? "";
    return typeof found === "object" ? found.text : String(found);
  };
  const lastSeen = cell("Last Seen");
  return (
    <tr data-index={index}>
      <td>
        <EventReason
          reason={text("Reason")}
          isWarning={text("Type") === "Warning"}
          count={Number(text("Count"))}
        />
      </td>
      <td>
        <EventObject text={text("Object")} namespace={row.namespace} />
      </td>
      <td>
        <EventMessage text={text("Message")} />
      </td>
      <td>{typeof lastSeen === "object" ? <Time atMs={lastSeen.atMs} /> : lastSeen}</td>
    </tr>
  );
}

/** `text` is a kind in lowercase and a name: `pod/web-1`. */
function EventObject({
  text,
  namespace,
}: {
  readonly text: string;
  readonly namespace: string | undefined;
}): JSX.Element {
  const [word, name] = text.split("/");
  const known = types.value.find(({ kind }) => kind.toLowerCase() === word);
  if (!known || !name) return <>{text}</>;
  const place = known.isNamespaced ? namespace : undefined;
  return (
    <span class="event-object">
      <Icon of={kindIcon(known.kind)} size={14} />
      <a href={objectLink(known.type, place, name)}>{name}</a>
      <small>{place === undefined ? known.kind : `${known.kind} in ${place}`}</small>
    </span>
  );
}
