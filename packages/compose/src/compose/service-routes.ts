/** Finds external HTTP routes in the settings for common reverse proxies. */
import { Fields, memberPath } from "../source/fields.ts";
import type { Route, Workload } from "../workload.ts";
import type { ComposeContext } from "./compose-context.ts";
import { isRouteHost, isRoutePath, parseRoutePort } from "./route-parts.ts";
import { textPairs } from "./service-labels.ts";
import { traefikRoutes } from "./traefik-routes.ts";

const HTTP = 80;

type Reachable = Pick<Workload, "variables" | "ports">;

export function routesOf(
  service: Fields,
  workload: Reachable,
  { project, remarks }: ComposeContext,
): readonly Route[] {
  const services = new Fields(project.services, "services", remarks);
  const projectLabels = services.keys.flatMap((name) => {
    const other = services.fields(name);
    return [other, other.fields("deploy")].flatMap((owner) => owner.fields("labels").keys);
  });
  const numbers = workload.ports.flatMap((port) => (port.protocol === "TCP" ? [port.number] : []));
  const defaultPort = (): number => {
    if (numbers.length > 0) return Math.min(...numbers);
    remarks.addWarning(service.path, `names no port, so its Ingress uses ${HTTP}: set expose`);
    return HTTP;
  };
  const routes = [
    ...nginxProxyRoutes(service, workload),
    ...[service, service.fields("deploy")].flatMap((owner) =>
      traefikRoutes(textPairs(owner, "labels"), {
        path: owner.at("labels"),
        remarks,
        projectLabels,
        defaultPort,
      }),
    ),
  ];
  // There are often two routers with the same rule, for HTTP and HTTPS. A protected one wins.
  const ranked = routes.toSorted((a, b) => (a.guards?.length ?? 0) - (b.guards?.length ?? 0));
  const idOf = ({ host = "", path, isExact = false }: Route): string => `${host}${path} ${isExact}`;
  return [...new Map(ranked.map((route) => [idOf(route), route])).values()];
}

/** Reads the variables of nginx-proxy. The container keeps them. */
function nginxProxyRoutes(service: Fields, { variables, ports }: Reachable): readonly Route[] {
  const valueOf = (name: string): string | undefined =>
    variables.find((variable) => variable.name === name)?.value || undefined;
  const hosts = (valueOf("VIRTUAL_HOST")?.split(",") ?? []).map((one) => one.trim().toLowerCase());
  const path = valueOf("VIRTUAL_PATH") ?? "/";
  const port = parseRoutePort(valueOf("VIRTUAL_PORT") ?? String(ports[0]?.number ?? HTTP));
  return hosts.flatMap((host) => {
    if (isRouteHost(host) && isRoutePath(path) && port !== undefined) return [{ host, path, port }];
    service.remarks.addWarning(
      memberPath(service.at("environment"), "VIRTUAL_HOST"),
      `${host} gets no Ingress: expected a host name, a plain VIRTUAL_PATH and a number in VIRTUAL_PORT`,
    );
    return [];
  });
}
