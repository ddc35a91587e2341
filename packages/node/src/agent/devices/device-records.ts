/**
 * A file that records which devices are allocated to this node's pods. After a restart, the agent
 * uses it to release unused devices and to avoid allocating a device twice.
 */
import { readRecordFile, writeRecordFile } from "../record-file.ts";

export interface PreparedDevice {
  /** The claim's requests that use this device. Empty means all requests. */
  readonly requests: readonly string[];
  /** Fully qualified names, for example `vendor.com/gpu=gpu0`. */
  readonly cdiIds: readonly string[];
}

export interface PreparedClaim {
  readonly namespace: string;
  readonly name: string;
  /** Drivers that have prepared some or all of their devices for the claim. */
  readonly drivers: readonly string[];
  readonly devices: readonly PreparedDevice[];
  readonly isReady: boolean;
  /** Maps the uid of each pod that uses the claim to the claim's names in that pod's spec. */
  readonly users: Readonly<Record<string, readonly string[]>>;
}

/** The devices allocated to one container for one resource. */
export interface Allocation {
  readonly container: string;
  readonly resource: string;
  readonly ids: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  readonly cdiIds: readonly string[];
}

interface DeviceRecordsFile {
  /** Keyed by the claim's uid. */
  readonly claims: Readonly<Record<string, PreparedClaim>>;
  /** Keyed by the pod's uid. */
  readonly allocations: Readonly<Record<string, readonly Allocation[]>>;
  /** Drivers that have ever registered on this node. */
  readonly drivers: readonly string[];
}

export class DeviceRecords {
  readonly #path: string;
  readonly claims: Map<string, PreparedClaim>;
  readonly allocations: Map<string, readonly Allocation[]>;
  readonly drivers: Set<string>;

  constructor(path: string) {
    this.#path = path;
    const empty: DeviceRecordsFile = { claims: {}, allocations: {}, drivers: [] };
    const content = readRecordFile<DeviceRecordsFile>(path) ?? empty;
    this.claims = new Map(Object.entries(content.claims));
    this.allocations = new Map(Object.entries(content.allocations));
    this.drivers = new Set(content.drivers);
  }

  save(): void {
    const content: DeviceRecordsFile = {
      claims: Object.fromEntries(this.claims),
      allocations: Object.fromEntries(this.allocations),
      drivers: [...this.drivers],
    };
    writeRecordFile(this.#path, content);
  }
}
