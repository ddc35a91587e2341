/**
 * Describes the cluster that the doctor checks this machine for. Flags override the settings in the
 * cluster's folder.
 */
import { relative, resolve } from "node:path";
import { errorText, hasCode, quoteIfNeeded } from "@sagong/base";
import type { RequestedRuntime } from "@sagong/node/runtime";
import {
  type ClusterProcess,
  clusterProcess,
  lastPortOffset,
  type NetworkKind,
  readMachineRecord,
  recordedMembers,
  recordedNetwork,
  readNodeCount,
} from "@sagong/orchestrator/parts";
import { CLUSTER_FOLDER } from "../cluster-folder.js";
import { readContainerRecord } from "../in-container/container-record.js";
import { INNER_DATA_DIR } from "../in-container/run-arguments.js";

export interface DoctorTargetOptions {
  /** Absolute path. */
  readonly dataDir: string;
  readonly network?: NetworkKind | undefined;
  readonly runtime?: RequestedRuntime | undefined;
  readonly portOffset?: number | undefined;
  readonly members?: number | undefined;
  readonly nodes?: number | undefined;
}

export interface DoctorTarget {
  readonly dataDir: string;
  /** Undefined if neither a flag nor the folder names it. */
  readonly network: NetworkKind | undefined;
  readonly runtime: RequestedRuntime;
  readonly portOffset: number;
  readonly members: number;
  readonly nodes: number;
  /** Whether the folder contains a cluster. */
  readonly exists: boolean;
  /** This machine's name, if the control plane spans several machines. */
  readonly machine?: string | undefined;
  /** Set if the cluster runs in a container: the command that runs the doctor there. */
  readonly inContainer?: string | undefined;
  /** The process that uses the folder. */
  readonly process?: ClusterProcess | undefined;
  /** Set if the folder's files cannot be read. */
  readonly unreadable?: { readonly error: string; readonly isForbidden: boolean };
}

/** Store members of a new cluster. */
const MEMBERS = 3;

export function readTarget(choice: DoctorTargetOptions): DoctorTarget {
  const { dataDir, network, portOffset, members, nodes } = choice;
  const given = {
    dataDir,
    network,
    runtime: choice.runtime ?? { kind: "auto" },
    portOffset: portOffset ?? 0,
    members: members ?? MEMBERS,
    nodes: nodes ?? 1,
    exists: false,
  } as const;
  try {
    const process = clusterProcess(dataDir);
    const container = readContainerRecord(dataDir);
    const recorded = recordedMembers(dataDir);
    return {
      dataDir,
      network:
        network ??
        (recorded === undefined ? undefined : (recordedNetwork(dataDir)?.kind ?? "host")),
      runtime: given.runtime,
      portOffset: portOffset ?? lastPortOffset(dataDir),
      members: recorded ?? given.members,
      nodes: nodes ?? readNodeCount(dataDir) ?? 1,
      exists: recorded !== undefined,
      machine: readMachineRecord(dataDir)?.name,
      process,
      inContainer:
        container &&
        `${container.engine} exec ${container.name} sagong doctor --data-dir ${INNER_DATA_DIR}`,
    };
  } catch (error) {
    return {
      ...given,
      unreadable: { error: errorText(error), isForbidden: hasCode(error, "EACCES") },
    };
  }
}

/** Name of the cluster's first node on this machine. */
export function firstNodeName({ machine }: DoctorTarget): string {
  return machine ?? "node-1";
}

/** A command of `sagong` for the target's folder. */
export function commandFor({ dataDir }: Pick<DoctorTarget, "dataDir">, words: string): string {
  if (dataDir === resolve(CLUSTER_FOLDER)) return `sagong ${words}`;
  const path = relative("", dataDir) || ".";
  return `sagong ${words} --data-dir ${quoteIfNeeded(path.startsWith("..") ? dataDir : path)}`;
}
