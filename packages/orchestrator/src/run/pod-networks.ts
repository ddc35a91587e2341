/** Chooses a cluster's network. Pods get networks of their own where possible, with or without root. */
import { IS_LINUX } from "@sagong/base/real";
import {
  CNI_BIN_DIRS,
  formatProblems,
  whyNoPodNetworks,
  findRootlessProblems,
} from "@sagong/node/runtime";
import { isNetworkChosen, readRecord } from "../layout/cluster-record.ts";
import type { NetworkKind } from "../layout/network.ts";
import { ClusterError, type ClusterOptions } from "../layout/options.ts";

/** The flags of `sagong start` that do not work in a cluster's namespace. */
interface NetworkFlags extends Pick<ClusterOptions, "advertiseAddress" | "containerRuntime"> {
  readonly isSingle?: boolean | undefined;
}

export interface NetworkRequest extends NetworkFlags {
  readonly dataDir: string;
  /** The value of `--network`. */
  readonly network?: NetworkKind | undefined;
}

export interface NetworkChoice {
  readonly kind: NetworkKind;
  /** Whether the user has named the kind, now or at an earlier start. */
  readonly isChosen: boolean;
}

const CANNOT = "Cannot give pods networks of their own (--network=pods)";

/** Whether a cluster with pod networks must run in a namespace, because its user is not root. */
export function needsUserNamespace(): boolean {
  return IS_LINUX && process.getuid?.() !== 0;
}

/**
 * Chooses the network of the cluster in a folder. A cluster that has run keeps its network. A new one
 * gets pod networks if this machine can arrange them. Throws `ClusterError` if the cluster needs pod
 * networks and cannot have them.
 */
export function chooseNetwork(
  request: NetworkRequest,
  examine: typeof whyNoPodNetworksFor = whyNoPodNetworksFor,
): NetworkChoice {
  const record = readRecord(request.dataDir);
  const wasChosen = isNetworkChosen(record);
  const isFixed = record !== undefined && (record.hasRun !== false || wasChosen);
  const kind = request.network ?? (isFixed ? (record.network?.kind ?? "host") : undefined);
  const isChosen = request.network !== undefined || wasChosen;
  if (kind === "host") return { kind, isChosen };
  const obstacle = examine(request);
  if (obstacle === undefined) return { kind: "pods", isChosen };
  if (kind === undefined && request.advertiseAddress === undefined)
    return { kind: "host", isChosen };
  throw new ClusterError(`${CANNOT}: ${obstacle}`);
}

/** The cause and the fix, if pods cannot have networks of their own. */
export function whyNoPodNetworksFor(flags: NetworkFlags): string | undefined {
  if (!needsUserNamespace()) return whyNoPodNetworks(CNI_BIN_DIRS);
  const refused = [
    flags.isSingle === true && "--single",
    flags.advertiseAddress !== undefined && "--advertise-address",
    flags.containerRuntime?.kind === "cri" && "--container-runtime=cri",
  ].find((flag) => flag !== false);
  if (refused !== undefined) return `with ${refused} this needs root; start without ${refused}`;
  const obstacles = findRootlessProblems();
  // List all obstacles, so that the user can fix them with one command.
  return obstacles.some(({ blocks }) => blocks === "networks")
    ? formatProblems(obstacles)
    : undefined;
}
