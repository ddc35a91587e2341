/** `sagong join`: adds this machine to a cluster on other machines, until Ctrl-C. */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { errorText, hasCode, type LogLevel } from "@sagong/base";
import {
  CLUSTER_FOLDER,
  EXIT_FAILURE,
  EXIT_USAGE,
  type Io,
  printError,
} from "@sagong/base/terminal";
import { readTextFile } from "@sagong/base/text-file";
import { requireWireguard } from "@sagong/node";
import { CNI_BIN_DIRS, requirePodNetworks } from "@sagong/node/runtime";
import { ClusterError, readMachineRecord } from "@sagong/orchestrator/parts";
import { installService, isMachineFolder, SECRET_FLAGS } from "@sagong/orchestrator/service";
import { type Command as Program, InvalidArgumentError, Option } from "commander";
import { apiServerArgOption } from "../apiserver/api-server-arg-option.ts";
import { exitCodeOf, runForegroundCommand, printFindings } from "../cluster/run-cluster.ts";
import {
  forceNewClusterOption,
  parseMachineName,
  serviceOption,
  skipTokenPrintOption,
} from "../cluster/run-machine.ts";
import {
  createProgram,
  parseIpAddress,
  logLevelOption,
  parseArguments,
  parsePortNumber,
  parseCommaList,
} from "../command-line.ts";
import { addBackupFlags } from "../daemon/backup-flags.ts";
import { addEndpointFlags } from "../daemon/control-plane-endpoint-flags.ts";
import { addForgetFlag, applyKeptFlags } from "../daemon/kept-flags.ts";
import { nodeHistoryOption } from "../daemon/kept-logs-flag.ts";
import { addProtectionFlags } from "../daemon/protection-flags.ts";
import { addPublicPortsFlags } from "../daemon/public-ports-flag.ts";
import { runDaemon } from "../daemon/run-daemon.ts";
import { addNodeFlags, runtimeChoice } from "../daemon/runtime-flags.ts";
import { type ControlPlaneFlags, joinControlPlane } from "./join-control-plane.ts";
import { type NodeFlags, runNode } from "./join-node.ts";

interface Flags extends NodeFlags, ControlPlaneFlags {
  readonly discoveryTokenUnsafeSkipCaVerification: boolean;
  readonly controlPlane: boolean;
  readonly service: boolean;
  readonly tokenFile?: string;
  readonly logLevel: LogLevel;
}

const NODE_FOLDER = "./.sagong-node";

export async function joinCommand(args: readonly string[], io: Io): Promise<number> {
  const program = addForgetFlag(declareFlags(io));
  const exit =
    parseArguments(program, args) ?? (await applyKeptFlags(program, folderOf(program.opts()), io));
  if (exit !== undefined) return exit;
  const flags = withTokenFromFile(program.opts<Flags>(), io);
  if (!flags) return EXIT_USAGE;
  const { token, discoveryTokenCaCertHash: known } = flags;
  if (token !== undefined && !known && !flags.discoveryTokenUnsafeSkipCaVerification) {
    printError(
      io,
      "sagong join: --discovery-token-ca-cert-hash: expected sha256:…, which `sagong token create --print-join-command` prints, or --discovery-token-unsafe-skip-ca-verification",
    );
    return EXIT_USAGE;
  }
  const [server] = program.processedArgs as readonly (string | undefined)[]; // The command has exactly one argument.
  const isMachine = flags.controlPlane || isControlPlane(flags);
  if (isMachine && flags.history !== undefined) {
    printError(
      io,
      "sagong join: --history: expected a node, because a machine of the control plane keeps one day",
    );
    return EXIT_USAGE;
  }
  if (flags.service) return joinAsService(args, server, flags, io);
  if (isMachine) return joinControlPlane(server, flags, io);
  const [flag] = CONTROL_PLANE_FLAGS.filter(
    (name) => program.getOptionValueSource(camelCase(name)) === "cli",
  );
  if (flag !== undefined) {
    printError(
      io,
      `sagong join: --${flag}: expected --control-plane as well, because a node has no ${flag === "public-ports" ? "ingress" : "API server"}`,
    );
    return EXIT_USAGE;
  }
  const dataDir = folderOf(flags);
  const code = await runDaemon(
    {
      name: "join",
      logLevel: flags.logLevel,
      exitCodeOf,
      start: (around) =>
        runNode(server, { ...flags, dataDir }, { around, io }).catch((error: unknown) => {
          if (io.signal.aborted) return { close: () => Promise.resolve() }; // Stopped during the join.
          throw error;
        }),
    },
    io,
  );
  if (code === EXIT_FAILURE)
    await printFindings({ dataDir, runtime: runtimeChoice(flags), isNode: true }, io);
  return code;
}

