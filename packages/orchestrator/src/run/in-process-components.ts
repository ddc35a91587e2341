/**
 * Starts each component of a cluster in this process, with the options that follow from the layout.
 * `../layout/component-commands.ts` contains the same settings as flags, for components in processes of
 * their own.
 */
import { join } from "node:path";
import type { User } from "@sagong/api";
import { controllerUser } from "@sagong/api/access";
import { type RunningApiServer, startApiServer } from "@sagong/apiserver";
import {
  type Clock,
  type Logger,
  MetricsRegistry,
  type Random,
  SAGONG_BUILD,
  SAGONG_VERSION,
} from "@sagong/base";
import { registerBuildInfo, registerProcessMetrics } from "@sagong/base/real";
import {
  type ComponentServer,
  DelegatedAccess,
  startComponentServer,
} from "@sagong/client/controller";
import { openServiceAccountKey } from "@sagong/client/pki";
import {
  NODE_LIFECYCLE_DEFAULTS,
  NODE_MASK_SIZES,
  type NodeRangeSettings,
  startControllerManager,
} from "@sagong/controllers";
import { hostEnvironment, type NodeAgent, startNodeAgent } from "@sagong/node";
import { nodeStoreFolder, readDockerConfig } from "@sagong/node/images";
import { CNI_BIN_DIRS, hostSecrets, openNodeRuntime, readNetworkList } from "@sagong/node/runtime";
import { startScheduler } from "@sagong/scheduler";
import { loadSchedulerConfiguration } from "@sagong/scheduler/config";
import { readMachineRecord } from "../layout/cluster-record.ts";
import {
  cniConfDir,
  componentFlags,
  nodePortAddresses,
  otherNodes,
  localKubeconfig,
  serviceRangesToAdd,
  POD_SHUTDOWN_MS,
  proxyNode,
  proxyTable,
} from "../layout/component-commands.ts";
import { type ClusterLayout, HOST, type NodeLayout } from "../layout/layout.ts";
import { writeKubeconfigs } from "../layout/write-kubeconfigs.ts";
import type { ProgressReporter } from "./progress.ts";
import { agentCertificate } from "./renew-cluster-certificates.ts";
import type { ClusterAddOns, ClusterDependencies } from "./running-cluster.ts";
import type { LoopStart } from "./control-loops.ts";
import type { StartedMembers } from "./start-members.ts";
import { proxyHealthPortOf } from "../layout/ports.ts";

export interface Closable {
  close(): Promise<void>;
}

interface ComponentContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Common parameters of the components that start after the API server. */
export interface InProcessCluster extends ComponentContext {
  readonly layout: ClusterLayout;
  readonly api: RunningApiServer;
  readonly env: ClusterDependencies["env"];
  readonly addOns: ClusterAddOns;
  /**
   * The started components, in start order. The functions in this file append the components that
   * they start, except for the control loops.
   */
  readonly parts: Closable[];
}

interface ApiServerContext extends ComponentContext {
  readonly store: StartedMembers;
  readonly progress: ProgressReporter;
  readonly options: ClusterDependencies["apiServer"];
}

export async function runApiServer(
  layout: ClusterLayout,
  { store, progress, options, clock, random, logger }: ApiServerContext,
): Promise<RunningApiServer> {
  // Components in other processes join with these kubeconfigs.
  const { say } = progress;
  if (layout.isKept) await writeKubeconfigs(layout, { clock, say });
  return startApiServer(
    {
      ...options,
      storeChannels: store.channels(),
      pkiDir: layout.pkiDir,
      certSans: layout.certSans,
      kubeconfig: localKubeconfig(layout),
      sharesKeys: layout.machine !== undefined,
      readSharedFlags: async () => readMachineRecord(layout.dataDir)?.apiServerArgs,
      metricsFile: layout.metricsFile,
      bindAddress: layout.machine === undefined ? HOST : layout.address,
      objectHost: HOST,
      advertiseAddress: layout.podIps === undefined ? undefined : layout.address,
      securePort: layout.apiPort,
      extraSecurePort: layout.extraApiPort,
      objectPort: layout.isKept ? layout.objectPort : undefined,
      version: SAGONG_VERSION,
      flags: componentFlags(layout, "apiserver"),
      transport: layout.transport,
      runtimeConfig: layout.runtimeConfig,
      emulatedVersion: layout.emulatedVersion,
      historyMs: layout.historyMs,
      serviceRanges: { ips: layout.serviceIps },
    },
    { clock, random, logger: logger.with({ part: "apiserver" }) },
  );
}

