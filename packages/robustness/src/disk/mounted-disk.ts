/**
 * A simulated disk as one process sees it: the member's `MemberDisk`. Real code runs on top:
 * `WriteAheadLog` on `LogFiles`, and `LevelBackend` on `Databases`. This file itself writes only
 * the identity record, once and in the same way as on a real disk.
 */
import { decodeUtf8, encodeUtf8, type Random } from "@sagong/base";
import {
  type BlockFileLimits,
  type Databases,
  DataDirError,
  DiskBudget,
  LevelBackend,
  fileLogMethods,
  type LogOptions,
  type MediumOptions,
  type MemberDisk,
  type StateMedium,
} from "@sagong/kv/parts";
import type { LogStorage } from "@sagong/raft";
import type { DiskDevice, DiskFaults } from "./disk-faults.ts";
import { type DiskCall, DURATIONS } from "./disk-operations.ts";
import type { DiskCapacity } from "./disk-room.ts";
import type { FolderEntries } from "./folder-names.ts";
import { SimulatedDatabaseFiles } from "./simulated-database-files.ts";
import { SimulatedDatabase } from "./simulated-database.ts";
import { type MemberItem, SimulatedDatabases } from "./simulated-databases.ts";
import { SimulatedFile } from "./simulated-file.ts";
import { SimulatedLogFiles } from "./simulated-log-files.ts";
import { SystemError } from "./system-error.ts";

/** The database's name in the member's folder. */
export const STORE = "store";
const IDENTITY = "identity.json";

export interface Mount {
  /** The member's name, for messages. */
  readonly name: string;
  readonly databaseBufferBytes: number | undefined;
  readonly blockFiles: BlockFileLimits | undefined;
  readonly faults: DiskFaults;
  readonly room: DiskCapacity;
  readonly random: Random;
  readonly member: FolderEntries<MemberItem>;
  readonly log: FolderEntries<SimulatedFile>;
  readonly ballast: FolderEntries<SimulatedFile>;
  readonly noteWrite: (how: "done" | "failed") => void;
  readonly noteRead: (bytes: Uint8Array, how: { readonly isBlocking: boolean }) => void;
  readonly takeMisdirection: () => boolean;
  readonly run: <T>(call: DiskCall<T>, device?: DiskDevice) => Promise<T>;
}

export class MountedDisk implements MemberDisk {
  readonly root: string;
  readonly identityFile: string;
  readonly logFiles: SimulatedLogFiles;
  readonly databases: Databases;
  readonly #mount: Mount;

  constructor(mount: Mount) {
    this.#mount = mount;
    this.root = `/${mount.name}`;
    this.identityFile = `${this.root}/member/${IDENTITY}`;
    this.logFiles = new SimulatedLogFiles({
      ...mount,
      run: (call) => mount.run(call, "log"),
      names: mount.log,
      dir: `${this.root}/member/log`,
    });
    this.databases = new SimulatedDatabases({ ...mount, names: mount.member });
  }

  async prepare(): Promise<void> {
    const { member, run } = this.#mount;
    await run({
      takes: DURATIONS.names,
      effect: () => {
        if (member.get(STORE) === undefined) member.add(STORE, new SimulatedDatabase());
      },
    });
    await this.databases.syncNames(STORE);
  }

  async openMedium({ clock, onError, startsAnew }: MediumOptions): Promise<StateMedium> {
    const { databaseBufferBytes: bytes, blockFiles, ballast } = this.#mount;
    const files = new SimulatedDatabaseFiles(ballast, {
      ...this.#mount,
      area: "database",
      dir: this.root,
    });
    return await LevelBackend.open({
      dir: STORE,
      databases: this.databases,
      clock,
      onError,
      startsAnew,
      space: new DiskBudget(() => this.diskSpace(), files),
      ...(bytes === undefined ? {} : { bufferedBytesMax: bytes }),
      ...(blockFiles && { blockFiles }),
    });
  }

  hasLog(): Promise<boolean> {
    return fileLogMethods(this.logFiles).hasLog();
  }

  openLog(options: LogOptions): Promise<LogStorage> {
    return fileLogMethods(this.logFiles).openLog(options);
  }

  removeLog(): Promise<void> {
    return fileLogMethods(this.logFiles).removeLog();
  }

  /** Does not count as a call to the disk, so it takes no time and draws no random number. */
  diskSpace(): Promise<{ readonly freeBytes: number; readonly totalBytes: number }> {
    const { freeBytes, totalBytes } = this.#mount.room;
    return Promise.resolve({ freeBytes, totalBytes });
  }

  readIdentity(): Promise<string | undefined> {
    const { member, faults, run } = this.#mount;
    const effect = (): string | undefined => {
      const item = member.get(IDENTITY);
      if (!(item instanceof SimulatedFile)) return undefined;
      if (faults.readErrors.has("database")) {
        const cause = new SystemError("EIO", "read");
        throw new DataDirError(`Cannot read ${this.identityFile}`, { cause });
      }
      return decodeUtf8(item.read());
    };
    return run({ takes: DURATIONS.read, effect });
  }

  /** Writes a temporary file, syncs it, renames it and syncs the folder, like the real disk. */
  async writeIdentity(text: string): Promise<void> {
    const { member, faults, room, run } = this.#mount;
    const temporary = `${IDENTITY}.tmp`;
    const file = new SimulatedFile();
    const bytes = encodeUtf8(text);
    await run({
      takes: DURATIONS.cachedWrite,
      effect: () => {
        if (faults.writeErrors.has("database")) throw new SystemError("EIO", "write");
        room.take("database", bytes.length);
        member.add(temporary, file);
        file.write(bytes, 0);
      },
    });
    await run({
      takes: DURATIONS.sync,
      effect: () => {
        if (faults.syncErrors.has("database")) throw new SystemError("EIO", "fsync");
        if (!faults.lyingSyncs.has("database")) file.sync();
      },
    });
    await run({ takes: DURATIONS.names, effect: () => member.rename(temporary, IDENTITY) });
    await this.databases.syncNames(STORE);
  }
}