function declareFlags(io: Io): Program {
  const program = addPublicPortsFlags(addNodeFlags(createProgram("sagong join", io)));
  return addBackupFlags(addEndpointFlags(addProtectionFlags(program)))
    .description("Add this machine to a cluster that runs on other machines (Linux, root).")
    .argument(
      "[host:port]",
      "address of the API server; required only for the first time",
      parseJoinEndpoint,
    )
    .addOption(
      new Option(
        "--token <token>",
        `bootstrap token, such as abcdef.0123456789abcdef; required only for the first time; also read from $${SECRET_FLAGS["--token"]}`,
      ).env(SECRET_FLAGS["--token"]),
    )
    .addOption(
      new Option(
        "--token-file <file>",
        "file with the token, which other users then cannot see; you may delete it after the join",
      ).conflicts("token"),
    )
    .option(
      "--discovery-token-ca-cert-hash <hashes>",
      "sha256:… hashes of the cluster's CA, comma-separated, to verify the API server",
      parseCaCertHashes,
    )
    .option(
      "--discovery-token-unsafe-skip-ca-verification",
      "join without verifying the CA; insecure: anyone with the token can pretend to be the cluster",
      false,
    )
    .option(
      "--control-plane",
      "join the control plane, with a store member and an API server",
      false,
    )
    .option("--single", "with --control-plane: run everything in one process", false)
    .addOption(forceNewClusterOption())
    .addOption(apiServerArgOption())
    .option("--node-name <name>", "name of the node (default: the host name)", parseMachineName)
    .option(
      "--address <ip>",
      "address at which other machines reach this one (default: the one that is used to connect to the API server)",
      parseIpAddress,
    )
    .option("--port <port>", "port of the node agent, for logs and exec", parsePortNumber, 10_250)
    .option(
      "--data-dir <folder>",
      `folder for the node's certificate, pods and logs (default: ${NODE_FOLDER}, with --control-plane ${CLUSTER_FOLDER})`,
    )
    .option(
      "--cni-bin-dir <folders>",
      "folders with CNI plug-ins, comma-separated",
      parseCommaList,
      CNI_BIN_DIRS,
    )
    .addOption(nodeHistoryOption())
    .addOption(skipTokenPrintOption())
    .addOption(serviceOption())
    .addOption(logLevelOption())
    .addHelpText(
      "after",
      "\nExamples:\n  sagong token create --print-join-command\n      on a machine of the cluster: prints the join command\n  sagong token create --control-plane --print-join-command\n  sagong join 10.0.0.1:6443 --token abcdef.0123456789abcdef --discovery-token-ca-cert-hash sha256:…\n  sagong join\n      start it again after it has joined",
    );
}

/** Prints an error and returns undefined if the file cannot be read, and the machine still needs it. */
function withTokenFromFile(flags: Flags, io: Io): Flags | undefined {
  if (flags.tokenFile === undefined) return flags;
  try {
    return { ...flags, token: readTextFile(flags.tokenFile).trim() };
  } catch (error) {
    if (hasCode(error, "ENOENT") && isMachineFolder(folderOf(flags))) return flags;
    printError(io, `sagong join: --token-file: expected a file with a token: ${errorText(error)}`);
    return undefined;
  }
}

/** Flags that only apply to a machine of the control plane. */
const CONTROL_PLANE_FLAGS = [
  "apiserver-arg",
  "apiserver-cert-extra-sans",
  "control-plane-endpoint",
  "force-new-cluster",
  "public-ports",
  "backup-dir",
  "backup-command",
  "backup-every",
  "backup-keep",
] as const;

function camelCase(flag: string): string {
  return flag.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** After a restart, the service joins with the folder's certificate, and needs no token. */
function joinAsService(
  args: readonly string[],
  server: string | undefined,
  flags: Flags,
  io: Io,
): Promise<number> {
  const dataDir = folderOf(flags);
  return runForegroundCommand({ command: "join", dataDir }, io, async () => {
    requirePodNetworks({ binDirs: flags.cniBinDir });
    if (flags.encrypt) requireWireguard();
    // systemd would endlessly restart a command that cannot succeed.
    if (server === undefined && !isMachineFolder(dataDir))
      throw new ClusterError(
        `Cannot join: ${dataDir} has not joined a cluster yet, expected HOST:PORT and --token`,
      );
    io.out(await installService({ words: ["join", ...args, ...flags.defaults], dataDir }, io));
  });
}

function folderOf(flags: Flags): string {
  const isMachine = flags.controlPlane || isControlPlane(flags);
  return resolve(flags.dataDir ?? (isMachine ? CLUSTER_FOLDER : NODE_FOLDER));
}

/**
 * Whether the folder belongs to a control-plane machine. If so, users do not have to repeat
 * `--control-plane`.
 */
function isControlPlane({ dataDir }: Flags): boolean {
  if (dataDir !== undefined) return readMachineRecord(resolve(dataDir)) !== undefined;
  const isNode = existsSync(resolve(NODE_FOLDER));
  return !isNode && readMachineRecord(resolve(CLUSTER_FOLDER)) !== undefined;
}

const API_PORT = 6443;

function parseJoinEndpoint(text: string): string {
  // `URL` removes default ports. Use an unknown scheme, which has no default port.
  const place = `node://${text.replace(/^https:\/\//, "")}`;
  const url = URL.canParse(place) ? new URL(place) : undefined;
  if (url && url.hostname !== "" && url.host === place.slice("node://".length)) {
    return `${url.hostname}:${url.port || API_PORT}`;
  }
  throw new InvalidArgumentError("Expected HOST:PORT, such as 10.0.0.1:6443.");
}

function parseCaCertHashes(text: string): readonly string[] {
  const all = parseCommaList(text.toLowerCase());
  if (all.length > 0 && all.every((one) => /^sha256:[0-9a-f]{64}$/.test(one))) return all;
  throw new InvalidArgumentError("Expected sha256: and 64 hexadecimal digits.");
}
