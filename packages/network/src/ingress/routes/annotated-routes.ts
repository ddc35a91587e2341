/** Converts all ingresses to routes, with the annotations that concern several ingresses. */
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { type ForeignSettings, ingressPathsOf, isSamePath, pairCanary } from "@sagong/api/kinds";
import { backendOf, type IngressRouteOptions, ingressRoutes, pathRoute } from "./ingress-routes.ts";
import { closeRoute } from "./protect-route.ts";
import type { Route } from "./route.ts";

export interface AnnotatedIngress extends Omit<IngressRouteOptions, "canaryOf"> {
  readonly ingress: Ingress;
  readonly settings: ForeignSettings;
}

export function routesOfIngresses(all: readonly AnnotatedIngress[]): readonly Route[] {
  const ingresses = all.map(({ ingress }) => ingress);
  const pairs = all.flatMap(({ ingress, settings: { nginx, protectedBy } }) => {
    const { canary: choice } = nginx;
    if (!choice) return [];
    return pairCanary(ingress, ingresses).map((pair) => ({
      ...pair,
      ingress,
      choice,
      protectedBy,
    }));
  });
  const mains = all.filter(({ settings }) => !settings.nginx.canary);
  const routes = mains.flatMap(({ ingress, ...options }) => {
    const own = pairs.filter(({ main, fault }) => main === ingress && !fault);
    const canaryOf: IngressRouteOptions["canaryOf"] = (path) => {
      const pair = own.find((one) => isSamePath(one.path, path));
      return pair && { ...pair.choice, backend: backendOf(pair.ingress, pair.path) };
    };
    return ingressRoutes(ingress, { ...options, canaryOf });
  });
  // No broader route may get the paths of a protected canary that has no main ingress.
  const closed = pairs
    .filter(({ main, protectedBy }) => !main && protectedBy.length > 0)
    .map(({ ingress, path }) => closeRoute(pathRoute(ingress, path, 0)));
  return [...routes, ...closed, ...wwwRedirects(mains)];
}

/** Redirects from the other form of each host, with or without `www.`, unless an ingress has that host. */
function wwwRedirects(all: readonly AnnotatedIngress[]): readonly Route[] {
  const redirecting = all.filter(({ settings }) => settings.nginx.redirectsWww);
  if (redirecting.length === 0) return [];
  const taken = new Set(
    all.flatMap(({ ingress }) => ingressPathsOf(ingress).map(({ host }) => host)),
  );
  return redirecting.flatMap(({ ingress }) =>
    [...new Set(ingressPathsOf(ingress).map(({ host }) => host))].flatMap((host): Route[] => {
      const from = host.startsWith("www.") ? host.slice("www.".length) : `www.${host}`;
      if (host === "" || host.startsWith("*") || taken.has(from)) return [];
      const route = pathRoute(
        ingress,
        { host: from, path: "/", backend: undefined, isDefault: true },
        -2,
      );
      return [{ ...route, action: { type: "redirect", status: 308, host } }];
    }),
  );
}
