/** The menu: links to the main pages and to the types of objects, and the signed-in user. */
import { ChevronRight, UserRound } from "lucide-preact";
import type { JSX } from "preact";
import type { ObjectType } from "../../protocol/calls.ts";
import { isCommonType, isCustomGroup, TYPE_GROUPS } from "../../search/type-groups.ts";
import { pluralOf } from "../../table/plural-of.ts";
import { route, tableLink } from "../route.ts";
import { Icon } from "../ui/icon.tsx";
import { kindIcon } from "../ui/kind-icon.ts";
import { Loading } from "../ui/loading.tsx";
import { cluster, types } from "../frame-data.ts";
import { mainPages, type MainPage } from "../main-pages.ts";

/** Titles for types whose full name does not fit. */
const SHORT_TITLES: ReadonlyMap<string, string> = new Map([
  ["persistentvolumeclaims", "Volume claims"],
  ["persistentvolumes", "Volumes"],
]);

export function Navigation({ onChoose }: { readonly onChoose: () => void }): JSX.Element {
  const all = types.value.toSorted((a, b) => a.kind.localeCompare(b.kind, "en"));
  const groups = Object.entries(TYPE_GROUPS).map(([title, names]) => ({
    title,
    members: names.flatMap((name) => all.find(({ type }) => type === name) ?? []),
  }));
  groups.push({ title: "Custom", members: all.filter(({ group }) => isCustomGroup(group)) });
  const others = all.filter(({ type, group }) => !isCommonType(type) && !isCustomGroup(group));
  return (
    <nav
      class="side"
      aria-label="Pages"
      onClick={({ target }) => (target as Element).closest("a") && onChoose()}
    >
      <div class="side-links">
        <Links pages={mainPages()} />
        {all.length === 0 && <Loading lines={8} />}
        {groups
          .filter(({ members }) => members.length > 0)
          .map(({ title, members }) => (
            <div key={title}>
              <h2>{title}</h2>
              <Links pages={members.map(pageOf)} />
            </div>
          ))}
        {others.length > 0 && (
          <details open={others.some(({ type }) => type === route.value.type)}>
            <summary>
              <Icon of={ChevronRight} />
              All other types
            </summary>
            <Links pages={others.map(pageOf)} />
          </details>
        )}
      </div>
      <SignedInUser />
    </nav>
  );
}

/** The link keeps the namespace that the user has chosen. */
function pageOf({ type, kind, isNamespaced }: ObjectType): MainPage {
  const title = SHORT_TITLES.get(type) ?? pluralOf(kind);
  const { namespace = "" } = route.value.settings;
  return {
    type,
    title,
    icon: kindIcon(kind),
    href: tableLink(type, isNamespaced ? { namespace } : {}),
  };
}

function Links({ pages }: { readonly pages: readonly MainPage[] }): JSX.Element {
  return (
    <ul>
      {pages.map(({ type, title, icon, href }) => (
        <li key={type}>
          <a href={href} title={type} aria-current={type === route.value.type ? "page" : undefined}>
            <Icon of={icon} />
            <span>{title}</span>
          </a>
        </li>
      ))}
    </ul>
  );
}

function SignedInUser(): JSX.Element | null {
  if (!cluster.value) return null;
  const { user = "Signed in", server, version } = cluster.value;
  return (
    <div class="side-user" title={`${user} at ${server}, Kubernetes ${version}`}>
      <span class="avatar">
        <Icon of={UserRound} />
      </span>
      <p>
        <strong>{user}</strong> at {server.replace(/^https?:\/\//, "")}
      </p>
    </div>
  );
}
