/**
 * All routes, by host and then by precedence. More specific routes are checked first. An exact host
 * comes before a wildcard host, and a longer wildcard host before a shorter one. If no route of a
 * host matches the request, the next host is checked.
 */
import { addToGroup, compareText } from "@sagong/base";
import { applyGuards } from "./find-guard.ts";
import { withoutTrailingSlash } from "./match-path.ts";
import { matchesRequest, type RoutedRequest } from "./match-request.ts";
import { isProtected } from "./protect-route.ts";
import { normalizeRoutePath } from "./request-path.ts";
import type { Route } from "./route.ts";

/** Matches paths that servers may read in several ways. */
const UNUSUAL = /\/\/|[%;\\A-Z]/;

export class RouteTable {
  /** Whether a route admits or refuses clients by their addresses. */
  readonly checksClients: boolean;
  /** Routes by entry point and host, sorted by precedence. */
  readonly #routes = { http: new Map<string, Route[]>(), https: new Map<string, Route[]>() };
  #hasWildcards = false;
  /** Hosts with protected routes. The empty string also stands for wildcards. */
  readonly #protectedHosts: ReadonlySet<string>;
  /** Whether even a usual path can belong to a protected route that does not match first. */
  readonly #hasIrregularPaths: boolean;

  constructor(given: readonly Route[]) {
    const routes = given.map(withNormalizedPath);
    this.checksClients = routes.some(({ clients }) => clients !== undefined);
    const guards = routes.filter(isProtected);
    this.#protectedHosts = new Set(guards.map(({ host }) => (host.startsWith("*") ? "" : host)));
    this.#hasIrregularPaths =
      routes.some(({ match }) => match.path.pattern) ||
      guards.some(({ match }) => UNUSUAL.test(match.path.value));
    for (const route of routes.toSorted(compareRoutes)) {
      for (const entry of route.entries) {
        addToGroup(this.#routes[entry], route.host, route);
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
    const hosts = this.#protectedHosts;
    if (hosts.size === 0 || found?.action.type === "refuse") return found;
    if (!hosts.has(request.host) && !hosts.has("")) return found;
    if (!this.#hasIrregularPaths && !UNUSUAL.test(request.path)) return found;
    return applyGuards(found, request, this.#routesByHost(request));
  }

  /** The routes that `#find` checks, for each host in its order. */
  #routesByHost({ entry, host }: RoutedRequest): readonly (readonly Route[])[] {
    const routesOf = (name: string): readonly Route[] => this.#routes[entry].get(name) ?? [];
    const dots = this.#hasWildcards ? [...host.matchAll(/\./g)] : [];
    const wildcards = dots.map(({ index }, i) =>
      routesOf(`*${host.slice(index)}`).filter(({ star }) => i === 0 || star === "any labels"),
    );
    return [routesOf(host), ...wildcards, routesOf("")];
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

function withNormalizedPath(route: Route): Route {
  const { path } = route.match;
  const value = path.pattern ? path.value : normalizeRoutePath(path.value);
  if (value === path.value) return route;
  return { ...route, match: { ...route.match, path: { ...path, value } } };
}

/**
 * Precedence of routes according to the Gateway API, which includes Kubernetes' rules for
 * ingresses. The order of criteria is path, method, headers and query. If everything is equal, the
 * route of the older object wins. The regular expressions of gateways come between exact paths and
 * prefixes. Those of ingresses count by their length, as in ingress-nginx.
 */
const RANKS = { Exact: 0, Pattern: 1, Expression: 2, Prefix: 2 } as const;
function compareRoutes(a: Route, b: Route): number {
  return (
    Number(a.origin.isDefault ?? false) - Number(b.origin.isDefault ?? false) ||
    RANKS[a.match.path.type] - RANKS[b.match.path.type] ||
    lengthOf(b) - lengthOf(a) ||
    Number(b.match.method !== undefined) - Number(a.match.method !== undefined) ||
    b.match.headers.length - a.match.headers.length ||
    b.match.query.length - a.match.query.length ||
    compareText(a.origin.createdAt, b.origin.createdAt) ||
    compareText(nameOf(a), nameOf(b)) ||
    a.origin.index - b.origin.index
  );
}

function lengthOf({ match: { path } }: Route): number {
  // The final slash of an expression has a meaning. The path `/` matches everything in both forms.
  const hasMeaning = path.type === "Expression" && path.value !== "/";
  return (hasMeaning ? path.value : withoutTrailingSlash(path.value)).length;
}

function nameOf({ origin }: Route): string {
  return `${origin.namespace}/${origin.name}`;
}
