/** `sagong node`: the node agent. It uses the same certificate as a server and as a client. */
import { hostname } from "node:os";
import { join } from "node:path";
import { NODE_ADD_ONS } from "@sagong/addons/node";
import { type LogLevel, MetricsRegistry, SAGONG_BUILD } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { connectWithKubeconfig } from "@sagong/client";
import type { FlagTexts } from "@sagong/client/controller";
import { followCertificate } from "@sagong/client/pki";
import { KubeconfigError } from "@sagong/client/rest";
import {
  checkVerification,
  EVICTION_DEFAULTS,
  type EvictionOptions,
  hostEnvironment,
  type ImageVerification,
  parseGracePeriods,
  parseMinimumReclaim,
  parseThresholds,
  startNodeAgent,
  VERIFICATION_DEFAULT,
  VERIFICATION_POLICIES,
} from "@sagong/node";
import { nodeStoreFolder, readDockerConfig } from "@sagong/node/images";
import {
  CNI_BIN_DIRS,
  hostSecrets,
  openNodeRuntime,
  readHostUser,
  readNetworkList,
} from "@sagong/node/runtime";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import {
  createProgram,
  parseDurationFlag,
  parseIpAddress,
  logLevelOption,
  parseArguments,
  parsePortNumber,
  parseWholeNumber,
  parseCommaList,
} from "../command-line.ts";
import { nodeHistoryOption } from "../daemon/kept-logs-flag.ts";
import { type RunningDaemon, runDaemon, type DaemonDependencies } from "../daemon/run-daemon.ts";
import { addNodeFlags, runtimeChoice, type RuntimeFlags } from "../daemon/runtime-flags.ts";
import { recordFlags } from "../flag-texts.ts";

interface Flags extends RuntimeFlags {
  readonly kubeconfig: string;
  readonly nodeName: string;
  readonly dataDir: string;
  readonly address?: string;
  readonly nodeIp?: readonly string[];
  readonly port: number;
  readonly podCidr: string;
  readonly network?: "host" | "pods";
  readonly encrypt?: boolean;
  readonly cniConfDir: string;
  readonly cniBinDir: readonly string[];
  readonly clusterDns?: readonly string[];
  readonly clusterDomain: string;
  readonly maxPods: number;
  readonly history?: number;
  readonly shutdownGracePeriod: number;
  readonly shutdownGracePeriodCriticalPods?: number;
  readonly evictionHard?: string;
  readonly evictionSoft?: string;
  readonly evictionSoftGracePeriod: string;
  readonly evictionMaxPodGracePeriod: number;
  readonly evictionMinimumReclaim: string;
  readonly evictionPressureTransitionPeriod: number;
  readonly imagePullCredentialsVerificationPolicy: ImageVerification["policy"];
  readonly preloadedImagesVerificationAllowlist: readonly string[];
  readonly logLevel: LogLevel;
}

const LOOPBACK = "127.0.0.1";

export async function nodeCommand(args: readonly string[], io: Io): Promise<number> {
  const [word, ...rest] = args;
  if (word === "remove") {
    return (await import("./node-remove.ts")).nodeRemoveCommand(rest, io);
  }
  if (word === "try-container") {
    return (await import("../doctor/trial-command.ts")).trialCommand(rest, io);
  }
  const program = declareFlags(io);
  const flagTexts = recordFlags(program);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  return runDaemon(
    {
      name: "node",
      logLevel: flags.logLevel,
      start: (around) => start(flags, { ...around, flagTexts: flagTexts() }, io),
    },
    io,
  );
}

