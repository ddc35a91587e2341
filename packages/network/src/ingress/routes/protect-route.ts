/** Applies the access restrictions in an ingress's annotations to its routes. */
import { EXPRESSION_SYNTAX, type ForeignSettings } from "@sagong/api/kinds";
import { type IpRange, parseIp, rangeHolds } from "@sagong/api/meta";
import type { Action, ClientLists, PathMatch, Route } from "./route.js";

const CLOSED: Action = {
  type: "refuse",
  status: 403,
  text: "the ingress is closed, because it has a protecting annotation that cannot be applied",
};
export const TO_HTTPS: Action = { type: "redirect", status: 308, scheme: "https" };

export function applyAccessRestrictions(route: Route, settings: ForeignSettings): readonly Route[] {
  const { closedBy, allowLists, denied, needsHttps } = settings;
  if (closedBy.length > 0)
    return [
      {
        ...route,
        match: { ...route.match, path: widenRegexPath(route.match.path) },
        action: CLOSED,
      },
    ];
  const own =
    allowLists.length + denied.length === 0 ? route : { ...route, clients: { allowLists, denied } };
  if (!needsHttps) return [own];
  return [
    { ...own, entries: ["https"] },
    { ...own, entries: ["http"], action: TO_HTTPS },
  ];
}

export function isProtected({ action, clients }: Route): boolean {
  return clients !== undefined || action.type === "refuse";
}

/** Whether the client's address is allowed. An address that cannot be parsed is refused. */
export function admitsClient({ allowLists, denied }: ClientLists, peer: string): boolean {
  const address = parseIp(peer.replace(/^::ffff:(?=\d+\.)|%.*$/, ""));
  if (!address) return false;
  const isIn = (ranges: readonly IpRange[]): boolean =>
    ranges.some((one) => rangeHolds(one, address));
  return allowLists.every(isIn) && !isIn(denied);
}

/**
 * Widens a path that was written as a regular expression. Taken literally, the path would match
 * nothing, and its requests would fall through to a broader route. The result matches everything
 * that begins with the path's fixed part, ignoring case.
 */
function widenRegexPath(path: PathMatch): PathMatch {
  const { value } = path;
  if (!EXPRESSION_SYNTAX.test(value)) return path;
  const end = value.search(/[.()[{*+?|^$\\]/);
  // A quantifier makes the character before it optional. Alternatives can begin with anything.
  const hasAlternatives = value.replaceAll(/\([^()]*\)/g, "").includes("|");
  const length = hasAlternatives ? 0 : end - Number(/[{*?]/.test(value.charAt(end)));
  const start = value.slice(0, length).toLowerCase();
  return { type: "Pattern", value, pattern: (text) => text.toLowerCase().startsWith(start) };
}
