/** `sagong dev`: runs the app of a folder on this machine while its author works on it. */
import { resolve } from "node:path";
import type { HostProcessPolicy } from "@sagong/node/runtime";
import { NETWORK_KINDS, type NetworkKind } from "@sagong/orchestrator/parts";
import { Option } from "commander";
import { clusterFolderOption } from "../cluster-folder.js";
import { commandContext } from "../command-context.js";
import { createProgram, durationMs, parseArguments, wholeNumber } from "../command-line.js";
import { hostProcessesOption } from "../daemon/host-processes-flag.js";
import { addContainerFlags, type ContainerFlags } from "../in-container/container-flags.js";
import { errorLine } from "../objects/session/errors.js";
import { collect, collectWhole } from "../objects/session/kubectl-flags.js";
import { EXIT_FAILURE, EXIT_OK, type Io } from "../terminal.js";
import { runProject } from "./run-project.js";

interface Flags extends ContainerFlags {
  readonly dataDir: string;
  readonly portOffset?: number;
  readonly network?: NetworkKind;
  readonly hostProcesses: HostProcessPolicy;
  readonly profile?: readonly string[];
  readonly logs?: readonly string[];
  readonly test?: string;
  readonly reset: boolean;
  readonly build: boolean;
  readonly timeout: number;
}

const DEFAULT_TIMEOUT_MS = 300_000;

const EXAMPLES = `
Examples:
  sagong dev                          the app of this folder, until Ctrl-C
  sagong dev --logs api,worker        with the logs of two services only
  sagong dev --reset                  the same with empty databases
  sagong dev --in docker              with the cluster in a container, for example on macOS
  sagong dev --test 'npm test'        start, test and stop; for CI`;

export async function devCommand(args: readonly string[], io: Io): Promise<number> {
  const program = addContainerFlags(createProgram("sagong dev", io))
    .description(
      "Run the app of a folder: compose.yaml, Kubernetes manifests, a kustomization or a Helm chart. Starts a cluster if none runs, builds images, and shows addresses and logs. Ctrl-C stops what it started.",
    )
    .argument("[paths...]", "folder, or files (default: this folder)")
    .addOption(clusterFolderOption())
    .option(
      "--port-offset <n>",
      "number to add to every port of a cluster that it starts (default: that of the last start, or one with free ports)",
      wholeNumber,
    )
    .addOption(
      new Option(
        "--network <kind>",
        "network of a new cluster: pods: each container has its own, like in Compose (Linux); host: they share this machine's (default: pods if possible)",
      ).choices(NETWORK_KINDS),
    )
    .addOption(hostProcessesOption())
    .option(
      "--profile <name>",
      "include the services of this profile; may be repeated",
      collectWhole,
    )
    .option("--logs <services>", "show the logs of these services only, comma-separated", collect)
    .option("--build", "build the images even if nothing has changed", false)
    .option("--reset", "delete all data of the cluster first, and begin with an empty one", false)
    .option(
      "--test <command>",
      "run this command when the app is ready, then stop, and return its exit code",
    )
    .option(
      "--timeout <duration>",
      "maximum time until all services are ready",
      durationMs,
      DEFAULT_TIMEOUT_MS,
    )
    .addHelpText("after", EXAMPLES);
  const exit = parseArguments(program, args);
  if (exit !== undefined) return exit;
  const { profile = [], logs = [], timeout, ...flags } = program.opts<Flags>();
  const options = {
    ...flags,
    paths: program.args,
    profiles: profile,
    shown: logs,
    timeoutMs: timeout,
    dataDir: resolve(flags.dataDir),
  };
  try {
    return await runProject(options, commandContext(io));
  } catch (error) {
    if (io.signal.aborted) return EXIT_OK;
    io.err(`${errorLine(error)}\n`);
    return EXIT_FAILURE;
  }
}
