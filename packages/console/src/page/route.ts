/**
 * The address of a page, after the `#`:
 *
 *   /                                 what is wrong now
 *   /timeline                         what happened
 *   /store?from=app/                  keys of the store
 *   /pods?namespace=shop&search=web   a table
 *   /pods/shop/web-1                  an object; `-` instead of a namespace for nodes and their kind
 */
import { type ReadonlySignal, signal } from "@preact/signals";

export interface Route {
  /** Type as for kubectl: `deployments.apps`. */
  readonly type: string;
  /** Undefined for tables. */
  readonly object?: { readonly namespace: string | undefined; readonly name: string };
  readonly settings: Readonly<Record<string, string>>;
}

/** The first page: what is wrong now. */
export const OVERVIEW = "overview";
/** The timeline page. In addresses, this name takes the place of a type. */
export const TIMELINE = "timeline";
/** The page of the store. */
export const STORE = "store";
const NO_NAMESPACE = "-";

function parseRoute(hash: string): Route {
  const [path = "", query = ""] = hash.replace(/^#\/?/, "").split("?", 2);
  const [type = "", namespace, name] = path.split("/").map(decodeURIComponent);
  const settings = Object.fromEntries(new URLSearchParams(query));
  if (namespace === undefined || name === undefined) return { type: type || OVERVIEW, settings };
  const place = namespace === NO_NAMESPACE ? undefined : namespace;
  return { type, object: { namespace: place, name }, settings };
}

/** Empty settings are omitted. */
export function tableLink(type: string, settings: Readonly<Record<string, string>> = {}): string {
  const given = Object.entries(settings).filter(([, value]) => value !== "");
  const query = new URLSearchParams(given).toString();
  return `#/${encodeURIComponent(type)}${query === "" ? "" : `?${query}`}`;
}

export function objectLink(type: string, namespace: string | undefined, name: string): string {
  return `#/${[type, namespace ?? NO_NAMESPACE, name].map(encodeURIComponent).join("/")}`;
}

const current = signal(parseRoute(location.hash));
addEventListener("hashchange", () => {
  // The user has pasted a sign-in address. The page signs in only while it loads.
  if (location.hash.startsWith("#code=")) return location.reload();
  current.value = parseRoute(location.hash);
});

export const route: ReadonlySignal<Route> = current;

/** Changes settings of the table without a new entry in the browser's history. */
export function changeSettings(changes: Readonly<Record<string, string>>): void {
  const { type, settings } = current.value;
  const link = tableLink(type, { ...settings, ...changes });
  history.replaceState(null, "", link);
  current.value = parseRoute(link);
}
