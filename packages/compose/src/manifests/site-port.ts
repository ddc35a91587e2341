/**
 * On servers, a route leads to a container port by its name, through a Service of its own. Old and
 * new pods then each get requests at their own number, and a new number changes no route. Pure.
 */
import type { Workload } from "../workload.ts";

export const SITE_PORT_NAME = "http";
export const SITE_SERVICE_PORT = 80;

/** The number of the named port: the only port with routes, or else that of `x-domain`. */
export function sitePortOf({ production, network, routes }: Workload): number | undefined {
  if (!production || !network || network.isJoined || network.reach === "nothing") return undefined;
  const routed = [...new Set(routes.map(({ port }) => port))];
  return routed.find((port) => routed.length === 1 || port === production.domains[0]?.port);
}
