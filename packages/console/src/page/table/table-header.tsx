/** The top of a table's page: its title and count, the filters, and the button to create an object. */
import { Plus, Search, TriangleAlert } from "lucide-preact";
import type { JSX } from "preact";
import type { TableQuery } from "../../protocol/table.ts";
import { CREATE_ACTION } from "../actions/actions.ts";
import { startAction } from "../actions/start-action.tsx";
import { past } from "../past.ts";
import { changeSettings, type Route } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { PageHeader } from "../ui/page-header.tsx";
import type { Sorting } from "./column-heading.tsx";
import { NamespaceChoice } from "../namespace-choice.tsx";
import type { TableContent } from "../use-table.ts";

export interface TablePageProps extends Pick<Route, "type" | "settings"> {
  readonly title: string;
  readonly isNamespaced: boolean;
}

interface TableHeaderProps extends TablePageProps {
  readonly content: TableContent | undefined;
  readonly isEvents?: boolean;
}

/** Reads the filters and the order from the page's address. */
export function queryOf({ type, settings }: TablePageProps): Omit<TableQuery, "first" | "count"> {
  const { search = "", namespace, sort: column, order, state } = settings;
  const sort = column === undefined ? undefined : { column, isDescending: order === "descending" };
  return { type, namespace, search, sort, isTroubleOnly: state === "unhealthy" };
}

export const sortBy: Sorting["onSort"] = (next) =>
  changeSettings({ sort: next?.column ?? "", order: next?.isDescending ? "descending" : "" });

export function TableHeader(props: TableHeaderProps): JSX.Element {
  const { type, title, isNamespaced, content, isEvents = false } = props;
  const { search, namespace, isTroubleOnly } = queryOf(props);
  const { troubled = 0, rows = [] } = content ?? {};
  const hasStates = isTroubleOnly || troubled > 0 || rows.some(({ health }) => health);
  return (
    <>
      <PageHeader
        title={title}
        icon={kindIcon(type)}
        status={content && <Freshness {...content} />}
      >
        {isEvents ? undefined : <CreateButton />}
      </PageHeader>
      <div class="filters">
        <label class="icon-field grows">
          <Icon of={Search} size={14} />
          <input
            type="search"
            aria-label={`Search ${title}`}
            aria-keyshortcuts="/"
            placeholder="Filter by name, app=web or -word"
            value={search}
            onInput={({ currentTarget }) => changeSettings({ search: currentTarget.value })}
          />
          {search === "" && <kbd aria-hidden="true">/</kbd>}
        </label>
        {isNamespaced && <NamespaceChoice namespace={namespace} />}
        {hasStates && (
          <Button
            icon={TriangleAlert}
            aria-pressed={isTroubleOnly}
            onClick={() => changeSettings({ state: isTroubleOnly ? "" : "unhealthy" })}
          >
            {isEvents ? "Warnings" : "Unhealthy"}{" "}
            <span class={`badge ${troubled > 0 ? "failing" : ""}`}>{troubled}</span>
          </Button>
        )}
      </div>
    </>
  );
}

function CreateButton(): JSX.Element | null {
  if (past.value) return null;
  return (
    <Button variant="primary" icon={Plus} onClick={() => startAction(CREATE_ACTION, [])}>
      Create
    </Button>
  );
}

/** Number of objects, and whether they are up to date. */
function Freshness({ isLoading, total, matching }: TableContent): JSX.Element {
  const state = isLoading ? "loading…" : past.value ? undefined : "live";
  return (
    <p role="status" class={`freshness ${state === "live" ? "live-rows" : ""}`}>
      <span class="badge">{matching === total ? total : `${matching} of ${total}`}</span>
      {state && <span class="hidden">, </span>}
      {state && <span>{state}</span>}
    </p>
  );
}
