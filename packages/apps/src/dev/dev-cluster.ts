/**
 * A project's cluster. It either already runs in the project's data folder, or is started for the
 * project.
 */
import type { ImageStore, NamedImage } from "@sagong/node/images";
import type { HostProcessPolicy } from "@sagong/node/runtime";
import {
  type BackgroundCluster,
  chooseNetwork,
  type CommandContext,
  claimDataDir,
  ClusterError,
  clusterProcess,
  describeMissingFeatures,
  freePortOffset,
  ignoredFlagsWarning,
  lastPortOffset,
  missingForImages,
  type NetworkKind,
  type Progress,
  readRecord,
  recordedMembers,
  runInBackground,
  stopCluster,
} from "@sagong/orchestrator/parts";

export interface DevCluster {
  /** Whether this program has started the cluster. */
  readonly isOwn: boolean;
  /** Copies an image to a node that does not use this machine's store. */
  readonly shareImage?: (
    image: NamedImage,
    from: { readonly store: ImageStore; readonly signal: AbortSignal },
  ) => Promise<void>;
  stop(): Promise<void>;
  /** Lets the cluster outlive this program. Undefined if the cluster outlives it anyway. */
  readonly release?: () => void;
}

export interface ClusterChoice {
  readonly dataDir: string;
  /** Default: the offset of the last start. A new cluster gets an offset whose ports are free. */
  readonly portOffset?: number | undefined;
  readonly hostProcesses?: HostProcessPolicy | undefined;
  /** Default: as for `sagong start`. */
  readonly network?: NetworkKind | undefined;
  /** Whether a newly started cluster outlives this program. */
  readonly isDetached: boolean;
}

/**
 * Prints what the machine lacks for the cluster in `dataDir`. Throws if the cluster has
 * another kind than `wanted`, or if it needs pod networks that the machine does not support.
 */
export function checkNetwork(
  { dataDir, network: wanted }: Pick<ClusterChoice, "dataDir" | "network">,
  progress: Pick<Progress, "say">,
): void {
  const record = readRecord(dataDir);
  const recorded = record?.network?.kind ?? "host"; // Records of version 0.1.0 do not name it.
  if (record && record.hasRun !== false && (wanted ?? recorded) !== recorded) {
    throw new ClusterError(
      `Cannot use --network ${wanted}: the cluster in ${dataDir} was created with --network ${recorded}; ` +
        "to create a new one, add --reset, which deletes all data of the cluster, or choose another --data-dir",
    );
  }
  // A running cluster has passed the check, and may belong to another user.
  if (clusterProcess(dataDir)?.isReady) {
    const ignored = wanted === "host" && ignoredFlagsWarning(dataDir, { "--network": wanted });
    if (ignored) progress.say(ignored);
    return;
  }
  const network = chooseNetwork({ dataDir, network: wanted });
  for (const line of describeMissingFeatures({
    network,
    runtime: { kind: "auto" },
    isSingle: false,
  }))
    progress.say(line);
}

/** A sentence for the user if the cluster already runs with another port offset. */
export function ignoredPortOffsetWarning({
  dataDir,
  portOffset,
}: Pick<ClusterChoice, "dataDir" | "portOffset">): string | undefined {
  if (portOffset === undefined || !clusterProcess(dataDir)?.isReady) return undefined;
  return ignoredFlagsWarning(dataDir, { "--port-offset": String(portOffset) });
}

export async function openCluster(
  choice: ClusterChoice,
  context: CommandContext,
): Promise<DevCluster> {
  const { dataDir } = choice;
  const stop = async (): Promise<void> => {
    await stopCluster(dataDir, { clock: context.clock, signal: new AbortController().signal });
  };
  if (clusterProcess(dataDir)?.isReady) {
    // The app must not start without the protection that the user has asked for.
    const ignored =
      choice.hostProcesses === "never" &&
      ignoredFlagsWarning(dataDir, { "--host-processes": "never" });
    if (ignored) throw new ClusterError(ignored);
    return { isOwn: false, stop };
  }
  const { release } = await startCluster(choice, context);
  return { isOwn: true, stop, release };
}

async function startCluster(
  { dataDir, network, ...choice }: ClusterChoice,
  context: CommandContext,
): Promise<BackgroundCluster> {
  const known = recordedMembers(dataDir);
  const members = known ?? 1;
  const portOffset =
    choice.portOffset ??
    (known === undefined ? await freePortOffset(dataDir) : lastPortOffset(dataDir));
  const release = await claimDataDir({ dataDir, members, portOffset });
  release(); // The cluster's own process claims the folder for itself.
  const args = [
    `--data-dir=${dataDir}`,
    `--members=${members}`,
    ...(network === undefined ? [] : [`--network=${network}`]),
    `--port-offset=${portOffset}`,
    ...(choice.hostProcesses ? [`--host-processes=${choice.hostProcesses}`] : []),
    // Nodes that run images without root need processes of their own.
    ...(missingForImages({ isSingle: true }) === undefined ? ["--single"] : []),
  ];
  return runInBackground({ args, dataDir, endsWithParent: !choice.isDetached }, context);
}
