/**
 * Selects the requests that haproxy can send to endpoints itself, because the service depends only
 * on host and path. Pure. The result has the form of haproxy's maps, in which it looks up
 * `HOST/PATH` in `exact`, and then the longest key at the beginning of `HOST/PATH/` in `prefixes`.
 *
 * PR1 A request for which a map has a service goes to the same service according to `RouteTable`.
 * PR2 All other requests go to our own engine: those with the value undefined, and those without a
 *     key.
 */
import { withoutSlash } from "../routes/match-path.js";
import type { Action, Route, ServicePortKey } from "../routes/route.js";

export interface PlainRoutes {
  readonly exact: PlainMap;
  readonly prefixes: PlainMap;
}

/** Undefined: our own engine knows the service. */
export type PlainMap = ReadonlyMap<string, ServicePortKey | undefined>;

/**
 * Characters of hosts and paths that haproxy compares. Our own engine gets requests with other
 * characters, so routes with them need no key. They could also break the form of the maps.
 */
const HOST = /^(?:\*\.)?[\w.-]*$/;
const PATH = /^(?:\/[!-$&-~]*)?$/;

/** `routes`: the routes of one entry point by host, sorted by precedence. */
export function plainRoutes(routes: ReadonlyMap<string, readonly Route[]>): PlainRoutes {
  const exact = new Map<string, ServicePortKey | undefined>();
  const prefixes = new Map<string, ServicePortKey | undefined>();
  // haproxy looks up a wildcard for the first label only.
  const hasLongWildcards = [...routes].some(
    ([host, own]) => host.startsWith("*") && own.some(({ star }) => star === "any labels"),
  );
  for (const [host, own] of routes) {
    if (!HOST.test(host) || (host === "" && hasLongWildcards)) continue;
    let hasPattern = false;
    for (const { match, action, clients } of own) {
      const { type, value } = match.path;
      hasPattern ||= type === "Pattern";
      if (hasPattern || !PATH.test(value)) continue;
      const [map, key] =
        type === "Exact"
          ? [exact, `${host}${value}`]
          : [prefixes, `${host}${withoutSlash(value)}/`];
      const isPlain =
        !clients &&
        match.method === undefined &&
        match.headers.length === 0 &&
        match.query.length === 0;
      // The first route has precedence.
      if (!map.has(key)) map.set(key, isPlain ? plainService(action) : undefined);
    }
    // Otherwise haproxy would ask the next host, even if a route with a regular expression matches.
    const rest = `${host}/`;
    if (!prefixes.has(rest)) prefixes.set(rest, undefined);
  }
  return { exact, prefixes };
}

/** The service that gets all requests unchanged. Undefined if there is no such service. */
function plainService(action: Action): ServicePortKey | undefined {
  if (action.type !== "forward" || action.backends.length !== 1) return undefined;
  const [backend] = action.backends;
  const { requestMs = 0, attemptMs = 0 } = action.timeouts ?? {};
  if (!backend || backend.weight === 0 || requestMs > 0 || attemptMs > 0) return undefined;
  const isChanged = [action, backend].some(
    ({ requestHeaders, responseHeaders, rewrite, mirrors = [] }) =>
      requestHeaders !== undefined ||
      responseHeaders !== undefined ||
      rewrite !== undefined ||
      mirrors.length > 0,
  );
  return isChanged ? undefined : backend.service;
}
