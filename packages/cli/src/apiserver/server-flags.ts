/** Reads the command line of an API server, for `sagong apiserver` and `sagong envtest`. */
import { dirname } from "node:path";
import {
  DEFAULT_NODE_PORTS,
  DEFAULT_SERVICE_IPS,
  parseNodePorts,
  parseServiceIps,
  RuntimeConfigError,
  servedKinds,
  ServiceRangeError,
} from "@sagong/api";
import type { StartApiServerOptions } from "@sagong/apiserver";
import { KUBERNETES_FORMS, type KubernetesFormat } from "@sagong/apiserver/storage";
import { ETCD_API_VERSION, type LogLevel, SAGONG_VERSION } from "@sagong/base";
import { EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import type { Transport } from "@sagong/rpc";
import { type Command as Program, Option } from "commander";
import {
  checkPemPath,
  createProgram,
  historyOption,
  logLevelOption,
  parseArguments,
  parseCertificateNames,
  parseDurationFlag,
  parseIpAddress,
  parsePortNumber,
  parseUrlList,
  parseWholeNumber,
  readFlagValue,
  transportOption,
} from "../command-line.ts";
import type { DaemonDependencies } from "../daemon/run-daemon.ts";
import { recordFlags } from "../flag-texts.ts";
import { emulatedVersionOption } from "./emulated-version-option.ts";
import { separateIgnoredFlags } from "./ignored-flags.ts";
import { addClusterFlags, clusterSettings } from "./security-flags.ts";
import { addServingFlags, type ServingFlags, servingOptions } from "./serving-flags.ts";
import { storeTls, type StoreTlsFlags } from "./store-tls.ts";

export interface ServerCommandLine {
  readonly logLevel: LogLevel;
  /** Logs the flags that have no effect. Throws if a certificate file is invalid. */
  readonly toOptions: (surroundings: DaemonDependencies) => StartApiServerOptions;
}

interface ServerCommand {
  /** The name in messages, such as `sagong apiserver`. */
  readonly name: string;
  readonly io: Io;
  /** Whether the server only serves a test. It then also starts without a requested protection. */
  readonly isForTest?: boolean;
}

interface Flags extends StoreTlsFlags, ServingFlags {
  readonly etcdServers: readonly string[];
  readonly storageMediaType?: KubernetesFormat;
  readonly bindAddress: string;
  readonly advertiseAddress?: string;
  readonly securePort: number;
  readonly extraSecurePort?: number;
  readonly objectPort: number;
  readonly objectAddress?: string;
  readonly etcdCompactionInterval: number;
  readonly serviceClusterIpRange: string;
  readonly serviceNodePortRange: string;
  readonly certDir: string;
  readonly certExtraSans?: readonly string[];
  readonly kubeletCertificateAuthority?: string;
  readonly metricsFile?: string;
  readonly shareKeys: boolean;
  readonly runtimeConfig?: string;
  readonly emulatedVersion?: string;
  readonly history?: number;
  readonly kubeconfig: string;
  readonly experimentalTransport: Transport;
  readonly v?: number;
  readonly logLevel: LogLevel;
}

const EXAMPLES = `
Examples:
  sagong apiserver --etcd-servers http://127.0.0.1:2379,http://127.0.0.1:2479,http://127.0.0.1:2579
      on three members of a store (sagong store, or etcd)
  KUBECONFIG=./kubeconfig kubectl get namespaces

The store must support the API of etcd ${ETCD_API_VERSION}. The folder of --cert-dir contains the cluster's CA: keep it.
Other flags of kube-apiserver, such as --feature-gates, are accepted, and the log names those that have no effect.
The server does not start with a flag that asks for a protection which Sagong lacks.`;

/** The lowest `--v` at which Kubernetes logs details for debugging. */
const DEBUG_VERBOSITY = 4;

/** Returns the exit code if help or an error was printed. */
export function readServerFlags(
  args: readonly string[],
  { name, io, isForTest = false }: ServerCommand,
): ServerCommandLine | number {
  const program = declareFlags(name, io);
  const flagTexts = recordFlags(program);
  const { known, ignored, protective } = separateIgnoredFlags(args);
  const exit = parseArguments(program, known);
  if (exit !== undefined) return exit;
  const flags = program.opts<Flags>();
  const settings = findMistake(flags, isForTest ? [] : protective) ?? clusterSettings(program);
  if (typeof settings === "string") {
    printError(io, `${name}: ${settings}`);
    return EXIT_USAGE;
  }
  const isVerbose = (flags.v ?? 0) >= DEBUG_VERBOSITY;
  const hasLevel = program.getOptionValueSource("logLevel") === "cli";
  return {
    logLevel: isVerbose && !hasLevel ? "debug" : flags.logLevel,
    toOptions: (surroundings) => {
      if (ignored.length > 0)
        surroundings.logger.warn("these flags have no effect", { flags: ignored.join(" ") });
      return { ...optionsOf(flags, surroundings), ...settings, flags: flagTexts() };
    },
  };
}

function findMistake(flags: Flags, protective: readonly string[]): string | undefined {
  if ((flags.etcdCertfile === undefined) !== (flags.etcdKeyfile === undefined))
    return "--etcd-certfile and --etcd-keyfile: expected both or neither";
  if ((flags.tlsCertFile === undefined) !== (flags.tlsPrivateKeyFile === undefined))
    return "--tls-cert-file and --tls-private-key-file: expected both or neither";
  if (protective.length === 0) return undefined;
  return `${protective.join(" ")}: Sagong lacks this protection. To start without it, remove the flag`;
}

function optionsOf(flags: Flags, surroundings: DaemonDependencies): StartApiServerOptions {
  return {
    storeEndpoints: flags.etcdServers,
    storeTls: storeTls(flags, surroundings),
    pkiDir: flags.certDir,
    certSans: flags.certExtraSans,
    kubeletCertificateAuthority: flags.kubeletCertificateAuthority,
    metricsFile: flags.metricsFile,
    sharesKeys: flags.shareKeys,
    readSharedFlags: async () => {
      const { readMachineRecord } = await import("@sagong/orchestrator/parts"); // Machines rarely join.
      return readMachineRecord(dirname(flags.certDir))?.apiServerArgs;
    },
    kubeconfig: flags.kubeconfig,
    storageForm: flags.storageMediaType,
    bindAddress: flags.bindAddress,
    advertiseAddress: flags.advertiseAddress,
    securePort: flags.securePort,
    extraSecurePort: flags.extraSecurePort,
    objectPort: flags.objectPort,
    objectHost: flags.objectAddress,
    compactionIntervalMs: flags.etcdCompactionInterval,
    version: SAGONG_VERSION,
    historyMs: flags.history,
    runtimeConfig: flags.runtimeConfig,
    emulatedVersion: flags.emulatedVersion,
    ...servingOptions(flags, surroundings),
    serviceRanges: {
      ips: flags.serviceClusterIpRange,
      nodePorts: flags.serviceNodePortRange,
    },
    transport: flags.experimentalTransport,
  };
}

function declareFlags(name: string, io: Io): Program {
  const program = createProgram(name, io)
    .description("Serve the Kubernetes API over HTTPS, keeping objects in an etcd v3 store.")
    .option("--etcd-servers <urls>", "client URLs of the store's members", parseUrlList, [
      "http://127.0.0.1:2379",
    ])
    .option(
      "--etcd-cafile <file>",
      "certificate authority of the store, for https URLs",
      checkPemPath,
    )
    .option("--etcd-certfile <file>", "client certificate for the store", checkPemPath)
    .option("--etcd-keyfile <file>", "private key of that certificate", checkPemPath)
    .option(
      "--etcd-compaction-interval <duration>",
      "how long the store keeps old revisions; 0: keep all",
      parseDurationFlag,
      300_000,
    )
    .addOption(
      new Option(
        "--storage-media-type <type>",
        "storage format that kube-apiserver can read (default: a faster format of Sagong's own)",
      ).choices(KUBERNETES_FORMS),
    );
  return addClusterFlags(addServingFlags(addOwnFlags(addNetworkFlags(program))));
}

function addNetworkFlags(program: Program): Program {
  return program
    .option("--bind-address <ip>", "address to listen on", "127.0.0.1")
    .option(
      "--advertise-address <ip>",
      "address at which pods and other machines reach this API server; it also listens there",
      parseIpAddress,
    )
    .option("--secure-port <port>", "port of the Kubernetes API (HTTPS)", parsePortNumber, 6443)
    .option(
      "--extra-secure-port <port>",
      "second port of the same API, if it is free",
      parsePortNumber,
    )
    .option(
      "--object-port <port>",
      "port of the gRPC service for Sagong's components (mTLS)",
      parsePortNumber,
      6444,
    )
    .option(
      "--object-address <ip>",
      "address of the gRPC service (default: --bind-address)",
      parseIpAddress,
    )
    .option(
      "--runtime-config <settings>",
      "API versions and resources to enable or disable: api/beta=true,apps/v1=false",
      validatingParser(servedKinds),
    )
    .addOption(emulatedVersionOption())
    .option(
      "--service-cluster-ip-range <ranges>",
      "address range for services; for dual stack, one range per IP family: 10.96.0.0/16,fd00:96::/112",
      validatingParser(parseServiceIps),
      DEFAULT_SERVICE_IPS,
    )
    .option(
      "--service-node-port-range <range>",
      "port range for services of type NodePort",
      validatingParser(parseNodePorts),
      DEFAULT_NODE_PORTS,
    );
}

function addOwnFlags(program: Program): Program {
  return program
    .option(
      "--cert-dir <folder>",
      "folder for the CA and certificates; created at the first start",
      "pki",
    )
    .option(
      "--cert-extra-sans <names>",
      "names and addresses to add to the server's certificate, comma-separated",
      parseCertificateNames,
    )
    .option(
      "--kubelet-certificate-authority <file>",
      "CA that Kubernetes' kubelets must have a certificate of (default: kubelet-ca.crt in --cert-dir, or any certificate)",
      checkPemPath,
    )
    .option(
      "--metrics-file <file>",
      "file with metrics in Prometheus' text format to add to /metrics",
    )
    .option(
      "--share-keys",
      "give the keys in --cert-dir to machines that join the control plane with a token",
      false,
    )
    .option("--kubeconfig <file>", "file to which the admin's kubeconfig is written", "kubeconfig")
    .addOption(historyOption())
    .addOption(transportOption())
    .addOption(logLevelOption())
    .option(
      "-v, --v <number>",
      `from ${DEBUG_VERBOSITY} on, the same as --log-level debug`,
      parseWholeNumber,
    )
    .addHelpText("after", EXAMPLES);
}

/** Returns a parser that validates the text with `parse`, and then keeps the text unchanged. */
function validatingParser(parse: (text: string) => unknown): (text: string) => string {
  return (text) => {
    readFlagValue(() => parse(text), [RuntimeConfigError, ServiceRangeError]);
    return text;
  };
}
