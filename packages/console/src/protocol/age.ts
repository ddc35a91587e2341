/** The age of the data on a page. Pure. */

/** The API server or the store. */
export type Source = "cluster" | "store";

/** The source to which an action writes. */
export function sourceOf(intent: object): Source {
  return "key" in intent ? "store" : "cluster";
}

export interface Outage {
  readonly reason: string;
  /** The last time at which the data was known to be current. */
  readonly sinceMs: number;
}

export type Outages = { readonly [S in Source]?: Outage | undefined };

export type Age =
  /** `past`: the data of a chosen moment, which offers no actions. */
  | { readonly kind: "current" | "past" }
  /** `old`: an earlier answer is shown. `unknown`: there is none. */
  | ({ readonly kind: "old" | "unknown" } & Outage);

const BEST_FIRST: readonly Age["kind"][] = ["current", "past", "old", "unknown"];

/** Returns the worse age. Between equal kinds, that is the one that began earlier. */
export function worseAge(a: Age, b: Age): Age {
  if (a.kind !== b.kind) return BEST_FIRST.indexOf(a.kind) > BEST_FIRST.indexOf(b.kind) ? a : b;
  return "sinceMs" in a && "sinceMs" in b && b.sinceMs < a.sinceMs ? b : a;
}
