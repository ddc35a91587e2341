/** `sagong start`: runs a whole cluster on this machine, in the foreground until Ctrl-C or detached. */
import { resolve } from "node:path";
import { errorText } from "@sagong/base";
import { CLUSTER_FOLDER, EXIT_USAGE, type Io, printError } from "@sagong/base/terminal";
import { chooseContainer, type ContainerFlags } from "@sagong/orchestrator/in-container";
import {
  addClusterAddress,
  applyPublicPorts,
  checkClusterOptions,
  checkLimits,
  chooseNetwork,
  chooseNodes,
  claimAddresses,
  claimDataDir,
  ClusterError,
  type ClusterLayout,
  clusterLayout,
  type ClusterOptions,
  type CommandContext,
  commandContext,
  describeMissingFeatures,
  findStoppingProcess,
  hasRun,
  isRunning,
  isStoreOnlyFolder,
  lastPortOffset,
  machineAddress,
  needsUserNamespace,
  NETWORK_KINDS,
  type NetworkKind,
  OWN_ADDRESS,
  privilegedPortCommand,
  PROXY_MODES,
  readNodeCount,
  recordedMembers,
  recordedNetwork,
  recordedSimulatedNodes,
  removeClusterAddress,
  startClusterFirewall,
  requireImages,
  runProcesses,
  runStoreProcesses,
  startDetached,
  waitForExistingCluster,
  waitForRelease,
  writeKeptFlags,
} from "@sagong/orchestrator/parts";
import type { Transport } from "@sagong/rpc";
import { type Command as Program, Option } from "commander";
import { apiServerArgOption } from "../apiserver/api-server-arg-option.ts";
import { emulatedVersionOption } from "../apiserver/emulated-version-option.ts";
import { type RunTiming, restartOnAddressChange } from "../cluster/follow-address.ts";
import { runForegroundCommand, runCluster } from "../cluster/run-cluster.ts";
import {
  createProgram,
  historyOption,
  parseIpAddress,
  parseArguments,
  transportOption,
  parseWholeNumber,
} from "../command-line.ts";
import type { OnDemandConsole } from "../console/on-demand-console.ts";
import { clusterFlags } from "../daemon/cluster-flags.ts";
import { identityOption } from "../identity-option.ts";
import {
  addForgetFlag,
  applyKeptFlags,
  isKeptFlag,
  type KeepingFlags,
} from "../daemon/kept-flags.ts";
import { addPublicPortsFlags, type PublicPortsFlags } from "../daemon/public-ports-flag.ts";
import { addNodeFlags, runtimeChoice, type RuntimeFlags } from "../daemon/runtime-flags.ts";
import {
  addSimulatedNodesFlags,
  type SimulatedNodesFlags,
  simulatedNodesOf,
} from "../daemon/simulated-nodes-flags.ts";
import { addContainerFlags } from "../in-container/container-flags.ts";
import { restoreNewCluster, withoutRestoreFlag } from "./restore-new-cluster.ts";
import { startSummary, storeSummary } from "./start-summary.ts";

interface Flags
  extends
    Omit<
      ClusterOptions,
      | "dataDir"
      | "members"
      | "nodes"
      | "simulatedNodes"
      | "portOffset"
      | "transport"
      | "network"
      | "containerRuntime"
    >,
    ContainerFlags,
    KeepingFlags,
    PublicPortsFlags,
    RuntimeFlags,
    SimulatedNodesFlags {
  readonly network?: NetworkKind;
  readonly history?: number;
  readonly dataDir: string;
  readonly members?: number;
  readonly nodes?: number;
  readonly portOffset?: number;
  readonly restoreFrom?: string;
  readonly identity?: string;
  readonly apiserverArg?: readonly string[];
  readonly detach: boolean;
  readonly single: boolean;
  readonly storeOnly?: true;
  readonly experimentalTransport: Transport;
}

const EXAMPLES = `
Examples:
  sagong start
      three store members, one node, data in ./.sagong
  sagong start --single
      the same in one process: quicker, less memory
  sagong start --detach
      in the background, until sagong stop
  sagong start --store-only
      three store members, without Kubernetes
  sagong start --in docker
      in a container, for example on macOS
  sagong start --members 1 --nodes 3
      one store member, three nodes
  sagong start --nodes 0 --simulated-nodes 100
      pods become ready, but do not run
  sagong start --apiserver-arg enable-admission-plugins=AlwaysPullImages
  sagong start --port-offset 10000 --data-dir /tmp/other
      beside another cluster`;

