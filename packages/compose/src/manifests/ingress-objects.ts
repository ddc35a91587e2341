/** Creates the Ingresses for the routes of a workload. Pure. */
import { TLS_ACME } from "@sagong/addons/annotations";
import type { HTTPIngressPath, Ingress, IngressTLS } from "@sagong/api/gen/networking-v1";
import type { Route, Workload } from "../workload.ts";
import { SITE_SERVICE_PORT, sitePortOf } from "./site-port.ts";

/** Sagong and Traefik refuse requests to an Ingress if they lack one of its middlewares. */
const MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares";
/** Redirects HTTP from the start. `TLS_ACME` alone does so only when the certificate exists. */
const SSL_REDIRECT = "nginx.ingress.kubernetes.io/ssl-redirect";
/** Leaves room for a suffix in the 253 characters of a Secret's name. */
const HOST_CHARACTERS_MAX = 249;

/** Routes with different annotations need separate Ingresses, because these cover all paths. */
export function ingressesOf(workload: Workload): readonly Ingress[] {
  const groupOf = (route: Route): string => JSON.stringify(annotationsOf(route));
  return [...new Set(workload.routes.map(groupOf))].map((group, at) => {
    const routes = workload.routes.filter((route) => groupOf(route) === group);
    const [annotations = {}] = routes.map(annotationsOf);
    const hosts = [...new Set(routes.map(({ host }) => host))];
    return {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: {
        // No workload has a dot in its name.
        name: at === 0 ? workload.name : `${workload.name}.${at + 1}`,
        ...(Object.keys(annotations).length > 0 ? { annotations } : {}),
      },
      spec: {
        ...(TLS_ACME in annotations ? { tls: hosts.map(certificateOf) } : {}),
        rules: hosts.map((host) => ({
          ...(host === undefined ? {} : { host }),
          http: {
            paths: routes.filter((one) => one.host === host).map((one) => pathOf(one, workload)),
          },
        })),
      },
    };
  });
}

function annotationsOf({ guards = [], hasCertificate }: Route): Readonly<Record<string, string>> {
  return {
    ...(guards.length > 0 ? { [MIDDLEWARES]: guards.join(",") } : {}),
    ...(hasCertificate ? { [TLS_ACME]: "true", [SSL_REDIRECT]: "true" } : {}),
  };
}

/** Each host has its own certificate, so that a wrong DNS record of one does not block the others. */
function certificateOf(host = ""): IngressTLS {
  return {
    hosts: [host],
    secretName: `${host.slice(-HOST_CHARACTERS_MAX).replace(/^\W+/, "")}-tls`,
  };
}

function pathOf({ path, port, isExact }: Route, workload: Workload): HTTPIngressPath {
  const { name, ports, network } = workload;
  const number = ports.find((one) => one.number === port)?.servicePort ?? port;
  const service =
    network && port === sitePortOf(workload)
      ? { name: network.publicName, port: { number: SITE_SERVICE_PORT } }
      : { name, port: { number } };
  return { path, pathType: isExact ? "Exact" : "Prefix", backend: { service } };
}
