/**
 * A project's cluster. It either already runs in the project's data folder, or is started for the
 * project.
 */
import { errorText } from "@sagong/base";
import type { ImageStore, NamedImage } from "@sagong/node/images";
import type { HostProcessPolicy } from "@sagong/node/runtime";
import {
  type BackgroundCluster,
  checkPodNetworks,
  type CommandContext,
  claimDataDir,
  ClusterError,
  clusterProcess,
  freePortOffset,
  ignoredFlagsWarning,
  lastPortOffset,
  missingForImages,
  type NetworkKind,
  type Progress,
  recordedMembers,
  recordedNetwork,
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

interface ClusterChoice {
  readonly dataDir: string;
  /** Default: the offset of the last start. A new cluster gets an offset whose ports are free. */
  readonly portOffset?: number | undefined;
  readonly hostProcesses?: HostProcessPolicy | undefined;
  /** From `chooseNetwork()`. */
  readonly network: NetworkKind;
  /** Whether a newly started cluster outlives this program. */
  readonly isDetached: boolean;
}

/**
 * Chooses the kind of network for the cluster in `dataDir`. By default, pods in a new cluster get
 * their own networks if this machine supports that. Prints what the machine lacks. Throws if the
 * cluster's network kind differs from `wanted`, or if the cluster needs pod networks that the
 * machine does not support.
 */
export function chooseNetwork(
  {
    dataDir,
    network: wanted,
  }: { readonly dataDir: string; readonly network?: NetworkKind | undefined },
  progress: Pick<Progress, "say">,
): NetworkKind {
  const recorded = recordedNetworkKind(dataDir);
  if (recorded !== undefined && (wanted ?? recorded) !== recorded) {
    throw new ClusterError(
      `Cannot use --network ${wanted}: the cluster in ${dataDir} was created with --network ${recorded}; ` +
        "to create a new one, add --reset, which deletes all data of the cluster, or choose another --data-dir",
    );
  }
  const kind = recorded ?? wanted;
  // A running cluster has passed the check, and may belong to another user.
  if (kind === "host" || (kind === "pods" && clusterProcess(dataDir)?.isReady)) return kind;
  try {
    for (const limit of checkPodNetworks()) progress.say(limit);
    return "pods";
  } catch (error) {
    if (kind === "pods") throw error;
    progress.say(
      `The containers share this machine's network, so two services cannot listen on the same port. ${errorText(error)}`,
    );
    return "host";
  }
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
  const release = await claimDataDir({ dataDir, members, portOffset, networkKind: network });
  release(); // The cluster's own process claims the folder for itself.
  const args = [
    `--data-dir=${dataDir}`,
    `--members=${members}`,
    `--network=${network}`,
    `--port-offset=${portOffset}`,
    ...(choice.hostProcesses ? [`--host-processes=${choice.hostProcesses}`] : []),
    // Nodes that run images without root need processes of their own.
    ...(missingForImages({ isSingle: true }) === undefined ? ["--single"] : []),
  ];
  return runInBackground({ args, dataDir, endsWithParent: !choice.isDetached }, context);
}

/** Network of the folder's cluster. Undefined if there is no cluster. */
function recordedNetworkKind(dataDir: string): NetworkKind | undefined {
  if (recordedMembers(dataDir) === undefined) return undefined;
  return recordedNetwork(dataDir)?.kind ?? "host"; // Records of version 0.1.0 do not name it.
}
