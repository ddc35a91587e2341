/** Creates the Ingresses for the routes of a workload. Pure. */
import type { HTTPIngressPath, Ingress } from "@sagong/api/gen/networking-v1";
import type { Route, Workload } from "../workload.js";

/** Sagong and Traefik refuse requests to an Ingress if they lack one of its middlewares. */
const MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares";

/** Routes with different guards need separate Ingresses, because an annotation covers all paths. */
export function ingressesOf(workload: Workload): readonly Ingress[] {
  const guardsOf = ({ guards = [] }: Route): string => guards.join(",");
  return [...new Set(workload.routes.map(guardsOf))].map((guards, at) => {
    const routes = workload.routes.filter((route) => guardsOf(route) === guards);
    return {
      apiVersion: "networking.k8s.io/v1",
      kind: "Ingress",
      metadata: {
        // No workload has a dot in its name.
        name: at === 0 ? workload.name : `${workload.name}.${at + 1}`,
        ...(guards === "" ? {} : { annotations: { [MIDDLEWARES]: guards } }),
      },
      spec: {
        rules: [...new Set(routes.map(({ host }) => host))].map((host) => ({
          ...(host === undefined ? {} : { host }),
          http: {
            paths: routes.filter((one) => one.host === host).map((one) => pathOf(one, workload)),
          },
        })),
      },
    };
  });
}

function pathOf({ path, port, isExact }: Route, { name, ports }: Workload): HTTPIngressPath {
  const number = ports.find((one) => one.number === port)?.servicePort ?? port;
  return {
    path,
    pathType: isExact ? "Exact" : "Prefix",
    backend: { service: { name, port: { number } } },
  };
}
