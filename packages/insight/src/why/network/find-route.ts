/** Finds the rule that gets a request, with the routing table of Sagong's own proxy. Pure. */
import { issuedHostsOf } from "@sagong/addons/annotations";
import {
  GATEWAY_CLASSES,
  GATEWAYS,
  HTTP_ROUTES,
  INGRESSES,
  type KubeObject,
  NAMESPACES,
  REFERENCE_GRANTS,
  type Resource,
  SECRETS,
  type Stored,
} from "@sagong/api";
import type { Gateway, HTTPRoute } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { CONTROLLER_NAME, findForeignSettings } from "@sagong/api/kinds";
import {
  type Entry,
  normalizePath,
  type PatternCompiler,
  planGateways,
  type Route,
  routesOfIngresses,
  RouteTable,
} from "@sagong/network/ingress/routes";
import type { Facts } from "../facts.ts";
import { coversHost } from "./explain-certificate.ts";
import { controllerOf } from "./explain-ingress.ts";

export interface RequestTarget {
  readonly scheme: Entry;
  /** In lower case. */
  readonly host: string;
  readonly path: string;
  readonly query: ReadonlyMap<string, string>;
}

export interface RoutingObjects {
  readonly ingresses: readonly Stored<Ingress>[];
  readonly gateways: readonly Stored<Gateway>[];
  readonly httpRoutes: readonly Stored<HTTPRoute>[];
  /** The rules that may apply to the host. */
  readonly rules: readonly Rule[];
  /** The rules that another version of an ingress or route would have. */
  readonly rulesOf: (resource: Resource, object: Stored) => readonly Rule[];
}

export type Rule =
  | { readonly route: Route; readonly ingress: Stored<Ingress> }
  | { readonly route: Route; readonly httpRoute: Stored<HTTPRoute> };

export interface RoutingOptions {
  readonly host: string;
  /** The namespace that is searched if the user may not read all of them. */
  readonly namespace: string;
  readonly compilePattern: PatternCompiler;
}

/** Annotations of another controller that decide which requests an ingress gets. */
const ROUTING_ANNOTATION = /\/(?:use-regex|rewrite-target|canary.*)$/;

export function readRoutingObjects(facts: Facts, options: RoutingOptions): RoutingObjects {
  const list = <T extends KubeObject>(resource: Resource<T>) =>
    listVisible(facts, resource, options.namespace);
  const [ingresses, gateways, httpRoutes] = [list(INGRESSES), list(GATEWAYS), list(HTTP_ROUTES)];
  const candidates = ingresses.filter(
    ({ spec }) =>
      spec?.defaultBackend ??
      spec?.rules?.some(
        ({ host }) =>
          !host ||
          coversHost(host, options.host) ||
          options.host.endsWith(host) ||
          host.endsWith(options.host),
      ),
  );
  const rules = [
    ...ingressRules(facts, candidates),
    ...(httpRoutes.length > 0 ? gatewayRules(facts, { gateways, httpRoutes }, options) : []),
  ];
  // The resource determines the type.
  const rulesOf = (resource: Resource, object: Stored): readonly Rule[] =>
    resource === INGRESSES
      ? ingressRules(facts, [object])
      : gatewayRules(facts, { gateways, httpRoutes: [object as Stored<HTTPRoute>] }, options);
  return { ingresses, gateways, httpRoutes, rules, rulesOf };
}

/** The hosts that ingresses and routes name. */
export function hostsOf({ ingresses, httpRoutes }: RoutingObjects): ReadonlySet<string> {
  return new Set([
    ...ingresses.flatMap(({ spec }) => (spec?.rules ?? []).flatMap((one) => one.host ?? [])),
    ...httpRoutes.flatMap(({ spec }) => spec.hostnames ?? []),
  ]);
}

/** The objects of all namespaces, or those of one namespace if the user may not read all. */
export function listVisible<T extends KubeObject>(
  facts: Facts,
  resource: Resource<T>,
  namespace: string,
): readonly Stored<T>[] {
  if (!facts.isServed(resource)) return [];
  return facts.list(resource) ?? facts.list(resource, namespace) ?? [];
}

