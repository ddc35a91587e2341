/** Redirects HTTP to HTTPS for the hosts that an add-on names. */
import { keyOf, type KubeObject } from "@sagong/api";
import { TO_HTTPS } from "./protect-route.ts";
import type { Route } from "./route.ts";

/** Replaces the HTTP side of a route for one of the hosts. Closed routes stay closed. */
export function redirectRoute(route: Route, hosts: ReadonlySet<string>): readonly Route[] {
  if (!hosts.has(route.host) || route.action.type === "refuse") return [route];
  return route.entries.map((entry) =>
    entry === "http"
      ? { ...route, entries: [entry], action: TO_HTTPS }
      : { ...route, entries: [entry] },
  );
}

/** Routes for the hosts' HTTP requests that no other route of these hosts matches. */
export function fallbackRedirects(object: KubeObject, hosts: ReadonlySet<string>): Route[] {
  const { namespace = "", name } = keyOf(object);
  const createdAt = object.metadata.creationTimestamp ?? "";
  return [...hosts].map((host) => ({
    entries: ["http"],
    host,
    star: "one label",
    match: { path: { type: "Prefix", value: "/" }, headers: [], query: [] },
    action: TO_HTTPS,
    origin: { namespace, name, createdAt, index: -1, isDefault: true },
  }));
}
