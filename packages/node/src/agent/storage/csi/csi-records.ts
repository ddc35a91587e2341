/**
 * A file that lists all volumes that storage drivers have mounted for this node's pods. After a
 * restart, the agent can unmount volumes that are no longer used. Each entry is written before the
 * driver is called, so that no volume is missed.
 */
import { readRecordFile, writeRecordFile } from "../../record-file.ts";

export interface CsiRecord {
  readonly driver: string;
  readonly handle: string;
  /** Undefined if the driver has no staging. */
  readonly stagingPath: string | undefined;
  /** Maps each pod's uid to the paths where the volume is mounted for that pod. */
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