/** Rules of ingresses that have an address come first: the others get no requests. */
export function findRule(rules: readonly Rule[], target: RequestTarget): Rule | undefined {
  const request = {
    entry: target.scheme,
    host: target.host,
    method: "GET",
    path: normalizePath(target.path) ?? target.path,
    query: (name: string) => target.query.get(name),
    header: () => undefined,
  };
  const find = (some: readonly Rule[]): Rule | undefined => {
    const found = new RouteTable(some.map(({ route }) => route)).find(request);
    // The table may return a copy of a protected route.
    const rule = some.find(({ route }) => route === found || route.origin === found?.origin);
    return found && rule && { ...rule, route: found };
  };
  const isServed = (rule: Rule): boolean =>
    !("ingress" in rule) || (rule.ingress.status?.loadBalancer?.ingress ?? []).length > 0;
  const [served, any] = [find(rules.filter(isServed)), find(rules)];
  return served?.route.host === any?.route.host ? served : any;
}

function ingressRules(facts: Facts, ingresses: readonly Stored<Ingress>[]): readonly Rule[] {
  const annotated = ingresses.map((original) => {
    const { namespace, annotations = {} } = original.metadata;
    const kept = Object.entries(annotations).filter(([key]) => ROUTING_ANNOTATION.test(key));
    const ingress =
      controllerOf(facts, original) === CONTROLLER_NAME
        ? original
        : {
            ...original,
            metadata: { ...original.metadata, annotations: Object.fromEntries(kept) },
          };
    const { usesRegex, rewriteTarget } = findForeignSettings(ingress).nginx;
    const compile =
      usesRegex || rewriteTarget !== undefined ? facts.requestPathCompiler() : undefined;
    const findSecret = (name: string) => facts.find(SECRETS, { namespace, name });
    const settings = findForeignSettings(ingress, { findSecret, compile });
    const httpsHosts = issuedHostsOf(ingress, (key) => facts.get(SECRETS, parseKey(key)));
    return { ingress, compile, settings, httpsHosts };
  });
  return routesOfIngresses(annotated).flatMap((route) => {
    const ingress = findOrigin(ingresses, route);
    return ingress ? { route, ingress } : [];
  });
}

function gatewayRules(
  facts: Facts,
  { gateways, httpRoutes }: Pick<RoutingObjects, "gateways" | "httpRoutes">,
  { namespace, compilePattern }: RoutingOptions,
): readonly Rule[] {
  // Every gateway counts as ours, and every service and secret as present. Later steps check them.
  const { routes } = planGateways({
    classes: gateways.map(({ spec }) => ({
      apiVersion: `${GATEWAY_CLASSES.group}/${GATEWAY_CLASSES.version}`,
      metadata: { name: spec.gatewayClassName },
      spec: { controllerName: CONTROLLER_NAME },
    })),
    gateways,
    routes: httpRoutes,
    grants: listVisible(facts, REFERENCE_GRANTS, namespace),
    namespaceOf: (name) => facts.get(NAMESPACES, { name }) ?? { metadata: { name } },
    serviceOf: () => ({ metadata: {} }),
    secretOf: () => ({ metadata: {} }),
    findCertificateError: () => undefined,
    compile: compilePattern,
  });
  return routes.flatMap((route) => {
    const httpRoute = findOrigin(httpRoutes, route);
    return httpRoute ? { route, httpRoute } : [];
  });
}

function findOrigin<T extends Stored>(objects: readonly T[], { origin }: Route): T | undefined {
  return objects.find(
    ({ metadata }) => metadata.name === origin.name && metadata.namespace === origin.namespace,
  );
}

function parseKey(key: string): { readonly namespace: string; readonly name: string } {
  const [namespace = "", name = ""] = key.split("/");
  return { namespace, name };
}