/** Store members of a new cluster. */
const MEMBERS = 3;

/** The flags that mean something without Kubernetes. */
const STORE_FLAGS = [
  "--store-only",
  "--members",
  "--port-offset",
  "--refill-members",
  "--experimental-transport",
];

const ADDRESS_NEEDS_POD_NETWORK =
  "--advertise-address: other machines would not reach the pods of a cluster on this machine's own network; start one with --network=pods and a --data-dir of its own";

export async function startCommand(args: readonly string[], io: Io): Promise<number> {
  const program = declareFlags(io);
  const exit =
    parseArguments(program, args) ??
    (await applyKeptFlags(program, resolve(program.opts<Flags>().dataDir), io)) ??
    applyStoreOnly(program, io);
  if (exit !== undefined) return exit;
  const { experimentalTransport: transport, ...rest } = program.opts<Flags>();
  const apiServerArgs = rest.apiserverArg ?? [];
  const checks = needsComponentCode(rest)
    ? await import("../cluster/component-flags.ts")
    : undefined;
  const apiServer = checks?.parseApiServerArgs(apiServerArgs, { command: "start", io });
  if (typeof apiServer === "number") return apiServer;
  const {
    nodes = 1,
    simulatedNodes: _count,
    network: networkKind,
    history: historyMs,
    detach,
    restoreFrom,
    identity,
    single: isSingle,
    storeOnly: isStoreOnly,
    ...others
  } = rest;
  const dataDir = resolve(rest.dataDir);
  const members = rest.members ?? recordedMembers(dataDir) ?? MEMBERS;
  const portOffset = rest.portOffset ?? lastPortOffset(dataDir);
  const options: ClusterOptions = {
    ...others,
    isStoreOnly,
    portOffset,
    apiServerArgs,
    members,
    nodes,
    transport,
    historyMs,
    dataDir,
    containerRuntime: runtimeChoice(rest),
  };
  const context = commandContext(io);
  const { clock, progress } = context;
  const startedMs = clock.monotonicMs();
  let simulatedNodes: ClusterOptions["simulatedNodes"];
  try {
    simulatedNodes = simulatedNodesOf(rest, recordedSimulatedNodes(dataDir));
    checkClusterOptions({ ...options, simulatedNodes });
    checks?.checkComponentOptions(options);
  } catch (error) {
    printError(io, `sagong start: ${errorText(error)}`);
    return EXIT_USAGE;
  }
  const wanted = {
    network: networkKind,
    runtime: runtimeChoice(rest),
    portOffset,
    members,
    nodes: rest.nodes,
    isSingle,
    isInContainer: rest.in !== undefined,
  };
  // The doctor's findings are about pods and the control plane.
  const command = { command: "start", dataDir, ...(isStoreOnly ? {} : { start: wanted }) };
  return runForegroundCommand(command, io, async () => {
    const container = chooseContainer(rest, dataDir);
    if (container) {
      const { startInContainer } = await import("../in-container/start-in-container.ts");
      return startInContainer(
        { ...container, program, args, dataDir, members, portOffset, detach },
        io,
      );
    }
    checkLimits({ isSingle, members });
    const choose = (): ReturnType<typeof chooseNetwork> =>
      isStoreOnly
        ? { kind: "host", isChosen: false }
        : chooseNetwork({ ...options, network: networkKind, isSingle });
    if (restoreFrom !== undefined) {
      const { kind, isChosen } = choose();
      const claim = { ...options, networkKind: kind, isNetworkChosen: isChosen };
      await restoreNewCluster({ backup: restoreFrom, identity }, claim, io);
    }
    const formerNodes = readNodeCount(dataDir);
    const chosenNodes = chooseNodes(isStoreOnly ? 0 : (rest.nodes ?? formerNodes), simulatedNodes);
    if (formerNodes !== undefined && formerNodes > (chosenNodes.nodes ?? 0))
      progress.say(
        `This start omits a node. Its pods and volumes are unavailable until you start with --nodes ${formerNodes}.`,
      );
    const network = choose(); // A backup brings its own network.
    const { kind, isChosen } = network;
    if (kind !== "pods" && options.advertiseAddress !== undefined)
      throw new ClusterError(ADDRESS_NEEDS_POD_NETWORK);
    requireImages(runtimeChoice(rest), { isSingle });
    const isInNamespace = kind === "pods" && needsUserNamespace();
    const missing = () =>
      chosenNodes.nodes === 0
        ? []
        : describeMissingFeatures({ network, runtime: runtimeChoice(rest), isSingle });
    // Checked before anything is created, so that a refused start leaves nothing behind.
    const outerAddress = options.advertiseAddress && machineAddress(options.advertiseAddress);
    if (detach && isRunning(dataDir)) {
      const given = clusterFlags(program, true);
      const required = Object.fromEntries(
        Object.entries(given).filter(
          ([flag]) => flag === "--store-only" || isKeptFlag(program, flag),
        ),
      );
      return waitForExistingCluster({ dataDir, given, required }, context);
    }
    const leaving = findStoppingProcess(dataDir);
    if (leaving !== undefined) {
      // `npx` returns from Ctrl-C before the cluster has stopped.
      const waits = `Waiting for process ${leaving}, which is stopping the cluster on ${dataDir}`;
      await progress.step(waits, () => waitForRelease(dataDir, { clock, signal: io.signal }));
    }
    const release = await claimDataDir({
      ...options,
      networkKind: kind,
      isNetworkChosen: isChosen,
    });
    if (detach) {
      release(); // The detached process claims the folder for itself.
      await startDetached({ args: withoutRestoreFlag(args), dataDir }, context);
      for (const line of missing()) progress.say(line);
      return;
    }
    let console: OnDemandConsole | undefined;
    let releaseAddresses: (() => void) | undefined;
    try {
      await writeKeptFlags(dataDir, rest.kept);
      if (!isStoreOnly) releaseAddresses = await claimAddresses(dataDir, portOffset);
      const start = isSingle
        ? (await import("@sagong/orchestrator/single")).runSingle
        : isStoreOnly
          ? runStoreProcesses
          : runProcesses;
      const runAt = async (
        advertiseAddress: string | undefined,
        { awaitRestart, sinceMs }: RunTiming,
      ): Promise<boolean> => {
        const planned = clusterLayout({
          ...options,
          ...chosenNodes,
          network: recordedNetwork(options.dataDir),
          advertiseAddress,
          refusesImages: kind === "host" && !isChosen,
          lacksLowPorts: kind === "host" && privilegedPortCommand() !== undefined,
          isInNamespace,
          hasRun: hasRun(options.dataDir),
        });
        const layout = await applyPublicPorts(planned, rest.publicPorts);
        const summary = async (seconds: number): Promise<string> => {
          if (isStoreOnly) return storeSummary(layout, seconds, io);
          console ??= await offerConsole(layout, portOffset, context);
          const address = console?.address;
          return startSummary(layout, { seconds, isSingle, address, missing: missing() }, io);
        };
        const isExposed = kind === "pods" && !isInNamespace;
        const companion = isExposed ? () => startClusterFirewall(layout, context) : undefined;
        return runCluster(
          {
            layout,
            apiServer,
            start,
            companion,
            flags: clusterFlags(program),
            summary,
            awaitRestart,
          },
          { ...context, startedMs: sinceMs },
        );
      };
      const timing = { sinceMs: startedMs };
      if (kind === "host" || outerAddress) await runAt(outerAddress, timing);
      else if (isInNamespace) await runAt(OWN_ADDRESS, timing);
      // Only a cluster that other machines may join listens at the machine's address.
      else if (isChosen) await restartOnAddressChange(dataDir, { clock, startedMs }, runAt);
      else await runAt(await addClusterAddress(dataDir), timing);
    } finally {
      await console?.close();
      releaseAddresses?.();
      await removeClusterAddress(dataDir).finally(release);
    }
  });
}

