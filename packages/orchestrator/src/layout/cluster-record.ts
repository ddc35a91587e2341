/** Reads and writes `cluster.json`, the record of a cluster in its data folder. */
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isRecord, tryParseJson } from "@sagong/base";
import { renamePathSync } from "@sagong/base/real";
import type { SimulatedNodeSettings } from "@sagong/controllers/simulated-nodes";
import { type MachineRecord, readMachine } from "./machine-record.ts";
import { type NetworkRecord, readNetwork } from "./network.ts";
import { ClusterError, isNodeCount } from "./options.ts";
import { isSimulatedNodeSettings } from "./simulated-nodes.ts";

/** The content of `cluster.json`: properties that later starts must keep or use as defaults. */
export interface ClusterRecord {
  readonly format: 1;
  readonly members: number;
  /** Whether the folder was created with `--store-only`. */
  readonly isStoreOnly?: true | undefined;
  /** Number of nodes at the last start that reached a working store. Missing in records of version 0.1.0. */
  readonly nodes?: number | undefined;
  /** Whether every member has had data in the folder. Missing in records of version 0.1.0. */
  readonly hasRun?: boolean | undefined;
  /** Missing in records of version 0.1.0. */
  readonly network?: NetworkRecord | undefined;
  /** Whether the user has named the network with `--network`. Missing in records up to version 0.3.0. */
  readonly isNetworkChosen?: boolean | undefined;
  /** Undefined if the whole control plane is on this machine. */
  readonly machine?: MachineRecord | undefined;
  /** Whether the ingress answers at ports 80 and 443 of the machine. */
  readonly publicPorts?: true | undefined;
  /** The simulated nodes of the last start. */
  readonly simulatedNodes?: SimulatedNodeSettings | undefined;
  /** The time at which a backup was last restored into this folder. */
  readonly restoredAtMs?: number | undefined;
}

const RECORD = "cluster.json";

export function recordPath(dataDir: string): string {
  return join(dataDir, RECORD);
}

export function writeRecord(dataDir: string, record: ClusterRecord): void {
  const path = recordPath(dataDir);
  // The name has the same prefix as the lock's temporary files, because a new cluster's folder may
  // contain such files.
  const temporary = join(dataDir, "lock.record");
  rmSync(temporary, { force: true });
  // The command that uploads backups may contain credentials.
  const mode = record.machine?.backups?.command === undefined ? 0o666 : 0o600;
  writeFileSync(temporary, `${JSON.stringify(record)}\n`, { mode });
  renamePathSync(temporary, path);
}

/** Reads the folder's record; undefined if there is none. Throws `ClusterError` if its format is unknown. */
export function readRecord(dataDir: string): ClusterRecord | undefined {
  const path = join(dataDir, RECORD);
  if (!existsSync(path)) return undefined;
  const record = parseRecord(readFileSync(path, "utf8"));
  if (record) return record;
  throw new ClusterError(
    `Cannot read ${path}: it is not a valid cluster record of this version; restore the file, or choose another --data-dir`,
  );
}

/** Returns undefined if the text does not have this version's record format. */
export function parseRecord(text: string): ClusterRecord | undefined {
  const value = tryParseJson(text);
  if (!isRecord(value)) return undefined;
  const { format, members, nodes, simulatedNodes, restoredAtMs } = value;
  if (format !== 1 || typeof members !== "number") return undefined;
  if (nodes !== undefined && !isNodeCount(nodes)) return undefined;
  const hasRun = "hasRun" in value ? value["hasRun"] === true : undefined;
  const network = "network" in value ? readNetwork(value["network"]) : undefined;
  if ("network" in value && network === undefined) return undefined;
  const isNetworkChosen =
    "isNetworkChosen" in value ? value["isNetworkChosen"] === true : undefined;
  const machine = "machine" in value ? readMachine(value["machine"]) : undefined;
  if ("machine" in value && machine === undefined) return undefined;
  const publicPorts = value["publicPorts"] === true || undefined;
  if (simulatedNodes !== undefined && !isSimulatedNodeSettings(simulatedNodes)) return undefined;
  if (restoredAtMs !== undefined && typeof restoredAtMs !== "number") return undefined;
  return {
    format,
    members,
    isStoreOnly: value["isStoreOnly"] === true || undefined,
    nodes,
    hasRun,
    network,
    isNetworkChosen,
    machine,
    publicPorts,
    simulatedNodes,
    restoredAtMs,
  };
}

/** Records a successful start. Call it only when all members serve, so that a refused start changes nothing. */
export function recordSuccessfulStart(dataDir: string, nodes: number): void {
  const record = readRecord(dataDir);
  if (!record || (record.hasRun === true && record.nodes === nodes)) return;
  writeRecord(dataDir, { ...record, nodes, hasRun: true });
}

/** Updates the machine and network in the record. The caller must hold the folder's lock. */
export function recordMachine(
  dataDir: string,
  changed: Pick<ClusterRecord, "machine" | "network" | "restoredAtMs">,
): void {
  const record = readRecord(dataDir);
  if (record) writeRecord(dataDir, { ...record, ...changed });
}

/** Records the simulated nodes for the next start. The caller must hold the folder's lock. */
export function recordSimulatedNodes(
  dataDir: string,
  simulatedNodes: SimulatedNodeSettings | undefined,
): void {
  const record = readRecord(dataDir);
  if (record) writeRecord(dataDir, { ...record, simulatedNodes });
}

/** The simulated nodes of the last start; undefined if it had none. */
export function recordedSimulatedNodes(dataDir: string): SimulatedNodeSettings | undefined {
  return readRecord(dataDir)?.simulatedNodes;
}

/** Whether a store without Kubernetes has run in the folder. */
export function isStoreOnlyFolder(dataDir: string): boolean {
  const record = readRecord(dataDir);
  return record?.isStoreOnly === true && record.hasRun === true;
}

/** Number of store members of the cluster in the folder; undefined if there is no cluster. */
export function recordedMembers(dataDir: string): number | undefined {
  return readRecord(dataDir)?.members;
}

/**
 * Returns the machine's entry in the folder's record. Returns undefined if the folder holds no
 * cluster or a single-machine cluster.
 */
export function readMachineRecord(dataDir: string): MachineRecord | undefined {
  return readRecord(dataDir)?.machine;
}

/** Number of nodes at the last start; undefined if the cluster never ran or the record is older than this field. */
export function readNodeCount(dataDir: string): number | undefined {
  return readRecord(dataDir)?.nodes;
}

/** Address ranges of the cluster in the folder; undefined if the record is older than this field. */
export function recordedNetwork(dataDir: string): NetworkRecord | undefined {
  return readRecord(dataDir)?.network;
}

/** Whether the user has named the cluster's network. Up to version 0.3.0, `host` was the default. */
export function isNetworkChosen(record: ClusterRecord | undefined): boolean {
  return record?.isNetworkChosen ?? record?.network?.kind === "pods";
}
