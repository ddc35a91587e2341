/** Converts Traefik labels to routes, and reports each label that has no effect. Pure. */
import { memberPath } from "../source/fields.ts";
import type { Remarks } from "../source/remarks.ts";
import type { Route } from "../workload.ts";
import { isRouteHost, isRoutePath, parseRoutePort } from "./route-parts.ts";
import { parseTraefikRule } from "./traefik-rule.ts";

export interface TraefikContext {
  /** Path of the labels in the source. */
  readonly path: string;
  readonly remarks: Remarks;
  /** Label names of all services, because each service can define middlewares. */
  readonly projectLabels: readonly string[];
  /** Returns the port for a router that names none. */
  readonly defaultPort: () => number;
}

/** Middleware types that never block a client. All other types count as protection. */
const HARMLESS =
  /^(?:addprefix|buffering|circuitbreaker|compress|contenttype|errors|grpcweb|headers|inflightreq|ratelimit|redirectregex|redirectscheme|replacepath|replacepathregex|retry|stripprefix|stripprefixregex)$/;
const ROUTER_RULE = /^traefik\.http\.routers\.([^.]+)\.rule$/;
const SERVICE_PORT = /^traefik\.http\.services\.([^.]+)\.loadbalancer\.server\.port$/;

export function isTraefikLabel(name: string): boolean {
  return name.toLowerCase().startsWith("traefik.");
}

export function traefikRoutes(
  given: Readonly<Record<string, string>>,
  place: TraefikContext,
): readonly Route[] {
  const labels = new TraefikLabels(given, place);
  if (/^(?:false|f|0)$/i.test(labels.take("traefik.enable") ?? "")) return [];
  // The Ingress reaches the pods on every network.
  labels.take("traefik.docker.network");
  const routers = labels.matchLabelNames(ROUTER_RULE);
  if (routers.length === 0 && labels.take("traefik.enable") !== undefined)
    labels.reportUnsupported("traefik.enable", "gives no Ingress, because no router has a rule");
  const routes = routers.flatMap((router) => routerRoutes(router, labels, place));
  labels.reportUnusedLabels();
  return routes;
}

function routerRoutes(
  name: string,
  labels: TraefikLabels,
  place: TraefikContext,
): readonly Route[] {
  const router = `traefik.http.routers.${name}`;
  const matches = parseTraefikRule(labels.take(`${router}.rule`) ?? "")?.map(
    ({ host, path = "/", isExact }) => ({ host: host?.toLowerCase(), path, isExact }),
  );
  if (!matches?.every(({ host, path }) => isRouteHost(host ?? "any") && isRoutePath(path))) {
    labels.reportUnsupported(
      `${router}.rule`,
      "gives no Ingress, which can only match host names and paths",
    );
    return [];
  }
  const port = portOf(router, labels, place);
  if (port === undefined) return [];
  const entryPoints = listOf(labels.take(`${router}.entrypoints`));
  if (entryPoints.length > 0 && !entryPoints.some((one) => /^(?:web|http)$/.test(one)))
    labels.reportUnsupported(
      `${router}.entrypoints`,
      "is ignored: the Ingress answers HTTP and HTTPS",
    );
  const guards = protectingMiddlewares(`${router}.middlewares`, labels, place);
  return matches.map((match) => ({ ...match, port, guards }));
}

/** Undefined if the router does not lead to this container. */
function portOf(router: string, labels: TraefikLabels, place: TraefikContext): number | undefined {
  const services = labels.matchLabelNames(SERVICE_PORT);
  const named = labels.take(`${router}.service`)?.toLowerCase();
  if (named === undefined && services.length === 0) return place.defaultPort();
  const service =
    named?.replace(/@docker$/, "") ?? (services.length === 1 ? services[0] : undefined);
  if (service === undefined || !services.includes(service)) {
    const key = `${router}.${named === undefined ? "rule" : "service"}`;
    labels.reportUnsupported(
      key,
      "gives no Ingress: the router must name a service with a port in these labels",
    );
    return undefined;
  }
  const key = `traefik.http.services.${service}.loadbalancer.server.port`;
  const port = parseRoutePort(labels.take(key) ?? "");
  if (port === undefined)
    labels.reportUnsupported(key, "gives no Ingress: expected a port from 1 to 65535");
  return port;
}

/** Returns the middlewares that may protect the route. The route must not be open without them. */
function protectingMiddlewares(
  key: string,
  labels: TraefikLabels,
  place: TraefikContext,
): readonly string[] {
  const middlewares = listOf(labels.take(key));
  const guards = middlewares.filter((name) => {
    const start = `traefik.http.middlewares.${name.toLowerCase().replace(/@docker$/, "")}.`;
    const types = place.projectLabels
      .map((label) => label.toLowerCase())
      .filter((label) => label.startsWith(start))
      .map((label) => label.slice(start.length).split(".", 1)[0] ?? "");
    return types.length === 0 || !types.every((type) => HARMLESS.test(type));
  });
  if (guards.length > 0) {
    const why = `${guards.join(", ")} may restrict access and is not converted, so the Ingress refuses these requests`;
    labels.reportUnsupported(key, why);
  } else if (middlewares.length > 0) {
    labels.reportUnsupported(key, `is ignored: requests skip ${middlewares.join(", ")}`);
  }
  return guards;
}

function listOf(text = ""): readonly string[] {
  return text
    .split(",")
    .map((one) => one.trim())
    .filter((one) => one !== "");
}

/** The labels of one service by their lower-case names, because Traefik ignores their case. */
class TraefikLabels {
  readonly #labels: ReadonlyMap<string, { readonly name: string; readonly value: string }>;
  readonly #taken = new Set<string>();
  readonly #place: TraefikContext;

  constructor(given: Readonly<Record<string, string>>, place: TraefikContext) {
    const own = Object.entries(given).filter(([name]) => isTraefikLabel(name));
    this.#labels = new Map(own.map(([name, value]) => [name.toLowerCase(), { name, value }]));
    this.#place = place;
  }

  /**
   * Matches the label names against `pattern`, and returns the first capture group of each match.
   */
  matchLabelNames(pattern: RegExp): readonly string[] {
    return [...this.#labels.keys()].flatMap((key) => pattern.exec(key)?.[1] ?? []);
  }

  /** Returns the value, and marks the label as used. */
  take(key: string): string | undefined {
    this.#taken.add(key);
    return this.#labels.get(key)?.value;
  }

  reportUnsupported(key: string, why: string): void {
    const { remarks, path } = this.#place;
    remarks.addWarning(memberPath(path, this.#labels.get(key)?.name ?? key), why);
  }

  reportUnusedLabels(): void {
    for (const key of this.#labels.keys()) {
      if (this.#taken.has(key)) continue;
      const isTls = /^traefik\.http\.routers\.[^.]+\.tls\b/.test(key);
      this.reportUnsupported(
        key,
        isTls ? "is ignored: add a certificate to the Ingress" : "has no equivalent in an Ingress",
      );
    }
  }
}
