/** Finds HTTP routes from outside in the settings for common reverse proxies. */
import type { Route, Variable, WorkloadPort } from "../workload.js";

const HTTP = 80;

export function routesOf(
  labels: Readonly<Record<string, string>>,
  variables: readonly Variable[],
  ports: readonly WorkloadPort[],
): readonly Route[] {
  const valueOf = (name: string): string | undefined =>
    variables.find((variable) => variable.name === name)?.value;
  const usual = ports[0]?.number ?? HTTP;
  // Variables of nginx-proxy.
  const hosts = (valueOf("VIRTUAL_HOST") ?? "").split(",").map((host) => host.trim());
  const port = Number(valueOf("VIRTUAL_PORT") ?? usual);
  return [
    ...hosts.filter(isHost).map((host) => ({ host, path: valueOf("VIRTUAL_PATH") ?? "/", port })),
    ...traefikRoutes(labels, usual),
  ];
}

/** Parses rules such as ``Host(`a`) && PathPrefix(`/b`)``. */
function traefikRoutes(labels: Readonly<Record<string, string>>, usual: number): readonly Route[] {
  const entries = Object.entries(labels);
  const port = entries.find(([name]) => /^traefik\.http\.services\..+\.server\.port$/.test(name));
  const found = entries
    .filter(([name]) => /^traefik\.http\.routers\.[^.]+\.rule$/.test(name))
    .flatMap(([, rule]) => {
      const path = /PathPrefix\(\s*[`'"]([^`'"]+)/.exec(rule)?.[1] ?? "/";
      const hosts = [...rule.matchAll(/\bHost\(([^)]*)\)/g)].flatMap(([, names = ""]) =>
        [...names.matchAll(/[`'"]([^`'"]+)[`'"]/g)].map(([, host = ""]) => host),
      );
      return hosts.filter(isHost).map((host) => ({ host, path, port: Number(port?.[1] ?? usual) }));
    });
  // There are often two routers with the same rule, for HTTP and HTTPS.
  return [...new Map(found.map((route) => [`${route.host}${route.path}`, route])).values()];
}

const isHost = (text: string): boolean => /^(?:\*\.)?[a-z0-9][a-z0-9.-]*$/.test(text);
