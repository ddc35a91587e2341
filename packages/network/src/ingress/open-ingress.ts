/** The parts of an ingress: client connections, and informers for routes, endpoints and certificates. */
import { SECRETS } from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { Gateway } from "@sagong/api/gen/gateway-v1";
import type { Ingress } from "@sagong/api/gen/networking-v1";
import { browserPortOf } from "@sagong/base";
import {
  type ComponentDependencies,
  ControllerContext,
  PublishedService,
} from "@sagong/client/controller";
import type { KeyPair } from "@sagong/client/pki";
import type { IngressAddOns } from "./add-ons.ts";
import { discoverGatewayApi, GatewayInformers, TLS_SECRETS } from "./gateway-informers.ts";
import { Certificates } from "./http/certificates.ts";
import { ConnectionPool } from "./http/connection-pool.ts";
import { Http2Client } from "./http/http2-client.ts";
import { IngressServer, type IngressServerOptions } from "./http/ingress-server.ts";
import { RequestHandler } from "./http/request-handler.ts";
import type { IngressAnnotations } from "./ingress-annotations.ts";
import { publicAddresses } from "./ingress-status.ts";
import { RouteInformers } from "./route-informers.ts";

export interface OpenIngressOptions extends Pick<
  IngressServerOptions,
  "hosts" | "publicHosts" | "ports" | "onListening"
> {
  readonly nodeName?: string | undefined;
  readonly addOns: IngressAddOns | undefined;
  /** The certificate for hosts that have no certificate of their own. */
  readonly defaultPair: () => KeyPair;
}

export interface OpenIngress {
  readonly context: ControllerContext;
  readonly server: IngressServer;
  /** The service of the ingress. It is only published after its `start`. */
  readonly service: PublishedService;
  readonly annotations: IngressAnnotations;
  /** Whether a route depends on the client's address. */
  readonly checksClients: () => boolean;
  /** Resolves when the routes are known. Until then every response has the status 503. */
  synced(signal: AbortSignal): Promise<void>;
  /** Closes the other parts. Called after the server was closed. */
  close(): Promise<void>;
}

export function openIngress(
  { hosts, publicHosts, ports, nodeName, defaultPair, onListening, addOns }: OpenIngressOptions,
  dependencies: ComponentDependencies,
): OpenIngress {
  const { clock, logger } = dependencies;
  const context = new ControllerContext(dependencies);
  const secrets = context.informer(SECRETS, TLS_SECRETS);
  const certificates = new Certificates((key) => secrets.get(key), { logger });
  const httpsHostsOf = (object: Ingress | Gateway): readonly string[] =>
    addOns?.httpsHostsOf(object, (key) => secrets.get(key)) ?? [];
  const routes = new RouteInformers(context, {
    httpsHostsOf,
    onCertificates: (uses) => certificates.setCertificateUses(uses),
  });
  const service = new PublishedService(context, {
    namespace: "kube-system",
    name: "sagong-ingress",
    nodeName,
    spec: { type: "LoadBalancer" },
    ports: [
      { name: "http", port: 80 },
      { name: "https", port: 443 },
    ],
  });
  const http1 = new ConnectionPool({ clock });
  const http2 = new Http2Client({ clock });
  let open: ReturnType<typeof nodePortsOf> = {};
  const handler = new RequestHandler({
    ...dependencies,
    table: () => routes.table,
    endpointsOf: (key) => routes.endpointsOf(key),
    doors: () => [
      open,
      { ...open, http: browserPortOf(open["http"] ?? 0) },
      nodePortsOf(service.service),
    ],
    reserved: addOns?.openReservedPaths(dependencies),
    askHttp1: http1.ask,
    askHttp2: http2.ask,
  });
  const server = new IngressServer(
    {
      hosts,
      publicHosts,
      ports,
      tls: {
        ...defaultPair(),
        current: defaultPair,
        contextOf: (name) => certificates.contextOf(name),
      },
      handle: (exchange) => handler.handle(exchange),
      onListening: (now) => {
        open = now;
        onListening(now);
      },
    },
    { clock, logger },
  );
  let gateways: GatewayInformers | undefined;
  return {
    context,
    server,
    service,
    annotations: routes.annotations,
    checksClients: () => routes.table?.checksClients ?? false,
    synced: async (signal) => {
      const api = await discoverGatewayApi(context, signal);
      if (api) {
        const addresses = (): readonly string[] => publicAddresses(service);
        gateways = new GatewayInformers(context, { ...api, addresses, httpsHostsOf });
      }
      await context.waitForSync(signal);
      await gateways?.prepare();
      await routes.prepare();
      routes.start(gateways);
    },
    close: async () => {
      http1.close();
      http2.close();
      await gateways?.close();
      await routes.annotations.close();
      await service.close();
      await context.close();
    },
  };
}

function nodePortsOf(service: Service | undefined): Readonly<Record<string, number | undefined>> {
  const ports = service?.spec?.ports ?? [];
  return Object.fromEntries(ports.map(({ name, nodePort }) => [name, nodePort]));
}
