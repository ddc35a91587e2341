/**
 * File with all volumes that storage drivers have mounted for pods of this node. After a restart,
 * the next agent can unmount those that are no longer used. Entries are written before a driver is
 * called, so that none is missing.
 */
import { readRecordFile, writeRecordFile } from "../../record-file.js";

export interface CsiRecord {
  readonly driver: string;
  readonly handle: string;
  /** Undefined if the driver has no staging. */
  readonly stagingPath: string | undefined;
  /** Uid of a pod → paths where the volume is mounted for it. */
  readonly targets: Readonly<Record<string, readonly string[]>>;
}

export class CsiRecords {
  readonly #path: string;
  /** Keyed by `uniqueVolumeName()`. */
  readonly #all: Map<string, CsiRecord>;

  constructor(path: string) {
    this.#path = path;
    this.#all = new Map(Object.entries(readRecordFile<Record<string, CsiRecord>>(path) ?? {}));
  }

  get(key: string): CsiRecord | undefined {
    return this.#all.get(key);
  }

  list(): readonly (readonly [key: string, record: CsiRecord])[] {
    return [...this.#all];
  }

  set(key: string, record: CsiRecord): void {
    this.#all.set(key, record);
    this.#save();
  }

  delete(key: string): void {
    if (this.#all.delete(key)) this.#save();
  }

  #save(): void {
    writeRecordFile(this.#path, Object.fromEntries(this.#all));
  }
}
