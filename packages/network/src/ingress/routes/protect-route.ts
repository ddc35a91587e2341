/** Applies the access restrictions in an ingress's annotations to its routes. */
import { EXPRESSION_SYNTAX, type ForeignSettings } from "@sagong/api/kinds";
import { type IpRange, parseIp, rangeHolds } from "@sagong/api/meta";
import { expressionMatch } from "./expression-match.ts";
import type { Action, ClientLists, Route } from "./route.ts";

const LOADING: Action = {
  type: "refuse",
  status: 503,
  text: "the users of the ingress are not loaded yet",
};
const CLOSED: Action = {
  type: "refuse",
  status: 403,
  text: "the ingress is closed, because it has a protecting annotation that cannot be applied",
};
export const TO_HTTPS: Action = { type: "redirect", status: 308, scheme: "https" };

export function applyAccessRestrictions(route: Route, settings: ForeignSettings): readonly Route[] {
  const { closedBy, allowLists, denied, needsHttps, nginx, users } = settings;
  if (closedBy.length > 0) return [closeRoute(route)];
  if (nginx.basicAuth && !users) return [{ ...route, action: LOADING }];
  const own = {
    ...route,
    clients: allowLists.length + denied.length === 0 ? undefined : { allowLists, denied },
    login: nginx.basicAuth && users && { realm: nginx.basicAuth.realm, users },
  };
  if (!needsHttps) return [own];
  return [
    { ...own, entries: ["https"] },
    { ...own, entries: ["http"], action: TO_HTTPS },
  ];
}

/**
 * Refuses all requests of a route. A path that looks like a regular expression, but was not
 * compiled, would match nothing, and its requests would fall through to a broader route. It then
 * matches everything that begins with its fixed part.
 */
export function closeRoute(route: Route): Route {
  const { path } = route.match;
  const isWidened = !path.expression && EXPRESSION_SYNTAX.test(path.value);
  const match = isWidened ? { ...route.match, path: expressionMatch(path.value) } : route.match;
  return { ...route, match, action: CLOSED };
}

export function isProtected({ action, clients, login }: Route): boolean {
  return clients !== undefined || login !== undefined || action.type === "refuse";
}

/** Whether the client's address is allowed. An address that cannot be parsed is refused. */
export function admitsClient({ allowLists, denied }: ClientLists, peer: string): boolean {
  const address = parseIp(peer.replace(/^::ffff:(?=\d+\.)|%.*$/, ""));
  if (!address) return false;
  const isIn = (ranges: readonly IpRange[]): boolean =>
    ranges.some((one) => rangeHolds(one, address));
  return allowLists.every(isIn) && !isIn(denied);
}
