/** The machine's entry in the folder's record, if the control plane spans several machines. */
import { isRecord } from "@sagong/base";
import { type BackupSchedule, readSchedule } from "./backup-schedule.ts";

/** Machine settings that persist across starts. */
export interface MachineSettings {
  /** Flags of the machine's API server. Older records do not have this field. */
  readonly apiServerArgs?: readonly string[] | undefined;
  /** Additional names and addresses in the API server's certificate. */
  readonly certSans?: readonly string[] | undefined;
  /** `host:port` of a load balancer in front of the API servers. */
  readonly controlPlaneEndpoint?: string | undefined;
  /** The schedule of automatic backups, or undefined if there are none. */
  readonly backups?: BackupSchedule | undefined;
}

export interface MachineRecord extends MachineSettings {
  /** Name of both the node and the store member. */
  readonly name: string;
  /** Changes with every join, so that a machine that was removed is recognized. */
  readonly id: string;
  /** Address at which the other machines reach this one. */
  readonly address: string;
  /**
   * `joining`, `restoring`: the folder has no cluster data yet. `learner`: the store member receives
   * its data and has no vote. `member`: the machine is a full part of the control plane.
   */
  readonly standing: "joining" | "restoring" | "learner" | "member";
  /** etcd's --initial-cluster at the machine's first start. */
  readonly initialCluster: string;
  /**
   * The members' client URLs at the time of joining. Used while this machine's member has no vote.
   */
  readonly storeEndpoints: readonly string[];
  /** Whether the machine continues alone, and still has to remove the other machines from the cluster. */
  readonly isAlone?: boolean | undefined;
  /** Whether the machine has a new address that its store does not know yet. */
  readonly hasMoved?: boolean | undefined;
}

const STANDINGS = ["joining", "restoring", "learner", "member"] as const;

/** Parses a machine record. Returns undefined if the value does not have this version's format. */
export function readMachine(value: unknown): MachineRecord | undefined {
  if (!isRecord(value)) return undefined;
  const { name, id, address, initialCluster, storeEndpoints: endpoints } = value;
  const standing = STANDINGS.find((one) => one === value["standing"]);
  if (typeof name !== "string" || typeof id !== "string") return undefined;
  if (typeof address !== "string" || !standing) return undefined;
  if (typeof initialCluster !== "string" || !Array.isArray(endpoints)) return undefined;
  const endpoint: unknown = value["controlPlaneEndpoint"];
  return {
    name,
    id,
    address,
    standing,
    initialCluster,
    storeEndpoints: endpoints.map(String),
    apiServerArgs: toStringArray(value["apiServerArgs"]),
    certSans: toStringArray(value["certSans"]),
    controlPlaneEndpoint: typeof endpoint === "string" ? endpoint : undefined,
    backups: readSchedule(value["backups"]),
    isAlone: value["isAlone"] === true ? true : undefined,
    hasMoved: value["hasMoved"] === true ? true : undefined,
  };
}

function toStringArray(value: unknown): readonly string[] | undefined {
  return Array.isArray(value) ? value.map(String) : undefined;
}