/** Keeps `--store-only` from earlier starts. Returns an exit code if another flag needs Kubernetes. */
function applyStoreOnly(program: Program, io: Io): number | undefined {
  const { dataDir, storeOnly } = program.opts<Flags>();
  if (!storeOnly && !isStoreOnlyFolder(resolve(dataDir))) return undefined;
  if (!storeOnly) program.setOptionValueWithSource("storeOnly", true, "config");
  const others = Object.keys(clusterFlags(program, true)).filter(
    (flag) => !STORE_FLAGS.includes(flag),
  );
  if (others.length === 0) return undefined;
  printError(
    io,
    `sagong start: the store in ${dataDir} runs without Kubernetes (--store-only), and cannot use ${others.join(", ")}. Omit that, or start a cluster with another --data-dir`,
  );
  return EXIT_USAGE;
}

/** Without these flags, the supervisor loads half as much code. */
function needsComponentCode(flags: Omit<Flags, "experimentalTransport">): boolean {
  const { apiserverArg, runtimeConfig, emulatedVersion, schedulerConfig } = flags;
  const given = [apiserverArg, runtimeConfig, emulatedVersion, schedulerConfig];
  return flags.single || given.some((value) => value !== undefined);
}

function declareFlags(io: Io): Program {
  const program = addContainerFlags(
    addPublicPortsFlags(addNodeFlags(createProgram("sagong start", io))),
  )
    .description("Run a whole cluster on this machine, in the foreground, until Ctrl-C.")
    .option("--data-dir <folder>", "folder for all data of the cluster", CLUSTER_FOLDER)
    .option("-d, --detach", "return when the cluster is ready; `sagong stop` stops it", false)
    .option(
      "--store-only",
      "run only the store, without Kubernetes; you choose it at the first start",
    )
    .option(
      "--members <n>",
      "number of store members: 1, 3 or 5; you choose it at the first start (default: 3)",
      parseWholeNumber,
    )
    .option(
      "--nodes <n>",
      "number of nodes (default: the same as at the last start; 1 for a new cluster)",
      parseWholeNumber,
    )
    .option(
      "--port-offset <n>",
      "number to add to every port (default: the same as at the last start; 0 for a new cluster)",
      parseWholeNumber,
    )
    .addOption(
      new Option(
        "--network <kind>",
        "pods: each pod has its own network (Linux), and other machines may join; host: pods share this machine's network, so other computers reach them and network policies do not apply; the cluster remembers it (default: pod networks for this machine alone; where that is impossible, no container from an image runs)",
      ).choices(NETWORK_KINDS),
    )
    .option(
      "--advertise-address <ip>",
      "address at which pods and joining machines reach this machine (default: one for this machine alone; with --network pods, that of the default route)",
      parseIpAddress,
    )
    .addOption(
      new Option(
        "--proxy-mode <mode>",
        "how services reach pods: through a process (userspace), the kernel's packet filter (nftables; Linux, root), or not at all (none) (default: nftables with pod networks, otherwise userspace)",
      ).choices(PROXY_MODES),
    )
    .option("--single", "run everything in one process", false)
    .option(
      "--restore-from <backup>",
      "begin a new cluster with the data of a backup: a file of `sagong backup save-cluster`, or a folder or bucket of `sagong kv backup`",
    )
    .addOption(identityOption())
    .option(
      "--refill-members",
      "let the other members fill store members that have lost their data",
      false,
    )
    .option("--runtime-config <settings>", "API versions to serve in addition to the stable ones")
    .addOption(emulatedVersionOption())
    .option(
      "--scheduler-config <file>",
      "KubeSchedulerConfiguration with profiles and plugins",
      (path) => resolve(path),
    )
    .addOption(apiServerArgOption())
    .addOption(historyOption())
    .addOption(transportOption())
    .addHelpText("after", EXAMPLES);
  return addForgetFlag(addSimulatedNodesFlags(program));
}

/**
 * Offers the console only in a terminal. The address lets anyone sign in, and other users may read
 * a log file.
 */
async function offerConsole(
  { kubeconfig }: ClusterLayout,
  portOffset: number,
  { io, progress }: CommandContext,
): Promise<OnDemandConsole | undefined> {
  if (!io.isTerminal) return undefined;
  const { listenForConsole } = await import("../console/on-demand-console.ts");
  try {
    return await listenForConsole({ portOffset, kubeconfig }, io);
  } catch (error) {
    progress.say(`There is no address for the web console: ${errorText(error)}`);
    return undefined;
  }
}
