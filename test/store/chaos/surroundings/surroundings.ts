/**
 * The TypeScript side of surroundings.c. It builds the library and controls a member's faults
 * through a page of shared memory. The same page shows whether the faults took effect. Needs Linux
 * with glibc.
 */
import { closeSync, openSync, readFileSync, truncateSync, writeFileSync, writeSync } from "node:fs";
import { constants } from "node:os";
import { join } from "node:path";
import { compileC } from "./compile-c.ts";
import { completeBytes } from "./unsynced-writes.ts";

/** The 64-bit fields of `struct control`, in the same order. */
const SWITCHES = [
  "wallOffsetNs",
  "writeErrno",
  "syncErrno",
  "syncDelayUs",
  "isLying",
  "writeDelayUs",
] as const;
const COUNTERS = ["writes", "syncs", "lies", "failures", "delays", "clockReads"] as const;
const FIELD_BYTES = 8;
const PAGE_BYTES = 4096;

export type Switch = (typeof SWITCHES)[number];
export type Counter = (typeof COUNTERS)[number];

/** The usual duration of a disk's operations, without a fault. */
export interface DiskSpeed {
  readonly syncMs: number;
  readonly readMs: number;
}

/** The error code of a failing disk. */
export const EIO: number = constants.errno.EIO;

/** Compiles the library into `folder`. Throws with the error output of the compiler. */
export function buildFaultLibrary(folder: string): string {
  const flags = ["-shared", "-fPIC", "-ldl", "-lpthread"];
  return compileC("test/store/chaos/surroundings/surroundings.c", folder, flags);
}

export class SystemFaultControl {
  /** Journal of the writes that are not durable yet (power-loss.ts). */
  readonly journal: string;
  readonly #library: string;
  readonly #root: string;
  readonly #control: string;

  /**
   * `folder` must exist and must not be below `root`, where the writes of the process are recorded.
   */
  constructor(options: {
    readonly library: string;
    readonly folder: string;
    readonly root: string;
  }) {
    this.#library = options.library;
    this.#root = options.root;
    this.#control = join(options.folder, "surroundings.page");
    this.journal = join(options.folder, "surroundings.journal");
    writeFileSync(this.#control, new Uint8Array(PAGE_BYTES));
    writeFileSync(this.journal, "");
  }

  /**
   * Returns the command prefix for the next process. `env` preloads the library for the program that
   * it executes, not for itself.
   */
  prepareLaunch({ syncMs, readMs }: DiskSpeed = { syncMs: 0, readMs: 0 }): readonly string[] {
    // A kill may have cut the last record short, and the next process appends to the journal.
    truncateSync(this.journal, completeBytes(readFileSync(this.journal)));
    return [
      "env",
      `LD_PRELOAD=${this.#library}`,
      `SURROUNDINGS_CONTROL=${this.#control}`,
      `SURROUNDINGS_JOURNAL=${this.journal}`,
      `SURROUNDINGS_ROOT=${this.#root}`,
      `SURROUNDINGS_SYNC_US=${Math.round(1_000 * syncMs)}`,
      `SURROUNDINGS_READ_US=${Math.round(1_000 * readMs)}`,
    ];
  }

  set(name: Switch, value: number): void {
    const bytes = Buffer.alloc(FIELD_BYTES);
    bytes.writeBigInt64LE(BigInt(Math.round(value)));
    const page = openSync(this.#control, "r+");
    try {
      writeSync(page, bytes, 0, FIELD_BYTES, SWITCHES.indexOf(name) * FIELD_BYTES);
    } finally {
      closeSync(page);
    }
  }

  /** Whether disk calls are delayed. */
  get isSlow(): boolean {
    const delays: readonly Switch[] = ["syncDelayUs", "writeDelayUs"];
    return delays.some((name) => this.#field(SWITCHES.indexOf(name)) > 0);
  }

  count(name: Counter): number {
    return this.#field(SWITCHES.length + COUNTERS.indexOf(name));
  }

  /** Turns off all faults. The counters keep their values. */
  heal(): void {
    for (const name of SWITCHES) this.set(name, 0);
  }

  /** Clears the journal, because all data on the disk is durable now or was removed. */
  clearJournal(): void {
    truncateSync(this.journal, 0);
  }

  #field(place: number): number {
    return Number(readFileSync(this.#control).readBigInt64LE(place * FIELD_BYTES));
  }
}
