/**
 * The disk of one simulated machine, with the data directory of its member. The disk outlives the
 * member's processes: each of them mounts it, and finds what the previous crash left.
 *
 *     member/identity.json  member/store[.new|.ready]    one folder of names
 *     member/store/*.blocks                              one for each database
 *     member/log/*.wal                                   another
 *
 * The member's real code runs on top of it: `WriteAheadLog` on `LogFiles`, and `LevelBackend` on
 * `Databases`. The layers below are simulated: the kernel's cache, the device, LevelDB's files.
 */
import { assert, type Random, randomBelow } from "@sagong/base";
import type { BlockFileLimits } from "@sagong/kv/parts";
import type { World } from "../world/world.ts";
import { type DiskArea, type DiskDevice, DiskFaults } from "./disk-faults.ts";
import {
  type DiskCall,
  type DiskConditions,
  DiskOperations,
  type DiskProcess,
} from "./disk-operations.ts";
import { DiskCapacity } from "./disk-room.ts";
import { FolderEntries } from "./folder-names.ts";
import { MountedDisk, STORE } from "./mounted-disk.ts";
import { SimulatedDatabase } from "./simulated-database.ts";
import type { MemberItem } from "./simulated-databases.ts";
import { SimulatedFile } from "./simulated-file.ts";

export interface SimulatedDiskOptions {
  readonly world: World;
  /** The member's name. Used in messages, in the trace, and as the name of random streams. */
  readonly name: string;
  /**
   * Size of LevelDB's write buffer before it creates a table. Default: the same as in
   * `LevelBackend`.
   */
  readonly databaseBufferBytes?: number;
  /**
   * Limits that decide which blocks go into separate files, and how large these files are. Default:
   * the same as in `LevelBackend`.
   */
  readonly blockFiles?: BlockFileLimits;
  /** Default: a fast disk, whose blocking reads take no time. */
  readonly conditions?: DiskConditions;
}

/** The content of a disk, to restore it later. */
export interface DiskCopy {
  readonly member: readonly (readonly [string, MemberItem])[];
  readonly log: readonly (readonly [string, SimulatedFile])[];
}

export class SimulatedDisk {
  readonly faults: DiskFaults = new DiskFaults();
  readonly #options: SimulatedDiskOptions;
  /** Random numbers that decide the outcome of crashes and where damage occurs. */
  readonly #fate: Random;
  readonly #operations: DiskOperations;
  readonly #room: DiskCapacity;
  readonly #member = new FolderEntries<MemberItem>();
  readonly #log = new FolderEntries<SimulatedFile>();
  /** The content of these files does not matter, so crashes leave them unchanged. */
  readonly #ballast = new FolderEntries<SimulatedFile>();
  #mounted: { isDead: boolean } | undefined;
  #misdirectsNext = false;
  #writesAfterFailure = 0;

  constructor(options: SimulatedDiskOptions) {
    const { world, name, conditions } = options;
    this.#options = options;
    this.#fate = world.chance(`disk fate ${name}`);
    const pace = world.chance(`disk pace ${name}`);
    this.#operations = new DiskOperations({ world, faults: this.faults, pace, conditions });
    this.#room = new DiskCapacity(this.faults, () => this.usedBytes);
  }

  /**
   * Number of log writes that a process made after one of its writes had failed. Must be 0, because
   * the failed write may be missing and all later writes depend on it.
   */
  get writesAfterFailure(): number {
    return this.#writesAfterFailure;
  }

