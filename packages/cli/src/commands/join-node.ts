/**
 * Runs a machine that has joined a cluster as a node. It runs a node agent, a service proxy, and a
 * load balancer that connects these two to a working API server.
 */
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { NODE_ADD_ONS } from "@sagong/addons/node";
import { SAGONG_BUILD } from "@sagong/base";
import { exitOnRestart, type Io, withActivity } from "@sagong/base/terminal";
import { RestConnection, RestObjectClient } from "@sagong/client/rest";
import { watchPodCheck } from "@sagong/doctor";
import {
  ApiBalancer,
  startServerDiscovery,
  readServers,
  SERVER_NAME,
} from "@sagong/network/balancer";
import { startProxy } from "@sagong/network/proxy";
import { hostEnvironment, type NodeAgent, requireWireguard, startNodeAgent } from "@sagong/node";
import { nodeStoreFolder, readDockerConfig } from "@sagong/node/images";
import {
  hostSecrets,
  openNodeRuntime,
  readNetworkList,
  requirePodNetworks,
} from "@sagong/node/runtime";
import {
  joinCluster,
  type JoinedNode,
  startCertificateRenewal,
  createNodeTlsReader,
  nodeCertificateSerials,
  serversFileOf,
  readServingCertificate,
} from "@sagong/orchestrator/joining";
import {
  Firewall,
  hostOfUrl,
  recordUserFiles,
  lockDataDir,
  MachineTasks,
  markReady,
  markStopping,
  POD_SHUTDOWN_MS,
  type Protection,
  updateProtection,
  waitForRelease,
} from "@sagong/orchestrator/parts";
import { hostProcessesAdvice } from "../daemon/host-processes-flag.ts";
import type { KeepingFlags } from "../daemon/kept-flags.ts";
import type { RunningDaemon, DaemonDependencies } from "../daemon/run-daemon.ts";
import { runtimeChoice, type RuntimeFlags } from "../daemon/runtime-flags.ts";

export interface NodeFlags extends RuntimeFlags, Protection, KeepingFlags {
  readonly token?: string;
  readonly discoveryTokenCaCertHash?: readonly string[];
  readonly nodeName?: string;
  readonly address?: string;
  readonly history?: number;
  readonly port: number;
  readonly cniBinDir: readonly string[];
}

export interface NodeDependencies {
  readonly around: DaemonDependencies;
  readonly io: Io;
}

const LOOPBACK = "127.0.0.1";
/**
 * Number of parts that must keep running so that a leaving machine can report its stop. These parts
 * start first: load balancer, client, server list and machine tasks.
 */
const REPORTING_PARTS = 4;
/** Default port of kube-proxy's health checks. */
const PROXY_HEALTH_PORT = 10_256;

/**
 * Locks the node's folder while the node runs, so that a second `sagong join` does not disturb it.
 */
export async function runNode(
  server: string | undefined,
  flags: NodeFlags & { readonly dataDir: string },
  dependencies: NodeDependencies,
): Promise<RunningDaemon> {
  const { dataDir } = flags;
  const { clock } = dependencies.around;
  exitOnRestart(dependencies.io.signal);
  await waitForRelease(dataDir, { clock, signal: dependencies.io.signal });
  // `sagong uninstall` must not delete files that were in the folder before.
  if (!["membership.json", "runtime"].some((name) => existsSync(join(dataDir, name))))
    recordUserFiles(dataDir);
  let release = existsSync(dataDir) ? lockDataDir(dataDir) : undefined;
  try {
    const node = await startNode(server, flags, dependencies);
    release ??= lockDataDir(dataDir);
    markReady(dataDir);
    const close = async (): Promise<void> => {
      markStopping(dataDir);
      await node.close();
      release?.();
    };
    return { ...node, close };
  } catch (error) {
    release?.();
    throw error;
  }
}

