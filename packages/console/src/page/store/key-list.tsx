/**
 * Lists the keys in a range, grouped into folders and pages. On request, follows changes to the
 * range.
 */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { KeyRow } from "../../protocol/store.js";
import { ErrorNote } from "../error-note.js";
import { changeSettings, type Route, STORE, tableLink } from "../route.js";
import { useCall } from "../use-call.js";
import { FollowedChanges } from "./followed-changes.js";
import { KeyPath } from "./key-path.js";

export function KeyList({ settings }: Pick<Route, "settings">): JSX.Element {
  const { from = "", to, next, follow } = settings;
  const isFollowed = follow !== undefined;
  /** Incremented for each change in the watched range. */
  const version = useSignal(0);
  const query = { from, to, next };
  const input = JSON.stringify([query, version.value]);
  const { output, error } = useCall("storeKeys", query, input).value;
  return (
    <section aria-labelledby="keys">
      <h2 id="keys">Keys</h2>
      <div class="actions">
        <input
          type="search"
          aria-label="Keys that begin with"
          aria-keyshortcuts="/"
          placeholder="Keys that begin with …"
          value={from}
          onInput={({ currentTarget }) => changeSettings({ from: currentTarget.value, next: "" })}
        />
        <input
          aria-label="End of the range"
          placeholder="up to (optional)"
          value={to ?? ""}
          onInput={({ currentTarget }) => changeSettings({ to: currentTarget.value, next: "" })}
        />
        <button
          type="button"
          aria-pressed={isFollowed}
          onClick={() => changeSettings({ follow: isFollowed ? "" : "yes" })}
        >
          Follow changes
        </button>
        <a href={tableLink(STORE, { create: from === "" ? "/" : from })}>New key</a>
      </div>
      {isFollowed && (
        <FollowedChanges
          key={JSON.stringify([from, to])}
          range={{ from, to }}
          onChange={() => version.value++}
        />
      )}
      <ErrorNote error={error} />
      {to === undefined && <KeyPath name={from} />}
      {output && (
        <>
          <ul class="keys">
            {output.rows.map((row) => (
              <Row key={row.kind === "key" ? row.key : row.prefix} row={row} />
            ))}
          </ul>
          <div class="actions">
            <p role="status">{countText(output.total)}</p>
            {next !== undefined && (
              <a href={tableLink(STORE, { from, to: to ?? "" })}>First page</a>
            )}
            {output.next !== undefined && (
              <a href={tableLink(STORE, { from, to: to ?? "", next: output.next })}>Next page</a>
            )}
          </div>
        </>
      )}
    </section>
  );
}

function Row({ row }: { readonly row: KeyRow }): JSX.Element {
  return row.kind === "folder" ? (
    <li>
      <a href={tableLink(STORE, { from: row.prefix })}>{row.prefix}</a>
      <span class="kind">{countText(row.count)}</span>
    </li>
  ) : (
    <li>
      <a href={tableLink(STORE, { key: row.key })}>{row.key}</a>
      <span class="kind">revision {row.revision}</span>
    </li>
  );
}

function countText(count: number): string {
  return count === 1 ? "1 key" : `${count.toLocaleString("en")} keys`;
}
