/**
 * Shows the members and keys of the API server's store, or of any other etcd. Keys are grouped into
 * folders.
 */
import type { JSX } from "preact";
import { past } from "../past.js";
import { type Route, STORE, tableLink } from "../route.js";
import { KeyEditor } from "./key-editor.js";
import { KeyList } from "./key-list.js";
import { KeyPage } from "./key-page.js";
import { MemberTable } from "./member-table.js";

export function StorePage({ settings }: Pick<Route, "settings">): JSX.Element {
  const { key, create } = settings;
  return (
    <article class="object">
      {past.value && <p role="status">The store is shown as it is now.</p>}
      {key !== undefined ? (
        <KeyPage key={key} name={key} />
      ) : create !== undefined ? (
        <>
          <h1>New key</h1>
          <KeyEditor name={create} onClose={() => (location.hash = tableLink(STORE))} />
        </>
      ) : (
        <>
          <h1>Store</h1>
          <MemberTable />
          <KeyList settings={settings} />
        </>
      )}
    </article>
  );
}