async function startNode(
  server: string | undefined,
  flags: NodeFlags & { readonly dataDir: string },
  { around, io }: NodeDependencies,
): Promise<RunningDaemon> {
  const { clock } = around;
  const { dataDir } = flags;
  requirePodNetworks({ binDirs: flags.cniBinDir });
  if (flags.encrypt) requireWireguard();
  const node = await withActivity(io, "Joining the cluster", () =>
    joinCluster(
      {
        ...flags,
        endpoint: server,
        hashes: flags.discoveryTokenCaCertHash,
        hostname: hostname().toLowerCase(),
      },
      { clock, signal: io.signal, say: (sentence) => io.err(`${sentence}\n`) },
    ),
  );
  const { nodeName, address, settings, machineId = "" } = node;
  const { server: known } = node.config;
  const current = createNodeTlsReader(dataDir, node);
  const ca = (): string => current().ca ?? "";
  const file = serversFileOf(dataDir);
  const servers = [...new Set([known, ...readServers(file)])];
  const balancer = await ApiBalancer.listen({ host: LOOPBACK, port: 0, servers, ca }, around);
  const { url } = balancer;
  const connection = new RestConnection(
    { ...node.config, server: url, tlsServerName: SERVER_NAME },
    { currentCertificate: current },
  );
  const client = new RestObjectClient(connection);
  const parts: RunningDaemon[] = [balancer, client];
  const closeTo = async (count: number): Promise<void> => {
    while (parts.length > count) await parts.pop()?.close();
  };
  const close = (): Promise<void> => closeTo(0);
  parts.push({
    close: startServerDiscovery(
      { file, preferred: undefined, joined: known },
      { ...around, balancer, client },
    ),
  });
  const tasks = new MachineTasks(
    {
      nodeName,
      machineId,
      isControlPlane: false,
      dataDir,
      certificates: () => nodeCertificateSerials(dataDir),
    },
    { ...around, client, leave: () => closeTo(REPORTING_PARTS) },
  );
  parts.push(tasks);
  try {
    await updateProtection(dataDir, flags.kept);
    if (flags.firewall) {
      const ports = { tcpPorts: [flags.port, flags.port - 1, PROXY_HEALTH_PORT], udpPorts: [] };
      const peers = { allowed: flags.firewallAllow ?? [], firstPeers: servers.map(hostOfUrl) };
      const options = { ...settings, ...ports, ...peers, dataDir, nodeName };
      parts.push(await Firewall.start(options, { ...around, client }));
    }
    parts.push(
      await startProxy(
        {
          nodeName,
          mode: "nftables",
          nodePortAddresses: ["0.0.0.0/0", "::/0"],
          clusterRanges: settings.podIps?.split(",") ?? [],
          tableName: `sagong-node-${flags.port}`,
          cleanupOnExit: true,
          // If the agent uses its default port, this is kube-proxy's usual port.
          figures: { host: address, port: flags.port - 1 },
          optional: optionalProxyPorts(address, flags.port),
        },
        { ...around, client },
      ),
    );
    const agent = await startAgent(node, flags, { around, io, client });
    parts.push(agent);
    const end = startCertificateRenewal(dataDir, node, { ...around, agent, client });
    parts.push({ close: end });
    const runtime = runtimeChoice(flags);
    const check = { dataDir, network: "pods", runtime, node: nodeName } as const;
    const say = (text: string): void => io.err(`${text}\n`);
    parts.push(watchPodCheck({ ...check, ask: () => agent.checkPods() }, { io, clock, say }));
  } catch (error) {
    await close();
    throw error;
  }
  io.out(
    `Node ${nodeName} (${address}) has joined ${node.endpoint}. Ctrl-C stops it with its pods; \`sagong join\` starts it again.\n${hostProcessesAdvice(runtimeChoice(flags))}`,
  );
  return { close, lost: tasks.removed };
}

async function startAgent(
  node: JoinedNode,
  flags: NodeFlags & { readonly dataDir: string },
  { around, io, client }: NodeDependencies & { readonly client: RestObjectClient },
): Promise<NodeAgent> {
  const { nodeName, address, settings, config } = node;
  const { caData: ca = "", certData: cert = "", keyData: key = "" } = config;
  const { dataDir, port, cniBinDir: binDirs } = flags;
  const containerRuntime = runtimeChoice(flags);
  const confDir = join(dataDir, "cni");
  const runtime = await openNodeRuntime(
    {
      ...containerRuntime,
      rootDir: join(dataDir, "runtime"),
      imageDir: nodeStoreFolder(io.env, dataDir),
      secrets: hostSecrets(io.env),
      network: { confDir, binDirs },
    },
    around,
  );
  // Requests for logs and exec do not work before the server has its own certificate.
  const pair = readServingCertificate(dataDir, { address, clock: around.clock }) ?? { cert, key };
  return startNodeAgent(
    {
      nodeName,
      dataDir,
      address,
      port,
      tls: { ca, ...pair },
      readClientCertificate: createNodeTlsReader(dataDir, node),
      network: { hasRoutes: !readNetworkList(confDir), encrypt: flags.encrypt },
      clusterDns: settings.clusterDns,
      clusterDomain: settings.dnsDomain,
      agentVersion: SAGONG_BUILD,
      shutdownGraceMs: POD_SHUTDOWN_MS,
      hostEnv: hostEnvironment(io.env),
      registries: containerRuntime.registries,
      hostProcesses: containerRuntime.hostProcesses,
      keptLogBytes: containerRuntime.keptLogBytes,
      historyMs: flags.history,
      readDockerConfig: () => readDockerConfig(io.env),
    },
    { ...around, client, runtime, addOns: NODE_ADD_ONS },
  ).catch(async (error: unknown) => {
    await runtime.close();
    throw error;
  });
}

/** kube-proxy's health port for load balancers, and both of its ports for programs of this machine. */
function optionalProxyPorts(
  address: string,
  agentPort: number,
): Parameters<typeof startProxy>[0]["optional"] {
  const hosts = [...new Set([address, "127.0.0.1"])];
  return {
    health: hosts.map((host) => ({ host, port: PROXY_HEALTH_PORT })),
    figures: hosts.slice(1).map((host) => ({ host, port: agentPort - 1 })),
  };
}
