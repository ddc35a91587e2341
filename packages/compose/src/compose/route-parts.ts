/** Checks hosts, paths and ports of routes against what an Ingress accepts. Pure. */
import { dnsSubdomainError, parseIp } from "@sagong/api/meta";

const MAX_PORT = 65_535;

export function isRouteHost(host: string): boolean {
  return !parseIp(host) && dnsSubdomainError(host.replace(/^\*\./, "a.")) === undefined;
}

/** Also rejects proxy-specific patterns such as `/{id}`. */
export function isRoutePath(path: string): boolean {
  return path.startsWith("/") && !/\/\/|\/\.\.?(?:\/|$)|%2f|[{}\s]/i.test(path);
}

/** Undefined if the text is not a port. */
export function parseRoutePort(text: string): number | undefined {
  const port = /^\d+$/.test(text) ? Number(text) : 0;
  return port > 0 && port <= MAX_PORT ? port : undefined;
}
