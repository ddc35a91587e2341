/** Starts a DNS server for the names in a cluster. Queries for all other names are forwarded. */
import type { SocketAddress } from "@sagong/api/meta";
import {
  type ComponentDependencies,
  ControllerContext,
  PublishedService,
  type RunningComponent,
} from "@sagong/client/controller";
import type { DnsAddOns } from "./add-ons.ts";
import { DnsMetrics } from "./dns-metrics.ts";
import { informerDirectory, podsWithAddress } from "./informer-directory.ts";
import { BY_SENDER_ADDRESS, isStranger } from "./is-stranger.ts";
import { DnsListener } from "./listener.ts";
import { Responder } from "./responder.ts";
import { Forwarder, systemServers } from "./upstream/forwarder.ts";
import { ClusterZone } from "./zone/cluster-zone.ts";

export const DNS_DEFAULTS = {
  clusterDomain: "cluster.local",
  port: 10_053,
  metricsPort: 9_153,
} as const;

export interface DnsOptions {
  readonly addOns?: DnsAddOns | undefined;
  /** Address to listen on. Port 0: any free port. */
  readonly listen: SocketAddress;
  readonly clusterDomain?: string | undefined;
  /**
   * Upstream servers for all other names. Default: the servers that the machine uses. Empty: such
   * queries are refused.
   */
  readonly upstream?: readonly SocketAddress[] | undefined;
  /**
   * Cluster IP of the service `kube-dns`, which pods use with port 53. The server maintains this
   * service. Default: no service.
   */
  readonly clusterIp?: string | undefined;
  /**
   * Name of this node. Only needed if other nodes serve the same service; see `PublishedService`.
   */
  readonly nodeName?: string | undefined;
  /** Address that serves `/metrics`. Undefined: none. */
  readonly metricsAt?: SocketAddress | undefined;
}

export interface RunningDns extends RunningComponent {
  readonly address: SocketAddress;
  /**
   * Resolves when the informers have synced. Until then queries get the response "server failure".
   */
  readonly synced: Promise<void>;
  /** Resolves when the service for pods was created or refused. */
  readonly published: Promise<void>;
  /** Undefined if no metrics are served. */
  readonly metricsPort: number | undefined;
}

/** Starts the server. Rejects if the address is in use. */
export async function startDns(
  {
    listen,
    clusterDomain = DNS_DEFAULTS.clusterDomain,
    upstream,
    metricsAt,
    addOns,
    ...published
  }: DnsOptions,
  dependencies: ComponentDependencies,
): Promise<RunningDns> {
  const { clock, logger, random } = dependencies;
  const context = new ControllerContext(dependencies);
  let isReady = false;
  const pods = podsWithAddress(context, addOns);
  const directory = informerDirectory(context, pods);
  const zone = new ClusterZone(clusterDomain.toLowerCase(), directory);
  const peers = addOns?.openPrivateNames(zone.name, pods, directory);
  // Excludes our own address, which would cause a loop if the machine uses this server.
  const servers = (): readonly SocketAddress[] =>
    (upstream ?? systemServers()).filter(
      ({ host, port }) => host !== listener.address.host || port !== listener.address.port,
    );
  const forwarder = upstream?.length === 0 ? undefined : new Forwarder(servers, { clock });
  const metrics = new DnsMetrics({ clock, host: listen.host, cache: forwarder?.cache });
  const around = { forwarder, clock, random, logger, metrics };
  const senders = pods.index(BY_SENDER_ADDRESS);
  const isOfCluster = (address: string): boolean => address === listen.host || senders.has(address);
  const responder = new Responder({
    zone,
    peers,
    isReady: () => isReady,
    isStranger: (sender) => isStranger(sender, isOfCluster),
    ...around,
  });
  const service = published.clusterIp === undefined ? undefined : dnsService(context, published);
  const listener = await DnsListener.open(
    listen,
    (message, protocol, from) => {
      service?.recordUse();
      return responder.answer(message, protocol, from);
    },
    { logger },
  ).catch(async (error: unknown) => {
    await context.close();
    throw error;
  });
  const metricsServer = metricsAt && (await metrics.serve(metricsAt, { logger }));
  const { host: address, port } = listener.address;
  service?.setAddress({ address, ports: { dns: port, "dns-tcp": port } });
  const synced = context.waitForSync().then(() => {
    isReady = true;
    service?.start();
    logger.info("DNS server is listening", { address, port });
  });
  return {
    address: listener.address,
    metricsPort: metricsServer?.port,
    synced,
    published: synced.then(() => service?.tried),
    close: async () => {
      await service?.withdraw();
      forwarder?.close();
      await service?.close();
      await listener.close();
      await metricsServer?.close();
      await context.close();
    },
  };
}

/** The service with its usual name, labels and ports. */
function dnsService(
  context: ControllerContext,
  { clusterIp, nodeName }: Pick<DnsOptions, "clusterIp" | "nodeName">,
): PublishedService {
  return new PublishedService(context, {
    nodeName,
    namespace: "kube-system",
    name: "kube-dns",
    labels: { "k8s-app": "kube-dns" },
    spec: { clusterIP: clusterIp },
    ports: [
      { name: "dns", protocol: "UDP", port: 53 },
      { name: "dns-tcp", port: 53 },
    ],
  });
}