export async function runNode(
  node: NodeLayout,
  { layout, api, env, parts, ...around }: InProcessCluster,
): Promise<NodeAgent> {
  const client = api.inProcessClient(componentUser(`system:node:${node.name}`, "system:nodes"));
  const logger = around.logger.with({ part: node.name });
  const runtime = await openNodeRuntime(
    {
      ...layout.containerRuntime,
      imageDir: nodeStoreFolder(env, node.dataDir),
      rootDir: join(node.dataDir, "runtime"),
      isNew: !layout.isKept,
      // Pods of a temporary cluster are part of a test, and use its files.
      secrets: layout.isKept ? hostSecrets(env) : undefined,
      ...(node.podCidr === undefined
        ? { network: { confDir: cniConfDir(node), binDirs: CNI_BIN_DIRS } }
        : { podCidr: node.podCidr }),
    },
    { ...around, logger },
  );
  const agent = await startNodeAgent(
    {
      nodeName: node.name,
      dataDir: node.dataDir,
      address: layout.address,
      port: node.port,
      tls: { ...(await agentCertificate(api.pki, node.name, layout)), ca: api.pki.ca },
      ...(node.podCidr === undefined
        ? {
            network: {
              hasRoutes: !readNetworkList(cniConfDir(node)),
              encrypt: layout.protection?.encrypt,
            },
          }
        : {
            podCidr: node.podCidr,
            refusesImages: layout.refusesImages,
            apiServer: { host: HOST, port: Number(new URL(api.url).port) },
          }),
      clusterDns: layout.podDns === undefined ? undefined : [layout.podDns],
      agentVersion: SAGONG_BUILD,
      flags: componentFlags(layout, node.name),
      shutdownGraceMs: shutdownMs(layout),
      registries: layout.containerRuntime.registries,
      hostProcesses: layout.containerRuntime.hostProcesses,
      keptLogBytes: layout.containerRuntime.keptLogBytes,
      historyMs: layout.historyMs,
      readDockerConfig: () => readDockerConfig(env),
      hostEnv: { ...hostEnvironment(env), ...(layout.isKept ? {} : homeEnvironment(env)) },
    },
    { ...around, logger, client, runtime, addOns: around.addOns.node },
  );
  parts.push(agent);
  return agent;
}

export interface ServedMetrics {
  readonly registry: MetricsRegistry;
  readonly server: ComponentServer;
}

/** Serves a component's metrics. Returns undefined in a temporary cluster, which has no port for them. */
export async function runMetricsServer(
  { name, port }: { readonly name: "scheduler" | "controller-manager"; readonly port: number },
  { layout, api, clock, parts }: InProcessCluster,
): Promise<ServedMetrics | undefined> {
  if (!layout.isKept) return undefined;
  const registry = new MetricsRegistry();
  registerProcessMetrics(registry, clock);
  registerBuildInfo(registry);
  const tls = { ...api.pki.apiServer, ca: api.pki.ca };
  const access = new DelegatedAccess({ client: api.inProcessClient(), clock });
  const server = await startComponentServer(
    {
      host: layout.metricsHost,
      port,
      tls,
      component: `kube-${name}`,
      flags: componentFlags(layout, name),
    },
    { metrics: registry, access, clock },
  );
  parts.push(server);
  return { registry, server };
}

export function runScheduler(
  metrics: MetricsRegistry | undefined,
  { layout, api, ...around }: InProcessCluster,
): Closable {
  const { schedulerConfig: file } = layout;
  const settings = file === undefined ? undefined : loadSchedulerConfiguration(file);
  const client = api.inProcessClient(componentUser("system:kube-scheduler"));
  const identity = `scheduler-${layout.machine ?? 1}`;
  return startScheduler({ identity, settings }, { ...around, client, metrics });
}

export function runControllers(
  metrics: MetricsRegistry | undefined,
  { isRestart, onStarted }: LoopStart,
  { layout, api, ...around }: InProcessCluster,
): Closable {
  const manager = componentUser("system:kube-controller-manager");
  const { proxyMode, loadBalancerIps } = layout;
  return startControllerManager(
    {
      onStarted,
      nodeLifecycle: { ...NODE_LIFECYCLE_DEFAULTS, areNodesAnnounced: isRestart },
      identity: `controller-manager-${layout.machine ?? 1}`,
      rootCa: () => api.pki.ca,
      signing: { authority: () => api.pki.authority },
      openTokenKey: () => openServiceAccountKey(layout.pkiDir),
      openNodeClient: async () => {
        const subject = { commonName: "system:kube-controller-manager", organization: "" };
        const pair = await api.pki.clientCertificate("controller-manager", subject);
        return { ...pair, ca: api.pki.ca };
      },
      addOns: around.addOns.controllers?.({ hasIngress: layout.isKept }), // Temporary clusters have no ingress.
      nodeRanges: nodeRanges(layout),
      loadBalancerPool: proxyMode === "none" ? undefined : loadBalancerIps.split(","),
    },
    {
      ...around,
      client: api.inProcessClient(manager),
      clientFor: (name) => api.inProcessClient(controllerUser(name), manager),
      metrics,
    },
  );
}

