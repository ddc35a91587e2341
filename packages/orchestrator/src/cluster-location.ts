/**
 * Chooses the location of a cluster that runs in this process: a permanent folder with fixed ports,
 * or a temporary folder with ports and pod addresses that the system chooses.
 */
import { resolve } from "node:path";
import { type OptionNames, unknownOptionMessage } from "@sagong/base";
import { IS_WINDOWS } from "@sagong/base/real";
import type { SimulatedNodeSettings } from "@sagong/controllers/simulated-nodes";
import { HOST_PROCESS_POLICIES, type RequestedRuntime } from "@sagong/node/runtime";
import type { Controller } from "@sagong/operator";
import { checkComponentOptions } from "./layout/check-component-options.ts";
import { chooseNodes, PODS_NEED_WSL } from "./layout/choose-nodes.ts";
import { claimDataDir } from "./layout/claim-data-dir.ts";
import { claimPodRange } from "./layout/claim-pod-range.ts";
import {
  isNetworkChosen,
  readRecord,
  recordedMembers,
  recordedNetwork,
  recordedSimulatedNodes,
  readNodeCount,
} from "./layout/cluster-record.ts";
import { writeEnvironmentFile } from "./layout/environment-file.ts";
import { type KeptFlags, readKeptFlags, writeKeptFlags } from "./layout/kept-flags.ts";
import { type ClusterLayout, clusterLayout, temporaryLayout } from "./layout/layout.ts";
import { hasRun } from "./layout/lost-members.ts";
import type { NetworkRecord } from "./layout/network.ts";
import { checkClusterOptions, ClusterError } from "./layout/options.ts";
import { missingForImages } from "./run/node-namespaces.ts";
import { openSelfCleaningFolder } from "./testing/guarded-folder.ts";

/** Options of `startCluster()`. */
export interface ClusterSettings {
  /** Folder for the cluster's data. Default: data is not kept, and the system chooses the ports. */
  readonly dataDir?: string;
  /**
   * Number of store members: 1, 3 or 5. Default: the existing folder's number, or 1 for a new
   * folder. Without a `dataDir`, several members are processes that a test can kill, pause and isolate.
   */
  readonly members?: number;
  /** Number of nodes. Default: the number at the folder's last start, or 1 for a new folder. On Windows, that node is simulated. */
  readonly nodes?: number;
  /**
   * Nodes whose pods become ready without running: their number, or an object with `count`, `capacity`, `labels` and
   * `taints`. Beside real nodes, they only get pods that tolerate the taint `sagong.dev/simulated`. Default: those of
   * the folder's last start, or none.
   */
  readonly simulatedNodes?: number | SimulatedNodeSettings;
  /** Added to every port. Only for a cluster with a `dataDir`. */
  readonly portOffset?: number;
  /** Whether store members that have lost their folder get their data back from the other members. */
  readonly refillMembers?: boolean;
  /**
   * Whether to make services reachable at their own addresses, as node ports on localhost, and as
   * load balancers. By default, only pod addresses are reachable.
   */
  readonly services?: boolean;
  /**
   * API versions and resources to serve, in the format of kube-apiserver's --runtime-config, for
   * example `api/beta=true`. Default: stable versions only.
   */
  readonly runtimeConfig?: string;
  /** The Kubernetes release whose APIs are served, such as `1.34`. Default: the newest. */
  readonly emulatedVersion?: string;
  /**
   * `images` runs pods from their images, and needs Linux, root, runc and `network`. `processes` runs each
   * container's command as a process on this machine. Default: `processes`.
   */
  readonly containers?: "images" | "processes";
  /**
   * `host` lets containers from images run on this machine's network. Other computers then reach all
   * their ports, and network policies do not apply. A `dataDir` keeps this choice.
   */
  readonly network?: "host";
  /**
   * `never` forbids running pods as host processes, even with the image `host`. This value requires
   * `containers: "images"`. Default: the value at the folder's last start, or `allow`.
   */
  readonly hostProcesses?: "allow" | "never";
  /**
   * Controllers to install and run in this process, with the rights that `sagong operator manifests` grants. Their kinds
   * are served when the cluster has started.
   */
  readonly controllers?: readonly Controller[];
}

