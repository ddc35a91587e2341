/**
 * The page for all objects of a type: a table with a search field, a namespace choice and a filter
 * for unhealthy objects.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { TableSort, TableUpdate } from "../../protocol/table.js";
import { nowMs } from "../past.js";
import { ErrorNote } from "../error-note.js";
import { changeSettings, type Route } from "../route.js";
import { NamespaceChoice } from "./namespace-choice.js";
import { ObjectTable } from "./object-table.js";
import { type TableContent, useTable } from "./use-table.js";

const FIRST_ROWS = 60;

interface TablePageProps extends Pick<Route, "type" | "settings"> {
  readonly title: string;
  readonly isNamespaced: boolean;
}

export function TablePage({ type, title, isNamespaced, settings }: TablePageProps): JSX.Element {
  const { search = "", namespace, sort: column, order, state } = settings;
  const range = useSignal({ first: 0, count: FIRST_ROWS });
  const sort = column === undefined ? undefined : { column, isDescending: order === "descending" };
  const isTroubleOnly = state === "unhealthy";
  const query = { type, namespace, search, sort, isTroubleOnly, ...range.value };
  const { content, failure } = useTable(query);
  const load = (first: number, count: number): void => {
    const { value } = range;
    if (first !== value.first || count !== value.count) range.value = { first, count };
  };
  const sortBy = (next: TableSort | undefined): void =>
    changeSettings({
      sort: next?.column ?? "",
      order: next?.isDescending ? "descending" : "",
    });
  const { value } = content;
  return (
    <section class="page" aria-labelledby="title">
      <div class="tools">
        <h1 id="title">{title}</h1>
        {value ? <Freshness {...value} /> : <span class="gap" />}
        <input
          type="search"
          aria-label={`Search ${title}`}
          aria-keyshortcuts="/"
          placeholder="Search: web  app=web  -test"
          value={search}
          onInput={({ currentTarget }) => changeSettings({ search: currentTarget.value })}
        />
        {isNamespaced && <NamespaceChoice namespace={namespace} />}
        <button
          type="button"
          aria-pressed={isTroubleOnly}
          onClick={() => changeSettings({ state: isTroubleOnly ? "" : "unhealthy" })}
        >
          Unhealthy {value?.troubled}
        </button>
      </div>
      <ErrorNote error={failure.value} />
      {value && (
        <ObjectTable
          type={type}
          content={value}
          sort={sort}
          search={search}
          emptyText={emptyText(value, namespace)}
          onSort={sortBy}
          onWindow={load}
        />
      )}
    </section>
  );
}

function emptyText({ total }: TableContent, namespace: string | undefined): string {
  if (total > 0) return `None of the ${total} objects match.`;
  const place = namespace === undefined ? "the cluster" : `the namespace ${namespace}`;
  return `There are no objects of this type in ${place}.`;
}

/** Number of objects, and whether they are up to date. */
function Freshness({ state, total, matching }: TableUpdate): JSX.Element {
  const count = matching === total ? `${total}` : `${matching} of ${total}`;
  if (state.kind === "loading") return <p role="status">{count}, loading…</p>;
  if (state.kind === "past") return <p role="status">{count}</p>;
  if (state.kind === "live") return <p role="status">{count}, live</p>;
  const seconds = Math.max(0, Math.round((nowMs.value - state.sinceMs) / 1_000));
  return (
    <p role="status" class="broken">
      {count}, no changes for {seconds} s: {state.message}
    </p>
  );
}
