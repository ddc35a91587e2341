/**
 * Shows the members and keys of the API server's store, or of any other etcd. Keys are grouped into
 * folders.
 */
import { Database, Plus } from "lucide-preact";
import type { JSX } from "preact";
import { type Route, STORE, tableLink } from "../route.ts";
import { LinkButton } from "../ui/button.tsx";
import { PageHeader } from "../ui/page-header.tsx";
import { KeyEditor } from "./key-editor.tsx";
import { KeyList } from "./key-list.tsx";
import { keyPath } from "./key-path.ts";
import { MemberTable } from "./member-table.tsx";

export function StorePage({ settings }: Pick<Route, "settings">): JSX.Element {
  const { from = "/" } = settings;
  return (
    <article class="page-body store">
      <PageHeader title="Store" icon={Database}>
        <LinkButton variant="primary" icon={Plus} href={tableLink(STORE, { create: from })}>
          New key
        </LinkButton>
      </PageHeader>
      <div class="page-content">
        <MemberTable />
        <KeyList settings={settings} />
      </div>
    </article>
  );
}

export function NewKeyPage({ name }: { readonly name: string }): JSX.Element {
  return (
    <article class="page-body store">
      <PageHeader title="New key" breadcrumbs={keyPath("")} />
      <div class="page-content">
        <KeyEditor name={name} onClose={() => (location.hash = tableLink(STORE))} />
      </div>
    </article>
  );
}