const SETTINGS: OptionNames<ClusterSettings> = {
  dataDir: true,
  members: true,
  nodes: true,
  simulatedNodes: true,
  portOffset: true,
  refillMembers: true,
  services: true,
  runtimeConfig: true,
  emulatedVersion: true,
  containers: true,
  network: true,
  hostProcesses: true,
  controllers: true,
};

const NETWORK_NEEDED =
  'Cannot run containers from images: other computers would reach all their ports, and network policies would not apply. To accept that, set network: "host". `sagong start` gives pods networks of their own';

export interface ClusterLocation {
  readonly layout: ClusterLayout;
  /** Releases the folder and addresses. Call it when nothing uses them any more. */
  leave(): Promise<void>;
}

/** Rejects with `ClusterError` naming the setting, its value and what was expected. */
export async function claimLocation(
  settings: ClusterSettings,
  env: { readonly PATH?: string | undefined },
): Promise<ClusterLocation> {
  const unknown = unknownOptionMessage(settings, SETTINGS);
  if (unknown !== undefined) throw new ClusterError(`Cannot start a cluster: ${unknown}`);
  const dataDir = settings.dataDir === undefined ? undefined : resolve(settings.dataDir);
  const kept = dataDir === undefined ? {} : readKeptFlags(dataDir);
  const { containers = "processes", hostProcesses = kept.hostProcesses ?? "allow" } = settings;
  if (kept.apiserverArg?.length) {
    throw new ClusterError(
      `Cannot start the cluster in ${dataDir}: it keeps flags of the API server, which only \`sagong start\` applies`,
    );
  }
  if (!HOST_PROCESS_POLICIES.includes(hostProcesses))
    throw new ClusterError(`--host-processes ${hostProcesses}: expected allow or never`);
  if (hostProcesses === "never" && containers !== "images")
    throw new ClusterError('--host-processes never: expected containers: "images" as well');
  const refusesImages = lacksNetwork(dataDir, settings);
  if (refusesImages && containers === "images") throw new ClusterError(NETWORK_NEEDED);
  const why = containers === "images" ? missingForImages({ isSingle: true }) : undefined;
  if (why !== undefined) throw new ClusterError(`Cannot run containers from images: ${why}`);
  const location = await (dataDir === undefined
    ? temporaryLocation(settings, env)
    : permanentLocation(dataDir, kept, { ...settings, refusesImages }));
  if (IS_WINDOWS && settings.nodes === undefined && settings.simulatedNodes === undefined) {
    const message = `Pods become ready here without running; ${PODS_NEED_WSL}. To hide this warning, set simulatedNodes.`;
    process.emitWarning(message, "SagongWarning");
  }
  return location;
}

/** Whether containers would be open to other computers, without the user's consent. */
function lacksNetwork(dataDir: string | undefined, { network }: ClusterSettings): boolean {
  if (network !== undefined && network !== "host")
    throw new ClusterError(`--network ${String(network)}: expected host`);
  if (network === "host") return false;
  const record = dataDir === undefined ? undefined : readRecord(dataDir);
  return record?.network?.kind !== "pods" && !isNetworkChosen(record);
}