function declareFlags(io: Io): Program {
  return addNodeFlags(createProgram("sagong node", io))
    .description(
      "Run pods on this machine, as host processes or from their images, and serve their logs.",
    )
    .option(
      "--kubeconfig <file>",
      "kubeconfig file for the API server, with the node's certificate",
      "kubeconfig",
    )
    .option("--node-name <name>", "name of the node object", hostname().toLowerCase())
    .option("--data-dir <folder>", "folder for the pods' volumes and logs", "node")
    .option(
      "--address <ip>",
      `address of the server for logs and exec (default: the node's first address, or ${LOOPBACK})`,
      parseIpAddress,
    )
    .option(
      "--node-ip <ips>",
      "address of the node, or one per IP family, comma-separated (default: --address)",
      parseNodeIps,
    )
    .option("--port <port>", "port of the server for logs and exec", parsePortNumber, 10_250)
    .option(
      "--pod-cidr <cidr>",
      "address range for pods: part of 127.0.0.0/8, or private addresses on which this machine can listen",
      "127.64.0.0/16",
    )
    .addOption(
      new Option(
        "--network <kind>",
        "host: pods share this machine's network; pods: each pod has its own network, with an address that the cluster assigns (Linux, root) (default: this machine's network, and no container from an image runs)",
      ).choices(["host", "pods"]),
    )
    .option(
      "--encrypt",
      "encrypt the traffic of pods between machines with WireGuard; needs --network pods",
    )
    .option(
      "--cni-conf-dir <folder>",
      "folder with the CNI configuration; the first file is used; without a file, a bridge connects the pods",
      "/etc/cni/net.d",
    )
    .option(
      "--cni-bin-dir <folders>",
      "folders with CNI plug-ins, comma-separated",
      parseCommaList,
      CNI_BIN_DIRS,
    )
    .option(
      "--cluster-dns <ips>",
      "DNS servers for pods, comma-separated (default: the servers of this machine)",
      parseIpAddresses,
    )
    .option("--cluster-domain <name>", "domain of the cluster", "cluster.local")
    .option("--max-pods <n>", "maximum number of pods on this node", parseWholeNumber, 110)
    .addOption(nodeHistoryOption())
    .option(
      "--shutdown-grace-period <duration>",
      "time that pods get to end when the agent stops; 0: leave them running for the next agent",
      parseDurationFlag,
      0,
    )
    .option(
      "--shutdown-grace-period-critical-pods <duration>",
      "part of that time that is reserved for critical pods, which end last (default: a quarter)",
      parseDurationFlag,
    )
    .option(
      "--eviction-hard <thresholds>",
      "thresholds below which pods are evicted immediately, such as memory.available<100Mi,nodefs.available<10% (default: 100Mi for both, or less if less was available at the start)",
    )
    .option(
      "--eviction-soft <thresholds>",
      "thresholds below which pods are evicted after a grace period",
    )
    .option(
      "--eviction-soft-grace-period <durations>",
      "grace period for each soft threshold: memory.available=1m30s",
      "",
    )
    .option(
      "--eviction-max-pod-grace-period <seconds>",
      "maximum time in seconds that a pod gets to end when a soft threshold is reached",
      parseWholeNumber,
      EVICTION_DEFAULTS.podGraceSecondsMax,
    )
    .option(
      "--eviction-minimum-reclaim <amounts>",
      "minimum amount to free beyond the threshold in an eviction: memory.available=500Mi,nodefs.available=5%",
      "",
    )
    .option(
      "--eviction-pressure-transition-period <duration>",
      "how long the node keeps reporting a pressure condition after the pressure has ended",
      parseDurationFlag,
      EVICTION_DEFAULTS.transitionMs,
    )
    .addOption(
      new Option(
        "--image-pull-credentials-verification-policy <policy>",
        "images on this node that a pod may use only with pull secrets that the registry has accepted",
      )
        .choices(VERIFICATION_POLICIES)
        .default(VERIFICATION_DEFAULT.policy),
    )
    .option(
      "--preloaded-images-verification-allowlist <images>",
      "with NeverVerifyAllowlistedImages: images that every pod may use, such as docker.io/library/nginx,registry.example.com/team/*",
      parseCommaList,
      VERIFICATION_DEFAULT.allowlist,
    )
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      "\nTo list the nodes of a cluster: sagong get nodes. To remove one: sagong node remove.\n\nExamples:\n  sagong node --node-name node-1 --kubeconfig .sagong/pki/node-1.kubeconfig --data-dir .sagong/node-1",
    );
}

