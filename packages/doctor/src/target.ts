/**
 * Describes the cluster that the doctor checks this machine for. Flags override the settings in the
 * cluster's folder.
 */
import { errorText, hasCode } from "@sagong/base";
import type { DoctorTarget } from "@sagong/insight/doctor";
import type { RequestedRuntime } from "@sagong/node/runtime";
import { INNER_DATA_DIR, readContainerRecord } from "@sagong/orchestrator/in-container";
import {
  clusterProcess,
  isNetworkChosen,
  lastPortOffset,
  type NetworkKind,
  readMachineRecord,
  recordedMembers,
  readRecord,
  readNodeCount,
} from "@sagong/orchestrator/parts";

export interface DoctorTargetOptions {
  /** Absolute path. */
  readonly dataDir: string;
  readonly network?: NetworkKind | undefined;
  readonly runtime?: RequestedRuntime | undefined;
  readonly portOffset?: number | undefined;
  readonly members?: number | undefined;
  readonly nodes?: number | undefined;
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
    const record = readRecord(dataDir);
    const kind = network ?? (record && (record.network?.kind ?? "host"));
    return {
      dataDir,
      network: kind,
      refusesImages: network === undefined && kind === "host" && !isNetworkChosen(record),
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
      failedContainerStart:
        container?.wasReady === false ? `start --in ${container.engine}` : undefined,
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
