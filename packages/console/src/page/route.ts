/**
 * The address of a page, after the `#`:
 *
 *   /                                 what is wrong now
 *   /timeline                         what happened
 *   /store?from=app/                  keys of the store
 *   /pods?namespace=shop&search=web   a table
 *   /pods/shop/web-1                  an object; `-` instead of a namespace for nodes and their kind
 *   /@812,2026-03-01T14:03:22Z/pods   a page in the past, with the revision and its time
 */
import { computed, type ReadonlySignal, signal } from "@preact/signals";
import type { PastMoment } from "../protocol/timeline.ts";
import { mayLeave } from "./unsaved-text.ts";

export interface Route {
  /** Type as for kubectl: `deployments.apps`. */
  readonly type: string;
  /** Undefined for tables. */
  readonly object?: { readonly namespace: string | undefined; readonly name: string };
  readonly settings: Readonly<Record<string, string>>;
  /** Undefined for the present. The store's page has no past. */
  readonly moment?: PastMoment | undefined;
}

/** The first page: what is wrong now. */
export const OVERVIEW = "overview";
/** The timeline page. In addresses, this name takes the place of a type. */
export const TIMELINE = "timeline";
/** The page of the store. */
export const STORE = "store";
const NO_NAMESPACE = "-";
const START = /^#?\/?(?:@(\d+),([\dTZ:.-]+)\/?)?/;

function parseRoute(hash: string): Route {
  const [path = "", query = ""] = hash.replace(START, "").split("?", 2);
  const [type = "", namespace, name] = path.split("/").map(decodeURIComponent);
  const settings = Object.fromEntries(new URLSearchParams(query));
  const [, revision, time] = START.exec(hash) ?? [];
  const moment = time && type !== STORE ? { revision: Number(revision), time } : undefined;
  if (namespace === undefined || name === undefined)
    return { type: type || OVERVIEW, settings, moment };
  const place = namespace === NO_NAMESPACE ? undefined : namespace;
  return { type, object: { namespace: place, name }, settings, moment };
}

function startOf(moment: PastMoment | undefined): string {
  return moment ? `#/@${moment.revision},${moment.time}/` : "#/";
}

/** Links keep the shown moment. Empty settings are omitted. */
export function tableLink(type: string, settings: Readonly<Record<string, string>> = {}): string {
  const given = Object.entries(settings).filter(([, value]) => value !== "");
  const query = new URLSearchParams(given).toString();
  return `${type === STORE ? "#/" : start.value}${encodeURIComponent(type)}${query === "" ? "" : `?${query}`}`;
}

export function objectLink(type: string, namespace: string | undefined, name: string): string {
  return `${start.value}${[type, namespace ?? NO_NAMESPACE, name].map(encodeURIComponent).join("/")}`;
}

const current = signal(parseRoute(location.hash));
const start = computed(() => startOf(current.value.moment));
addEventListener("hashchange", ({ oldURL }) => {
  // The user has pasted a sign-in address. The page signs in only while it loads.
  if (location.hash.startsWith("#code=")) return location.reload();
  const next = parseRoute(location.hash);
  if (pageKey(next) === pageKey(current.value) || mayLeave()) current.value = next;
  else history.replaceState(null, "", oldURL);
});

export const route: ReadonlySignal<Route> = current;

/** Routes with the same key show the same page, which keeps its data and its typed text. The timeline
 * is the same at all moments. */
export function pageKey({ type, object, moment, settings }: Route): string {
  return JSON.stringify([
    type,
    object,
    type === TIMELINE || moment,
    settings["key"],
    settings["create"],
  ]);
}

/** Shows the same page at another moment. Undefined: the present. */
export function showMoment(moment: PastMoment | undefined): void {
  location.assign(location.hash.replace(START, startOf(moment)));
}

/** Changes settings of the table without a new entry in the browser's history. */
export function changeSettings(changes: Readonly<Record<string, string>>): void {
  const { type, settings } = current.value;
  const link = tableLink(type, { ...settings, ...changes });
  history.replaceState(null, "", link);
  current.value = parseRoute(link);
}