async function start(
  flags: Flags,
  { flagTexts, ...surroundings }: DaemonDependencies & { readonly flagTexts: FlagTexts },
  io: Io,
): Promise<RunningDaemon> {
  if (flags.encrypt && flags.network !== "pods")
    throw new Error(
      `Cannot use --encrypt with --network ${flags.network ?? "host"}: expected --network pods`,
    );
  const eviction = evictionOf(flags);
  const imageVerification = checkVerification({
    policy: flags.imagePullCredentialsVerificationPolicy,
    allowlist: flags.preloadedImagesVerificationAllowlist,
  });
  const metrics = new MetricsRegistry();
  const { client, config, currentCertificate } = connectWithKubeconfig(flags.kubeconfig, {
    ...surroundings,
    metrics,
  });
  const { caData: ca, certData: cert, keyData: key } = config;
  if (!ca || !cert || !key) {
    throw new KubeconfigError(
      `Cannot use kubeconfig ${flags.kubeconfig}: a node needs a certificate authority and a client certificate with its key`,
    );
  }
  const { nodeIp, address = nodeIp?.[0] ?? LOOPBACK } = flags;
  const { podCidr, cniConfDir: confDir, cniBinDir: binDirs } = flags;
  const hasPodNetworks = flags.network === "pods";
  const runtime = await openNodeRuntime(
    {
      ...runtimeChoice(flags),
      imageDir: nodeStoreFolder(io.env, flags.dataDir),
      rootDir: join(flags.dataDir, "runtime"),
      hostUser: readHostUser(io.env),
      secrets: hostSecrets(io.env),
      ...(hasPodNetworks ? { network: { confDir, binDirs } } : { podCidr }),
    },
    surroundings,
  );
  const server = new URL(config.server);
  const agent = await startNodeAgent(
    {
      nodeName: flags.nodeName,
      dataDir: flags.dataDir,
      address,
      nodeIps: nodeIp,
      port: flags.port,
      tls: { ca, cert, key },
      ...(hasPodNetworks
        ? { network: { hasRoutes: !readNetworkList(confDir), encrypt: flags.encrypt } }
        : { podCidr, apiServer: { host: server.hostname, port: Number(server.port || 443) } }),
      refusesImages: flags.network === undefined,
      clusterDns: flags.clusterDns,
      clusterDomain: flags.clusterDomain,
      maxPods: flags.maxPods,
      agentVersion: SAGONG_BUILD,
      flags: flagTexts,
      shutdownGraceMs: flags.shutdownGracePeriod,
      shutdownGraceCriticalMs: flags.shutdownGracePeriodCriticalPods,
      eviction,
      imageVerification,
      hostEnv: hostEnvironment(io.env),
      registries: runtimeChoice(flags).registries,
      hostProcesses: flags.hostProcesses,
      keptLogBytes: flags.keptLogs,
      historyMs: flags.history,
      readDockerConfig: () => readDockerConfig(io.env),
    },
    { ...surroundings, client, runtime, metrics, addOns: NODE_ADD_ONS },
  ).catch(async (error: unknown) => {
    // If a port is in use, the started parts must be closed. Otherwise the process would not end on a signal.
    await runtime.close();
    await client.close();
    throw error;
  });
  const endRenewal =
    currentCertificate && followCertificate(agent, currentCertificate, surroundings);
  return {
    close: async () => {
      await endRenewal?.();
      await agent.close();
      await client.close();
    },
  };
}

/**
 * Parses the node's addresses. Their order matters, as in the kubelet: the first one is the node's
 * primary address.
 */
function parseNodeIps(text: string): readonly string[] {
  const ips = parseIpAddresses(text);
  const families = new Set(ips.map((ip) => ip.includes(":")));
  if (ips.length > 0 && families.size === ips.length) return ips;
  throw new InvalidArgumentError("Expected an IP address, or one of IPv4 and one of IPv6.");
}

function parseIpAddresses(text: string): readonly string[] {
  return parseCommaList(text).map(parseIpAddress);
}

/** Converts the eviction flags. Throws if a threshold is invalid. */
function evictionOf(flags: Flags): EvictionOptions {
  const { evictionHard, evictionSoft, evictionSoftGracePeriod } = flags;
  const hard = evictionHard === undefined ? undefined : parseThresholds(evictionHard);
  const graces = parseGracePeriods(evictionSoftGracePeriod);
  return {
    hard,
    soft: evictionSoft === undefined ? [] : parseThresholds(evictionSoft, graces),
    reclaim: parseMinimumReclaim(flags.evictionMinimumReclaim),
    transitionMs: flags.evictionPressureTransitionPeriod,
    podGraceSecondsMax: flags.evictionMaxPodGracePeriod,
  };
}
