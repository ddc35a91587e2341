/** Converts an ingress to routes. */
import { keyOf } from "@sagong/api";
import type { Ingress, IngressBackend } from "@sagong/api/gen/networking-v1";
import { findForeignSettings } from "@sagong/api/kinds";
import { acmeRequestsOfIngress } from "@sagong/api/types";
import { applyAccessRestrictions } from "./protect-route.js";
import { fallbackRedirects, redirectedHostsOf, redirectRoute } from "./redirect-acme-hosts.js";
import type { Action, Entry, Route } from "./route.js";

const ENTRIES: readonly Entry[] = ["http", "https"];

export function ingressRoutes(ingress: Ingress): readonly Route[] {
  const settings = findForeignSettings(ingress);
  const redirected = redirectedHostsOf(ingress, acmeRequestsOfIngress(ingress));
  return routesOfSpec(ingress)
    .flatMap((route) => applyAccessRestrictions(route, settings))
    .flatMap((route) => redirectRoute(route, redirected))
    .concat(fallbackRedirects(ingress, redirected));
}

function routesOfSpec(ingress: Ingress): readonly Route[] {
  const { rules = [], defaultBackend } = ingress.spec ?? {};
  const { namespace = "", name } = keyOf(ingress);
  const createdAt = ingress.metadata.creationTimestamp ?? "";
  let index = 0;
  const route = (
    host: string | undefined,
    path: Route["match"]["path"],
    backend: IngressBackend | undefined,
  ): Route => ({
    entries: ENTRIES,
    host: host?.toLowerCase() ?? "",
    star: "one label",
    match: { path, headers: [], query: [] },
    action: actionOf(backend, namespace),
    origin: { namespace, name, createdAt, index: index++ },
  });
  const routes = rules.flatMap(({ host, http }) =>
    http
      ? http.paths.map(({ path = "", pathType, backend }) =>
          route(host, { type: pathType === "Exact" ? "Exact" : "Prefix", value: path }, backend),
        )
      : // A host without paths sends all requests to the default backend.
        [route(host, { type: "Prefix", value: "/" }, defaultBackend)],
  );
  if (!defaultBackend) return routes;
  const rest = route(undefined, { type: "Prefix", value: "/" }, defaultBackend);
  return [...routes, { ...rest, origin: { ...rest.origin, isDefault: true } }];
}

function actionOf(backend: IngressBackend | undefined, namespace: string): Action {
  const service = backend?.service;
  const port = service?.port?.number ?? service?.port?.name;
  // A backend without a service is a resource backend, which we do not support.
  const key = service && port !== undefined ? { namespace, name: service.name, port } : undefined;
  return { type: "forward", backends: [{ service: key, weight: 1 }] };
}
