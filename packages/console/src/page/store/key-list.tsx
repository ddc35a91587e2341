/**
 * Lists the keys in a range, grouped into folders and pages. On request, follows changes to the
 * range.
 */
import { Folder, KeyRound, Radio, Search, SearchX } from "lucide-preact";
import type { JSX } from "preact";
import type { KeyPage, KeyRow } from "../../protocol/store.ts";
import { changeSettings, type Route, STORE, tableLink } from "../route.ts";
import { Button, LinkButton } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Icon } from "../ui/icon.tsx";
import { Loading } from "../ui/loading.tsx";
import { Breadcrumbs } from "../ui/page-header.tsx";
import { useCall } from "../use-call.ts";
import { FollowedChanges } from "./followed-changes.tsx";
import { keyPath } from "./key-path.ts";

export function KeyList({ settings }: Pick<Route, "settings">): JSX.Element {
  const { from = "", to, next, follow } = settings;
  const isFollowed = follow !== undefined;
  const { output, error } = useCall("storeKeys", { from, to, next });
  const followButton = (
    <Button
      isSmall
      icon={Radio}
      aria-pressed={isFollowed}
      onClick={() => changeSettings({ follow: isFollowed ? "" : "yes" })}
    >
      Follow changes
    </Button>
  );
  return (
    <Card title="Keys" actions={followButton} isFlush>
      <div class="filters">
        <label class="icon-field grows">
          <Icon of={Search} size={14} />
          <input
            type="search"
            aria-label="Keys that begin with"
            aria-keyshortcuts="/"
            placeholder="Keys that begin with …"
            value={from}
            onInput={({ currentTarget }) => changeSettings({ from: currentTarget.value, next: "" })}
          />
        </label>
        <input
          aria-label="End of the range"
          placeholder="up to (optional)"
          value={to ?? ""}
          onInput={({ currentTarget }) => changeSettings({ to: currentTarget.value, next: "" })}
        />
      </div>
      {isFollowed && <FollowedChanges key={JSON.stringify([from, to])} range={{ from, to }} />}
      {to === undefined && from !== "" && <Breadcrumbs label="Folders" crumbs={keyPath(from)} />}
      {!output && <Loading error={error} />}
      {output && <Rows page={output} settings={settings} />}
    </Card>
  );
}

function Rows({
  page,
  settings,
}: Pick<Route, "settings"> & { readonly page: KeyPage }): JSX.Element {
  const { from = "", to = "", next } = settings;
  if (page.total === 0) {
    return (
      <EmptyState icon={SearchX} title="No keys here">
        Shorten the beginning, or choose “New key”.
      </EmptyState>
    );
  }
  return (
    <>
      <ul class="keys">
        {page.rows.map((row) => (
          <Row key={row.kind === "key" ? row.key : row.prefix} row={row} />
        ))}
      </ul>
      <div class="button-row key-count">
        <p role="status">{countText(page.total)}</p>
        {next !== undefined && (
          <LinkButton isSmall href={tableLink(STORE, { from, to })}>
            First page
          </LinkButton>
        )}
        {page.next !== undefined && (
          <LinkButton isSmall href={tableLink(STORE, { from, to, next: page.next })}>
            Next page
          </LinkButton>
        )}
      </div>
    </>
  );
}

function Row({ row }: { readonly row: KeyRow }): JSX.Element {
  return row.kind === "folder" ? (
    <li>
      <Icon of={Folder} />
      <a href={tableLink(STORE, { from: row.prefix })}>{row.prefix}</a>
      <span>{countText(row.count)}</span>
    </li>
  ) : (
    <li>
      <Icon of={KeyRound} />
      <a href={tableLink(STORE, { key: row.key })}>{row.key}</a>
      <span>revision {row.revision}</span>
    </li>
  );
}

function countText(count: number): string {
  return count === 1 ? "1 key" : `${count.toLocaleString("en")} keys`;
}
