/** Calculates the new path of a rewritten request, and the target of a redirect. */
import { withoutTrailingSlash } from "./match-path.ts";
import type { Entry, PathChange, RedirectAction } from "./route.ts";
import type { RoutedRequest } from "./match-request.ts";

/** Applies a path change. `prefix`: the part of the path that the route has matched. */
export function applyPathChange(
  path: string,
  change: PathChange | undefined,
  prefix: string,
): string {
  if (!change) return path;
  if (change.type === "whole") return change.value;
  const rest = path.slice(withoutTrailingSlash(prefix).length);
  return `${withoutTrailingSlash(change.value)}${rest}` || "/";
}

const PORTS = { http: 80, https: 443 } as const;

/**
 * An HTTP port and an HTTPS port that belong together. A client that can reach one can also reach
 * the other.
 */
export type PortPair = Readonly<Partial<Record<Entry, number>>>;

export function redirectTarget(
  request: RoutedRequest & { readonly authority: string; readonly search: string },
  { scheme = request.entry, host, port, path }: RedirectAction,
  { prefix, doors }: { readonly prefix: string; readonly doors: readonly PortPair[] },
): string {
  const asked = /:(\d+)$/.exec(request.authority)?.[1];
  const own = asked === undefined ? PORTS[request.entry] : Number(asked);
  // If the scheme changes, the port must change to the one for the new scheme.
  const beside = isEntryScheme(scheme)
    ? doors.find((one) => one[request.entry] === own)?.[scheme]
    : undefined;
  const given = port ?? (scheme === request.entry ? own : beside);
  const isUsual = given === undefined || (isEntryScheme(scheme) && given === PORTS[scheme]);
  const place = isUsual ? "" : `:${given}`;
  const name = host ?? request.host;
  return `${scheme}://${name}${place}${applyPathChange(request.path, path, prefix)}${request.search}`;
}

function isEntryScheme(scheme: string): scheme is Entry {
  return scheme in PORTS;
}
