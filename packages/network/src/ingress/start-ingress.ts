/**
 * Starts the ingress controller, which forwards external requests to services. Pure functions in
 * the folder `routes` make the routing decisions. The folder `http` carries them out.
 */
import { networkInterfaces } from "node:os";
import { errorText, sleep } from "@sagong/base";
import type { ComponentDependencies, RunningComponent } from "@sagong/client/controller";
import { closeDetour, openDetour } from "../nftables/port-detour.ts";
import type { IngressAddOns } from "./add-ons.ts";
import { createDefaultPair } from "./http/certificates.ts";
import { IngressStatus } from "./ingress-status.ts";
import { type OpenIngress, openIngress } from "./open-ingress.ts";
import type { Entry } from "./routes/route.ts";

export const INGRESS_DEFAULTS = {
  hosts: ["127.0.0.1"],
  httpPort: 10_080,
  httpsPort: 10_443,
  graceMs: 5_000,
} as const;

/** Maximum time for clients to leave their connections to the public ports. */
const LEAVE_MS = 3_000;
const LEAVE_POLL_MS = 500;

export interface IngressOptions {
  /**
   * IP addresses to listen on. The last one is published in the cluster. 0.0.0.0 and :: stand for
   * all addresses of the machine.
   */
  readonly hosts?: readonly string[] | undefined;
  /** Port for HTTP. 0: any free port. */
  readonly httpPort?: number | undefined;
  readonly httpsPort?: number | undefined;
  /** IP addresses at which ports 80 and 443 are opened as well. Default: none. */
  readonly publicHosts?: readonly string[] | undefined;
  /** Time that running requests have to finish after `close`. */
  readonly graceMs?: number | undefined;
  /**
   * Name of this node. Only needed if other nodes serve the same ingresses; see `PublishedService`.
   */
  readonly nodeName?: string | undefined;
  readonly addOns?: IngressAddOns | undefined;
}

export interface RunningIngress extends RunningComponent {
  /** The open ports. A port that another program uses is missing and will be tried again. */
  readonly ports: Readonly<Partial<Record<Entry, number>>>;
  /** Resolves when the informers have synced. Until then the ports are closed, or every response has the status 503. */
  readonly synced: Promise<void>;
}

export async function startIngress(
  {
    hosts = INGRESS_DEFAULTS.hosts,
    httpPort = INGRESS_DEFAULTS.httpPort,
    httpsPort = INGRESS_DEFAULTS.httpsPort,
    graceMs = INGRESS_DEFAULTS.graceMs,
    publicHosts,
    nodeName,
    addOns,
  }: IngressOptions,
  dependencies: ComponentDependencies,
): Promise<RunningIngress> {
  const { clock, logger } = dependencies;
  const defaultPair = createDefaultPair({ clock });
  let ports: RunningIngress["ports"] = {};
  const parts = openIngress(
    {
      hosts,
      publicHosts,
      ports: { http: httpPort, https: httpsPort },
      nodeName,
      addOns,
      defaultPair,
      onListening: (open) => {
        ports = open;
        parts.service.setAddress({ address: reachableAddress(hosts.at(-1)), ports: open });
      },
    },
    dependencies,
  );
  const { context, server, service } = parts;
  const status = new IngressStatus(context, service, parts.annotations);
  // With other nodes, the ports stay closed until the routes are known. A load balancer then chooses
  // another node, instead of passing on the status 503.
  const listensLate = nodeName !== undefined;
  if (!listensLate) await server.listen();
  const closing = new AbortController();
  const hasDetour = listensLate && publicHosts !== undefined;
  const warn = (error: unknown): void =>
    logger.warn("cannot change the detour of ports 80 and 443", { error: errorText(error) });
  const start = async (): Promise<void> => {
    await parts.synced(closing.signal);
    if (listensLate) await server.listen();
    if (hasDetour && !closing.signal.aborted) await closeDetour().catch(warn);
    service.start();
    status.start();
  };
  const synced = start();
  synced.catch((error: unknown) => {
    if (!closing.signal.aborted)
      logger.error("ingress did not start: retrying", { error: errorText(error) });
  });
  return {
    get ports() {
      return ports;
    },
    synced,
    close: async () => {
      closing.abort(new Error("closed"));
      for (const port of server.openPorts) {
        if (!port.isExtra) port.server.on("connection", () => service.recordUse());
      }
      const diverted = hasDetour ? divertClients(parts).catch(warn) : undefined;
      await Promise.all([service.withdraw(), diverted]);
      await server.close(graceMs);
      await status.close();
      await parts.close();
    },
  };
}

/** Closing an idle connection could cross a request, so active clients are asked to leave first. */
async function divertClients({
  server,
  service,
  context,
  checksClients,
}: OpenIngress): Promise<void> {
  const ports = server.publicPorts;
  if (ports.length === 0) return;
  // A neighbour sees this machine as the client, and a list of private ranges would admit it.
  await openDetour({ ports, neighbours: checksClients() ? [] : service.otherAddresses });
  server.shedConnections();
  for (let ms = 0; ms < LEAVE_MS && (ms === 0 || server.connections > 0); ms += LEAVE_POLL_MS)
    await sleep(context.clock, LEAVE_POLL_MS);
}

/**
 * Returns the address to publish for a listening address. For a wildcard address, returns the first
 * address that other machines can reach.
 */
function reachableAddress(host = "127.0.0.1"): string {
  if (host !== "0.0.0.0" && host !== "::") return host;
  const family = host === "::" ? "IPv6" : "IPv4";
  const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
  const found = all.find((one) => !one.internal && one.family === family);
  return found?.address ?? (family === "IPv6" ? "::1" : "127.0.0.1");
}
