/**
 * All routes, by host and then by precedence. More specific routes are checked first. An exact host
 * comes before a wildcard host, and a longer wildcard host before a shorter one. If no route of a
 * host matches the request, the next host is checked.
 */
import { compareText } from "@sagong/base";
import { withoutTrailingSlash } from "./match-path.js";
import { matchesRequest, type RoutedRequest } from "./match-request.js";
import { isProtected } from "./protect-route.js";
import { toLenientPath } from "./request-path.js";
import type { Route } from "./route.js";

export class RouteTable {
  /** Routes by entry point and host, sorted by precedence. */
  readonly #routes = { http: new Map<string, Route[]>(), https: new Map<string, Route[]>() };
  #hasWildcards = false;
  readonly #hasProtected: boolean;

  constructor(routes: readonly Route[]) {
    this.#hasProtected = routes.some(isProtected);
    for (const route of routes.toSorted(compareRoutes)) {
      for (const entry of route.entries) {
        const there = this.#routes[entry].get(route.host);
        if (there) there.push(route);
        else this.#routes[entry].set(route.host, [route]);
        this.#hasWildcards ||= route.host.startsWith("*");
      }
    }
  }

  /**
   * Finds the route for a request. A protected route also matches other spellings of its paths, so
   * that a broader route cannot serve them.
   */
  find(request: RoutedRequest): Route | undefined {
    const found = this.#find(request);
    const path = this.#hasProtected ? toLenientPath(request.path) : request.path;
    if (path === request.path || found?.action.type === "refuse") return found;
    const { entry, host, method } = request;
    const other = this.#find({
      entry,
      host,
      method,
      path,
      query: (name) => request.query(name),
      header: (name) => request.header(name),
    });
    return other && isProtected(other) ? other : found;
  }

  #find(request: RoutedRequest): Route | undefined {
    const { host } = request;
    const exact = this.#findForHost(host, request, 0);
    if (exact || host === "") return exact;
    let labels = 1;
    for (
      let dot = this.#hasWildcards ? host.indexOf(".") : -1;
      dot !== -1;
      dot = host.indexOf(".", dot + 1)
    ) {
      const found = this.#findForHost(`*${host.slice(dot)}`, request, labels++);
      if (found) return found;
    }
    return this.#findForHost("", request, 0);
  }

  /** Finds a route for a host. `labels`: number of labels that the wildcard would replace. */
  #findForHost(host: string, request: RoutedRequest, labels: number): Route | undefined {
    return this.#routes[request.entry]
      .get(host)
      ?.find(
        (route) => (labels <= 1 || route.star === "any labels") && matchesRequest(route, request),
      );
  }
}

/**
 * Precedence of routes according to the Gateway API, which includes Kubernetes' rules for
 * ingresses. The order of criteria is path, method, headers and query. If everything is equal, the
 * route of the older object wins. Regular expressions come between exact paths and prefixes.
 */
const RANKS = { Exact: 0, Pattern: 1, Prefix: 2 } as const;
function compareRoutes(a: Route, b: Route): number {
  return (
    Number(a.origin.isDefault ?? false) - Number(b.origin.isDefault ?? false) ||
    RANKS[a.match.path.type] - RANKS[b.match.path.type] ||
    withoutTrailingSlash(b.match.path.value).length -
      withoutTrailingSlash(a.match.path.value).length ||
    Number(b.match.method !== undefined) - Number(a.match.method !== undefined) ||
    b.match.headers.length - a.match.headers.length ||
    b.match.query.length - a.match.query.length ||
    compareText(a.origin.createdAt, b.origin.createdAt) ||
    compareText(nameOf(a), nameOf(b)) ||
    a.origin.index - b.origin.index
  );
}

function nameOf({ origin }: Route): string {
  return `${origin.namespace}/${origin.name}`;
}
