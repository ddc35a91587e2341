/**
 * Decides what the internet reaches. On a developer's machine `ports` often publishes a database, so
 * on servers it opens nothing by itself. Pure.
 */
import { ImportError } from "../source/import-error.ts";
import type { Remarks } from "../source/remarks.ts";
import type { Route, Workload, WorkloadPort } from "../workload.ts";

const HTTP = 80;
const HTTPS = 443;

export function withPublicAccess(
  workloads: readonly Workload[],
  remarks: Remarks,
): readonly Workload[] {
  checkDistinctDomains(workloads);
  const hasRoutes = workloads.some((one) => routesOf(one).length > 0);
  const site = hasRoutes ? undefined : workloads.find((one) => webPortOf(one));
  return workloads.map((workload) => {
    const web = workload === site ? webPortOf(workload) : undefined;
    const routes = web ? [{ path: "/", port: web.number }] : routesOf(workload);
    for (const { host } of routes.filter(({ hasCertificate }) => !hasCertificate)) {
      const text = `is public over HTTP at ${host ?? "every name of the servers"}: x-domain gives it HTTPS`;
      remarks.addNote(workload.path, text);
    }
    if (workload.network?.pod.hostNetwork) {
      const text = "makes every port public on which the service listens";
      remarks.addWarning(`${workload.path}.network_mode`, text);
    }
    const routed = { ...workload, routes };
    return { ...routed, ports: workload.ports.map((port) => portOnServers(port, routed, remarks)) };
  });
}

function checkDistinctDomains(workloads: readonly Workload[]): void {
  const owners = new Map<string | undefined, string>();
  for (const { path, production } of workloads) {
    for (const { host } of production?.domains ?? []) {
      const owner = owners.get(host);
      if (owner !== undefined)
        throw new ImportError(
          `${path}.x-domain is "${host}", expected another domain than ${owner}`,
        );
      owners.set(host, path);
    }
  }
}

/** A domain that already has routes, for example from Traefik's labels, keeps their paths and guards. */
function routesOf({ routes, production }: Workload): readonly Route[] {
  const domains = production?.domains ?? [];
  const hasHost = (list: readonly Route[], { host }: Route): boolean =>
    list.some((one) => one.host === host);
  return [
    ...domains.filter((domain) => !hasHost(routes, domain)),
    ...routes.map((route) =>
      hasHost(domains, route) ? { ...route, hasCertificate: true } : route,
    ),
  ];
}

function webPortOf({ ports }: Workload): WorkloadPort | undefined {
  return ports.find(
    ({ isPublic, protocol, published }) =>
      isPublic && protocol === "TCP" && published?.number === HTTP,
  );
}

function portOnServers(port: WorkloadPort, workload: Workload, remarks: Remarks): WorkloadPort {
  const { published, ...inner } = port;
  if (!port.isPublic && published?.hostIp === undefined) return inner;
  const at = `${workload.path}.ports`;
  const outer = published?.number;
  if (outer !== undefined && workload.production?.publicPorts.includes(outer)) {
    const { hostIp } = published ?? {};
    const text = hostIp
      ? `answers only at ${hostIp}, while that server runs`
      : "is public on each server that runs";
    remarks.addNote(at, `${outer} ${text} the service`);
    return { ...inner, hostPort: outer, hostIp };
  }
  const text = `${outer ?? port.number} is not opened on the servers`;
  if (workload.routes.some((route) => route.port === port.number)) {
    if (outer !== HTTP) remarks.addNote(at, `${text}: the site answers at ${HTTP} and ${HTTPS}`);
  } else if (outer === HTTP || outer === HTTPS) {
    remarks.addWarning(at, `${outer} belongs to the ingress, which only serves x-domain`);
  } else {
    remarks.addNote(at, `${text}: x-domain or x-publish makes it public`);
  }
  return { ...inner, isPublic: false };
}
