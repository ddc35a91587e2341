/**
 * `sagong proxy`: forwards connections for services to their pods. Runs on one node of any
 * Kubernetes cluster.
 */
import { hostname } from "node:os";
import { parseRange, parseSocketAddress, type SocketAddress } from "@sagong/api/meta";
import { type LogLevel, MetricsRegistry } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { Nftables } from "@sagong/network/nftables";
import {
  PROXY_DEFAULTS,
  PROXY_MODES,
  type ProxyMode,
  type ProxyOptions,
  removeTables,
  startProxy,
} from "@sagong/network/proxy";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import {
  createProgram,
  logLevelOption,
  parseArguments,
  runAndReportFailure,
  parseCommaList,
} from "../command-line.ts";
import { runDaemon } from "../daemon/run-daemon.ts";
import { withApiClient } from "../daemon/with-api-client.ts";
import { recordFlags } from "../flag-texts.ts";

interface Flags {
  readonly kubeconfig: string;
  readonly proxyMode: ProxyMode;
  readonly hostnameOverride: string;
  readonly otherNodes: readonly string[];
  readonly nodeportAddresses: NonNullable<ProxyOptions["nodePortAddresses"]>;
  readonly clusterCidr: readonly string[];
  readonly ownAddresses: readonly string[];
  readonly masqueradeAll: boolean;
  readonly tableName: string;
  readonly healthzBindAddress: SocketAddress | undefined;
  readonly metricsBindAddress: SocketAddress | undefined;
  readonly cleanup: boolean;
  readonly cleanupOnExit: boolean;
  readonly logLevel: LogLevel;
}

/** Default ports of kube-proxy. */
const HEALTH_PORT = 10_256;
const METRICS_PORT = 10_249;
const PRIMARY = "primary";

export async function proxyCommand(args: readonly string[], io: Io): Promise<number> {
  const program = declareFlags(io);
  const flagTexts = recordFlags(program);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  const { kubeconfig, logLevel } = flags;
  if (flags.cleanup)
    return runAndReportFailure("sagong proxy", io, () =>
      removeTables(new Nftables(), flags.tableName),
    );
  return runDaemon(
    {
      name: "proxy",
      logLevel,
      start: (surroundings) =>
        withApiClient(
          kubeconfig,
          { ...surroundings, metrics: new MetricsRegistry() },
          (dependencies) => startProxy({ ...optionsOf(flags), flags: flagTexts() }, dependencies),
        ),
    },
    io,
  );
}

function declareFlags(io: Io): Program {
  return createProgram("sagong proxy", io)
    .description("Forward connections from this machine to a cluster's services to their pods.")
    .option("--kubeconfig <file>", "kubeconfig file for the API server", "kubeconfig")
    .addOption(
      new Option(
        "--proxy-mode <mode>",
        "how connections are forwarded; auto: the best mode that this machine supports",
      )
        .choices(PROXY_MODES)
        .default(PROXY_DEFAULTS.mode),
    )
    .option(
      "--hostname-override <name>",
      "name of this machine's node object",
      hostname().toLowerCase(),
    )
    .option(
      "--other-nodes <names>",
      "names of further nodes on this machine, comma-separated; their pods count as local",
      parseCommaList,
      [],
    )
    .addOption(
      new Option(
        "--nodeport-addresses <ranges>",
        `address ranges on which node ports are open, comma-separated, or "${PRIMARY}" for the node's own address`,
      )
        .argParser((text) => (text === PRIMARY ? PRIMARY : parseRangeList(text)))
        .default(PROXY_DEFAULTS.nodePortAddresses, "all"),
    )
    .option(
      "--cluster-cidr <ranges>",
      "address ranges of pods, comma-separated; for connections to a cluster IP from other addresses, pods see this node's address as the source",
      parseRangeList,
      PROXY_DEFAULTS.clusterRanges,
    )
    .option(
      "--own-addresses <ranges>",
      "with --proxy-mode userspace (Linux, root): address ranges, comma-separated, whose service addresses are added to this machine; only needed if it does not have them yet",
      parseRangeList,
      PROXY_DEFAULTS.ownRanges,
    )
    .option(
      "--masquerade-all",
      "use this node's address as the source of all connections to cluster IPs",
      PROXY_DEFAULTS.masqueradeAll,
    )
    .option(
      "--table-name <name>",
      "name of the nftables table; must be different for each proxy on the same machine",
      parseTableName,
      PROXY_DEFAULTS.tableName,
    )
    .addOption(
      new Option(
        "--healthz-bind-address <address>",
        "address that serves /healthz and /livez; empty: do not serve them",
      )
        .argParser((text) => parseAddress(text, HEALTH_PORT))
        .default({ host: "0.0.0.0", port: HEALTH_PORT }, `0.0.0.0:${HEALTH_PORT}`),
    )
    .addOption(
      new Option(
        "--metrics-bind-address <address>",
        "address that serves /metrics and /proxyMode; empty: do not serve them",
      )
        .argParser((text) => parseAddress(text, METRICS_PORT))
        .default({ host: "127.0.0.1", port: METRICS_PORT }, `127.0.0.1:${METRICS_PORT}`),
    )
    .option("--cleanup", "delete the rules that an earlier proxy has left, and exit", false)
    .option("--cleanup-on-exit", "delete the rules when the proxy stops", false)
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      "\nExamples:\n  sagong proxy --kubeconfig .sagong/kubeconfig --hostname-override node-1\n  sagong proxy --cleanup",
    );
}

function optionsOf(flags: Flags): ProxyOptions {
  return {
    mode: flags.proxyMode,
    nodeName: flags.hostnameOverride,
    otherNodes: flags.otherNodes,
    nodePortAddresses: flags.nodeportAddresses,
    clusterRanges: flags.clusterCidr,
    ownRanges: flags.ownAddresses,
    masqueradeAll: flags.masqueradeAll,
    tableName: flags.tableName,
    cleanupOnExit: flags.cleanupOnExit,
    health: flags.healthzBindAddress,
    figures: flags.metricsBindAddress,
  };
}

function parseAddress(text: string, defaultPort: number): SocketAddress | undefined {
  if (text === "") return undefined;
  const found = parseSocketAddress(text, defaultPort);
  if (found) return found;
  throw new InvalidArgumentError("Expected an IP address, with or without a port: 127.0.0.1:80.");
}

/** Accepts names that nft understands without quotes. The kernel's limit is 255 characters. */
function parseTableName(text: string): string {
  if (/^[a-zA-Z][\w-]{0,99}$/.test(text)) return text;
  throw new InvalidArgumentError(
    "Expected a letter, then up to 99 letters, digits, hyphens and underscores.",
  );
}

function parseRangeList(text: string): readonly string[] {
  const ranges = parseCommaList(text);
  const fault = ranges.find((range) => parseRange(range) === undefined);
  if (fault === undefined) return ranges;
  throw new InvalidArgumentError(`Expected ranges such as 10.0.0.0/8, found "${fault}".`);
}