async function permanentLocation(
  dataDir: string,
  kept: KeptFlags,
  {
    members = recordedMembers(dataDir) ?? 1,
    nodes = readNodeCount(dataDir),
    simulatedNodes = recordedSimulatedNodes(dataDir),
    portOffset = 0,
    refillMembers,
    runtimeConfig = kept.runtimeConfig,
    emulatedVersion,
    services = false,
    containers,
    network,
    refusesImages,
    hostProcesses = kept.hostProcesses,
  }: ClusterSettings & { readonly refusesImages: boolean },
): Promise<ClusterLocation> {
  const containerRuntime: RequestedRuntime =
    containers === "images"
      ? { kind: "oci", hostProcesses }
      : { kind: "auto", prefersProcesses: true };
  const options = {
    dataDir,
    members,
    ...chooseNodes(nodes, simulationOf(simulatedNodes)),
    portOffset,
    refillMembers,
    runtimeConfig,
    emulatedVersion,
    historyMs: kept.history,
    proxyMode: services ? "userspace" : "none",
    containerRuntime,
    refusesImages,
    ...(network && { networkKind: network, isNetworkChosen: true }),
  } as const;
  checkClusterOptions(options);
  checkComponentOptions(options);
  const release = await claimDataDir(options);
  try {
    await writeKeptFlags(dataDir, { ...kept, hostProcesses, runtimeConfig });
    const found = { network: recordedNetwork(dataDir), hasRun: hasRun(dataDir) };
    const layout = clusterLayout({ ...options, ...found });
    writeEnvironmentFile(layout);
    return { layout, leave: async () => release() };
  } catch (error) {
    release();
    throw error;
  }
}

async function temporaryLocation(
  {
    members = 1,
    nodes: wanted,
    simulatedNodes: simulated,
    portOffset,
    runtimeConfig,
    emulatedVersion,
    services = false,
    containers,
    hostProcesses,
  }: ClusterSettings,
  env: { readonly PATH?: string | undefined },
): Promise<ClusterLocation> {
  if (portOffset !== undefined) {
    throw new ClusterError(
      `--port-offset ${portOffset}: expected --data-dir as well; without it, the system chooses the ports`,
    );
  }
  const { nodes, simulatedNodes } = chooseNodes(wanted, simulationOf(simulated));
  checkClusterOptions({ members, nodes, simulatedNodes, portOffset: 0 });
  checkComponentOptions({ runtimeConfig, emulatedVersion });
  const taken: (() => Promise<void>)[] = [];
  // Pod addresses are released last, when no pod uses them any more.
  const leave = async (): Promise<void> => {
    for (const release of taken.toReversed()) await release();
  };
  try {
    const claim = async (): Promise<string> => {
      const range = await claimPodRange();
      taken.push(() => range.release());
      return range.cidr;
    };
    const podCidrs: string[] = [];
    for (let i = 0; i < nodes; i++) podCidrs.push(await claim());
    const network: NetworkRecord | undefined = services
      ? { kind: "host", serviceIps: await claim(), loadBalancerIps: await claim() }
      : undefined;
    const folder = await openSelfCleaningFolder(env);
    taken.push(() => folder.remove());
    // Tests must behave the same everywhere, and need an image registry only if they ask for images.
    const kind = containers === "images" ? "oci" : "process";
    const options = {
      podCidrs,
      runtimeConfig,
      emulatedVersion,
      network,
      containerRuntime: { kind, hostProcesses },
    } as const;
    const memberProcesses = members > 1 ? members : undefined;
    const layout = { ...temporaryLayout(folder.path, options), simulatedNodes, memberProcesses };
    return { layout, leave };
  } catch (error) {
    await leave();
    throw error;
  }
}

function simulationOf(
  setting: ClusterSettings["simulatedNodes"],
): SimulatedNodeSettings | undefined {
  return typeof setting === "number" ? { count: setting } : setting;
}

/**
 * Renames the flags in an error's message to the fields of `ClusterSettings`, because programs do
 * not use flags.
 */
export function withSettingNames(error: unknown): unknown {
  if (!(error instanceof ClusterError)) return error;
  const { message, cause } = error;
  const text = message.replaceAll(/--([a-z]+)(?:-([a-z])([a-z]+))?/g, (_, first, initial, rest) =>
    initial === undefined ? first : `${first}${String(initial).toUpperCase()}${rest}`,
  );
  return new ClusterError(text, { cause });
}
