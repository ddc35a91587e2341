/** Finds the protected route that a server would take a request for, however it reads the path. */
import { EXPRESSION_PATH_MAX, fixedPartOf } from "./expression-match.ts";
import { matchesPath, withoutTrailingSlash } from "./match-path.ts";
import { matchesFields, type RoutedRequest } from "./match-request.ts";
import { isProtected } from "./protect-route.ts";
import { decodePath, toLenientPath } from "./request-path.ts";
import type { Action, PathMatch, Route } from "./route.ts";

const AMBIGUOUS: Action = {
  type: "refuse",
  status: 403,
  text: "the path can be read in several ways, which are protected differently",
};

/**
 * Returns the route that must get a request instead of `found`, or `found` itself. `routesByHost`:
 * the routes of each host that matches, all in the order of their precedence.
 */
export function applyGuards(
  found: Route | undefined,
  request: RoutedRequest,
  routesByHost: readonly (readonly Route[])[],
): Route | undefined {
  let chosen = found;
  for (const text of readingsOf(request.path, found)) {
    const guard = findGuard(
      routesByHost,
      (route) => matchesReading(route, text) && matchesFields(route, request),
    );
    if (!guard || guard === chosen) continue;
    if (guard.action.type === "refuse") return guard;
    if (chosen && isProtected(chosen) && !matchesReading(chosen, text)) {
      const { namespace, name } = chosen.origin;
      if (guard.origin.namespace === namespace && guard.origin.name === name) continue;
      return { ...guard, action: AMBIGUOUS };
    }
    chosen = guard;
  }
  return chosen;
}

/** The ways to read a path, from the strictest to the most lenient. */
function readingsOf(path: string, found: Route | undefined): ReadonlySet<string> {
  const [decoded, lenient] = [decodePath(path), toLenientPath(path)];
  const readings = new Set([path, decoded, lenient, decodePath(lenient), toLenientPath(decoded)]);
  // A rewrite drops what follows its match: `/app/([a-z]+)` takes `/app/admin1` for `/app/admin`.
  const keepsGroups = found?.action.type === "forward" && found.action.rewriteTarget?.includes("$");
  const matched = keepsGroups
    ? found.match.path.expression?.(decoded.slice(0, EXPRESSION_PATH_MAX))?.[0]
    : undefined;
  return matched ? readings.add(toLenientPath(matched)) : readings;
}

/**
 * Returns the first matching route if it is protected. An expression such as `/(.*)` is long, but
 * broad. It gives way to a protected route whose fixed part is at least as long.
 */
function findGuard(
  routesByHost: readonly (readonly Route[])[],
  matches: (route: Route) => boolean,
): Route | undefined {
  for (const routes of routesByHost) {
    const first = routes.find(matches);
    if (!first) continue;
    let guard = isProtected(first) ? first : undefined;
    if (!first.match.path.pattern) return guard;
    for (const route of routes) {
      if (!isProtected(route) || route.origin.isDefault) continue;
      const lead = fixedLength(route.match.path) - fixedLength((guard ?? first).match.path);
      if (lead >= (guard ? 1 : 0) && matches(route)) guard = route;
    }
    return guard;
  }
  return undefined;
}

/** Protected paths ignore case, as the servers of Windows, ASP.NET and Express do. */
function matchesReading(route: Route, text: string): boolean {
  const { path } = route.match;
  if (path.matchesText) return path.matchesText(text);
  if (matchesPath(path, text)) return true;
  return (
    isProtected(route) &&
    matchesPath({ ...path, value: path.value.toLowerCase() }, text.toLowerCase())
  );
}

function fixedLength({ value, pattern }: PathMatch): number {
  return withoutTrailingSlash(pattern ? fixedPartOf(value) : value).length;
}