export async function runDns({ layout, api, parts, ...around }: InProcessCluster): Promise<void> {
  const { address: host, dnsPort: port, dnsServiceIp: clusterIp, machine: nodeName } = layout;
  const metricsAt = layout.isKept ? { host, port: layout.dnsMetricsPort } : undefined;
  const { startDns } = await import("@sagong/network/dns"); // Temporary clusters without services do not need it.
  const client = api.inProcessClient(componentUser("system:kube-dns"));
  const logger = around.logger.with({ part: "dns" });
  const dns = await startDns(
    {
      listen: { host, port },
      clusterIp,
      nodeName,
      metricsAt,
      addOns: await around.addOns.loadDns?.(),
    },
    { ...around, logger, client },
  );
  parts.push(dns);
  // When the proxy starts, it must already find the DNS service, so that the first DNS query of the
  // first pod is answered.
  await dns.published;
}

export async function runProxy({ layout, api, parts, ...around }: InProcessCluster): Promise<void> {
  const { startProxy } = await import("@sagong/network/proxy"); // Loaded on demand, see above.
  const client = api.inProcessClient(componentUser("system:kube-proxy"));
  const logger = around.logger.with({ part: "proxy" });
  const healthPort = proxyHealthPortOf(layout);
  const proxy = await startProxy(
    {
      nodeName: proxyNode(layout),
      otherNodes: otherNodes(layout),
      mode: layout.proxyMode === "nftables" ? "nftables" : "userspace",
      nodePortAddresses: nodePortAddresses(layout).split(","),
      clusterRanges: layout.podIps?.split(",") ?? [],
      ownRanges: serviceRangesToAdd(layout),
      tableName: proxyTable(layout),
      cleanupOnExit: true,
      health: healthPort === undefined ? undefined : { host: layout.metricsHost, port: healthPort },
      figures: layout.isKept ? { host: layout.metricsHost, port: layout.proxyPort } : undefined,
      flags: componentFlags(layout, "proxy"),
    },
    { ...around, logger, client },
  );
  parts.push(proxy);
  // nftables may fail for a long time. That must not prevent the cluster from starting.
  if (layout.proxyMode === "userspace") await proxy.synced;
}

export async function runIngress({
  layout,
  api,
  parts,
  ...around
}: InProcessCluster): Promise<void> {
  const { address, ingressPorts, publicHosts, machine: nodeName } = layout;
  const { http: httpPort, https: httpsPort } = ingressPorts;
  const { startIngress } = await import("@sagong/network/ingress"); // Loaded on demand, see above.
  const client = api.inProcessClient(componentUser("system:kube-ingress"));
  const logger = around.logger.with({ part: "ingress" });
  parts.push(
    await startIngress(
      {
        hosts: [...new Set([HOST, address])],
        httpPort,
        httpsPort,
        publicHosts,
        nodeName,
        addOns: around.addOns.ingress,
      },
      { ...around, logger, client },
    ),
  );
}

/** Address ranges for the nodes' pods. Undefined if each node already has its own range. */
function nodeRanges({ podIps, serviceIps }: ClusterLayout): NodeRangeSettings | undefined {
  if (podIps === undefined) return undefined;
  const clusterCidrs = podIps.split(",");
  return { clusterCidrs, maskSizes: NODE_MASK_SIZES, serviceCidrs: serviceIps.split(",") };
}

/** The identity that a component would get from its certificate if it ran as a separate process. */
function componentUser(name: string, ...groups: string[]): User {
  return { name, groups: [...groups, "system:authenticated"] };
}

function homeEnvironment({ HOME }: ClusterDependencies["env"]): Readonly<Record<string, string>> {
  return HOME === undefined ? {} : { HOME };
}

/**
 * Pods in a temporary cluster get no time to stop, because their folder is deleted anyway. Deleting
 * the folder also kills host processes, but containers that run from images must be stopped first.
 */
function shutdownMs({ isKept, containerRuntime }: ClusterLayout): number {
  if (isKept) return POD_SHUTDOWN_MS;
  return containerRuntime.kind === "process" ? 0 : 1;
}
