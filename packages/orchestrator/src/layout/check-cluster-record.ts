/**
 * Refuses to start a cluster that does not match the folder's record in its number of store
 * members, its network, or its kind of control plane. A member that lost its data needs
 * `--refill-members`.
 */
import { formatCount } from "@sagong/base";
import type { ClusterRecord } from "./cluster-record.ts";
import { describeLoss, findMembersWithoutData, restoreIdentities } from "./lost-members.ts";
import type { MachineRecord } from "./machine-record.ts";
import { legacyNetwork, type NetworkKind } from "./network.ts";
import { ClusterError, type ClusterOptions } from "./options.ts";

/** The properties with which a cluster claims a folder. */
export type DataDirClaim = Pick<
  ClusterOptions,
  "dataDir" | "members" | "isStoreOnly" | "refillMembers"
> & {
  /** Determines the addresses of a new cluster. */
  readonly portOffset?: number;
  /** Default: the folder's existing network kind, or `host` for a new cluster. */
  readonly networkKind?: NetworkKind | undefined;
  /** Whether the user has named `networkKind`. Default: as recorded. */
  readonly isNetworkChosen?: boolean | undefined;
  /** Set only if the control plane spans several machines. */
  readonly machine?: MachineRecord | undefined;
};

/** Throws `ClusterError` if the folder belongs to another kind of cluster, or has lost data. */
export function checkClusterRecord(record: ClusterRecord, options: DataDirClaim): void {
  const { dataDir, members, refillMembers = false } = options;
  checkMachine(record, options);
  if (record.hasRun !== false && !record.isStoreOnly !== !options.isStoreOnly) {
    const content = record.isStoreOnly
      ? "a store without Kubernetes (--store-only)"
      : "a Kubernetes cluster, expected a store of --store-only";
    throw new ClusterError(
      `Cannot use data directory ${dataDir}: it contains ${content}; choose another folder with --data-dir`,
    );
  }
  const { kind } = record.network ?? legacyNetwork(0);
  // A cluster that has never run has given no address to a service yet.
  if (record.hasRun !== false && (options.networkKind ?? kind) !== kind) {
    throw new ClusterError(
      `Cannot start with --network ${options.networkKind} on ${dataDir}: it contains a cluster with --network ${kind}; ` +
        "use that, choose another --data-dir, or move the folder aside to create a new cluster",
    );
  }
  if (record.members !== members) {
    throw new ClusterError(
      `Cannot start ${formatCount(members, "store member")} on ${dataDir}: it contains a cluster with --members ${record.members}; ` +
        `use --members ${record.members}, choose another --data-dir, or move the folder aside to create a new cluster`,
    );
  }
  const lost = findMembersWithoutData(dataDir);
  if (lost.length === 0) return;
  if (refillMembers && lost.length < members / 2) return restoreIdentities(dataDir, lost);
  throw new ClusterError(`Cannot start the cluster: ${describeLoss(options, lost)}`);
}

/**
 * Refuses to turn a single-machine cluster into part of a multi-machine control plane, or the
 * reverse.
 */
function checkMachine({ machine: known }: ClusterRecord, { dataDir, machine }: DataDirClaim): void {
  if ((known === undefined) === (machine === undefined)) return;
  const other = "choose another folder with --data-dir";
  if (!known) {
    throw new ClusterError(
      `Cannot use data directory ${dataDir}: it contains a cluster of \`sagong start\`, which runs on one machine only; ${other}`,
    );
  }
  const command = known.storeEndpoints.length === 0 ? "init" : "join";
  throw new ClusterError(
    `Cannot use data directory ${dataDir}: it contains machine ${known.name} of a control plane; continue with \`sagong ${command}\`, or ${other}`,
  );
}
