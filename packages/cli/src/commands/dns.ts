/** `sagong dns`: DNS for services and pods, with any Kubernetes API server. */
import { DNS_ADD_ONS } from "@sagong/addons/dns";
import type { SocketAddress } from "@sagong/api/meta";
import type { LogLevel } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { DNS_DEFAULTS, startDns } from "@sagong/network/dns";
import { InvalidArgumentError } from "commander";
import { createProgram, parseIpAddress, logLevelOption, parseArguments } from "../command-line.ts";
import { runDaemon } from "../daemon/run-daemon.ts";
import { withApiClient } from "../daemon/with-api-client.ts";
import { listenOption, parseListenAddress } from "../listen-option.ts";

interface Flags {
  readonly kubeconfig: string;
  readonly listen: SocketAddress;
  readonly clusterDomain: string;
  readonly upstream?: readonly SocketAddress[];
  readonly clusterIp?: string;
  readonly nodeName?: string;
  readonly metricsBindAddress?: SocketAddress;
  readonly logLevel: LogLevel;
}

const DNS_PORT = 53;
const NONE = "none";

export async function dnsCommand(args: readonly string[], io: Io): Promise<number> {
  const program = createProgram("sagong dns", io)
    .description("Resolve the DNS names of a cluster's services and pods, over UDP and TCP.")
    .option("--kubeconfig <file>", "kubeconfig file for the API server", "kubeconfig")
    .addOption(listenOption(DNS_PORT, DNS_DEFAULTS.port))
    .option(
      "--cluster-domain <name>",
      "domain of the cluster",
      parseDomain,
      DNS_DEFAULTS.clusterDomain,
    )
    .option(
      "--upstream <addresses>",
      `DNS servers for all other names, comma-separated, or "${NONE}" (default: the servers of /etc/resolv.conf)`,
      parseUpstreams,
    )
    .option(
      "--cluster-ip <ip>",
      "create the service kube-system/kube-dns with this address for pods, and keep it",
      parseIpAddress,
    )
    .option(
      "--node-name <name>",
      "node of this machine, if several machines run DNS; the service uses only those with a ready node",
    )
    .option(
      "--metrics-bind-address <address>",
      "address that serves /metrics (default: do not serve them)",
      (text) => parseListenAddress(text, DNS_DEFAULTS.metricsPort),
    )
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      `\nExamples:\n  sagong dns --kubeconfig .sagong/kubeconfig\n  dig @127.0.0.1 -p ${DNS_DEFAULTS.port} kubernetes.default.svc.cluster.local`,
    );
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { kubeconfig, logLevel, metricsBindAddress: metricsAt, ...options } = program.opts<Flags>();
  return runDaemon(
    {
      name: "dns",
      logLevel,
      start: (surroundings) =>
        withApiClient(kubeconfig, surroundings, (dependencies) =>
          startDns({ ...options, metricsAt, addOns: DNS_ADD_ONS }, dependencies),
        ),
    },
    io,
  );
}

function parseUpstreams(text: string): readonly SocketAddress[] {
  return text === NONE
    ? []
    : text.split(",").map((one) => parseListenAddress(one.trim(), DNS_PORT));
}

/** Labels with letters, digits and hyphens (RFC 1123). */
const DOMAIN = /^(?!.{200})[a-z\d]([-a-z\d]{0,61}[a-z\d])?(\.[a-z\d]([-a-z\d]{0,61}[a-z\d])?)*$/;

function parseDomain(text: string): string {
  const name = text.toLowerCase().replace(/\.$/, "");
  if (DOMAIN.test(name)) return name;
  throw new InvalidArgumentError("Expected a domain name such as cluster.local.");
}