  get usedBytes(): number {
    let bytes = 0;
    for (const [, file] of this.#ballast.items()) bytes += file.sizeBytes;
    for (const [, file] of this.#log.items()) bytes += file.sizeBytes;
    for (const [, item] of this.#member.items()) {
      bytes += item instanceof SimulatedFile ? item.sizeBytes : item.usedBytes;
    }
    return bytes;
  }

  /** Whether a received snapshot is complete and about to replace the database. */
  get isSnapshotComplete(): boolean {
    return this.#member.get(`${STORE}.ready`) !== undefined;
  }

  /** Mounts the disk for one process, until the process ends. After that, calls have no effect. */
  mount(process: DiskProcess): MountedDisk {
    assert(!this.#mounted, `the disk of ${this.#options.name} is mounted by another process`);
    const mounted = { isDead: false };
    let hasFailed = false;
    this.#mounted = mounted;
    const run = <T>(call: DiskCall<T>, device?: DiskDevice): Promise<T> =>
      mounted.isDead ? new Promise<T>(() => {}) : this.#operations.run(process, call, device);
    return new MountedDisk({
      name: this.#options.name,
      databaseBufferBytes: this.#options.databaseBufferBytes,
      blockFiles: this.#options.blockFiles,
      faults: this.faults,
      room: this.#room,
      random: this.#fate,
      member: this.#member,
      log: this.#log,
      ballast: this.#ballast,
      noteWrite: (how) => {
        if (how === "failed") hasFailed = true;
        else if (hasFailed) this.#writesAfterFailure++;
      },
      takeMisdirection: () => this.#takeMisdirection(),
      noteRead: (bytes, { isBlocking }) => {
        const { conditions } = this.#options;
        if (!conditions) return;
        process.onRead?.(bytes);
        if (isBlocking) process.block?.(conditions.readMs);
      },
      run,
    });
  }

  /**
   * Simulates a crash. `process`: the process is dead. Its completed writes stay in the cache, and
   * calls in progress are completed, partly done or not done. `power`: the machine has lost power.
   * Unsynced data is lost, torn or complete.
   */
  crash(loss: "process" | "power"): void {
    const { underway } = this.#operations;
    this.unmount();
    if (loss === "process") {
      if (underway > 0) this.#trace(`the process died in ${underway} calls to the disk`);
      return;
    }
    let unsynced = this.#log.unsyncedChanges + this.#member.unsyncedChanges;
    // Handle names last, because a file whose name is restored must also lose its unsynced data.
    for (const file of this.#log.itemsIncludingUnsynced()) {
      unsynced += file.unsyncedChanges;
      file.losePower(this.#fate, this.faults.tearing);
    }
    for (const item of this.#member.itemsIncludingUnsynced()) {
      if (item instanceof SimulatedFile) item.losePower(this.#fate, this.faults.tearing);
      else {
        unsynced += item.unsyncedChanges;
        item.losePower(this.#fate, this.faults.tearing);
      }
    }
    this.#log.losePower(this.#fate);
    this.#member.losePower(this.#fate);
    this.#trace(`power loss with ${unsynced} changes unsynced, in ${underway} calls`);
  }

  /** Called when the process has ended. Its calls in progress are completed, partly done or not done. */
  unmount(): void {
    this.#operations.crash(this.#fate);
    if (this.#mounted) this.#mounted.isDead = true;
    this.#mounted = undefined;
    for (const item of this.#member.itemsIncludingUnsynced()) {
      if (item instanceof SimulatedDatabase) item.isOpen = false;
    }
  }

  /** Flips a random bit. Returns a description for the trace; undefined if the area is empty. */
  flipBit(area: DiskArea): string | undefined {
    const random = this.#fate;
    if (area !== "log") return this.#traceIfDefined(this.#database(area)?.flipBit(random));
    const [name, file] = this.#randomLogFile() ?? [];
    const bit = file?.flipBit(random);
    return this.#traceIfDefined(bit === undefined ? undefined : `bit ${bit} of ${name} is flipped`);
  }

  truncateFile(area: DiskArea): string | undefined {
    const random = this.#fate;
    if (area !== "log")
      return this.#traceIfDefined(this.#database(area)?.truncateRandomFile(random));
    const [name, file] = this.#randomLogFile() ?? [];
    const length = file?.truncateRandomly(random);
    return this.#traceIfDefined(
      length === undefined ? undefined : `${name} is cut off at ${length}`,
    );
  }

  /**
   * Writes the next log write to the wrong position on the disk, and reports success. The cache has
   * it at the right position, so only a power loss reveals the fault.
   */
  misdirectNextWrite(): void {
    this.#misdirectsNext = true;
  }

  /** Removes all data. Like `restore`, this is allowed only while the disk is not mounted. */
  wipe(): void {
    assert(!this.#mounted, "a disk is wiped between two processes");
    this.#log.clear();
    this.#ballast.clear();
    this.#member.clear();
  }

  copy(): DiskCopy {
    return {
      member: [...this.#member.items()].map(([name, item]) => [name, item.copy()]),
      log: [...this.#log.items()].map(([name, file]) => [name, file.copy()]),
    };
  }

  restore(copy: DiskCopy): void {
    this.wipe();
    for (const [name, item] of copy.member) this.#member.add(name, item.copy());
    for (const [name, file] of copy.log) this.#log.add(name, file.copy());
    this.#member.sync();
    this.#log.sync();
  }

  #database(area: DiskArea): SimulatedDatabase | undefined {
    const item = this.#member.get(area === "image" ? `${STORE}.new` : STORE);
    return item instanceof SimulatedDatabase ? item : undefined;
  }

  #randomLogFile(): readonly [string, SimulatedFile] | undefined {
    const files = [...this.#log.items()];
    return files[randomBelow(this.#fate, Math.max(1, files.length))];
  }

  #takeMisdirection(): boolean {
    const isIt = this.#misdirectsNext;
    this.#misdirectsNext = false;
    if (isIt) this.#trace("a write to the log landed elsewhere");
    return isIt;
  }

  #traceIfDefined(text: string | undefined): string | undefined {
    if (text !== undefined) this.#trace(text);
    return text;
  }

  #trace(text: string): void {
    this.#options.world.trace.add({ kind: "disk", who: this.#options.name, text });
  }
}
