/**
 * The persistent data of a member: the state machine's medium, raft's log, and the identity record
 * of the directory. It can be stored in a data directory on Node's file system, in memory, or on
 * the simulator's disk.
 */
import type { Clock, DiskReserve } from "@sagong/base";
import {
  type LogFiles,
  type LogStorage,
  WriteAheadLog,
  type WriteAheadLogOptions,
} from "@sagong/raft";
import type { StateMedium } from "../backend/state-medium.ts";

export interface MemberDisk {
  /** The directory's name, for messages. */
  readonly root: string;
  /** The identity record's name, for messages. */
  readonly identityFile: string;
  /** Creates the directory if it does not exist. Rejects with `DataDirError` if it cannot be used. */
  prepare(): Promise<void>;
  /**
   * Locks the directory for this process. Must be called before anything else in it is read or
   * written. Rejects with `DataDirError` if another process has locked it. `onError` is called once
   * if the medium fails.
   */
  openMedium(options: MediumOptions): Promise<StateMedium>;
  /** Returns undefined if there is no record. */
  readIdentity(): Promise<string | undefined>;
  /** Resolves when the record is on disk. After a crash, it is either complete or unchanged. */
  writeIdentity(text: string): Promise<void>;
  /** Whether the directory contains a raft log. */
  hasLog(): Promise<boolean>;
  openLog(options: LogOptions): Promise<LogStorage>;
  /** Removes the log. Call it only while the log is closed. The next log will be new. */
  removeLog(): Promise<void>;
  /** Rejects with `DataDirError` if the directory has been removed or emptied since it was opened. */
  diskSpace(): Promise<DiskReserve>;
  /**
   * Saves a snapshot of a state that is about to be replaced, and returns the file's path. Rejects
   * if there is no room for it. Undefined for disks on which a saved file could never be restored.
   */
  readonly saveReplaced?: (state: ReplacedState) => Promise<string>;
}

export interface ReplacedState {
  readonly revision: number;
  /** Rejects if the disk has no room for the snapshot. */
  readonly checkRoom: () => Promise<void>;
  readonly messages: AsyncIterable<{ readonly blob: Uint8Array }>;
}

export interface MediumOptions {
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
  /** Called with the duration of each database write in seconds. Not called without a disk. */
  readonly onWritten?: (seconds: number) => void;
  /**
   * Set if the existing state is damaged. Starts with an empty state, and keeps the damaged state
   * until a snapshot has been installed.
   */
  readonly startsAnew?: boolean;
}

export type LogOptions = Omit<WriteAheadLogOptions, "files">;

/** Implements the log methods of `MemberDisk` for a log in files. */
export function fileLogMethods(
  files: LogFiles,
): Pick<MemberDisk, "hasLog" | "openLog" | "removeLog"> {
  return {
    hasLog: async () => (await files.list()).length > 0,
    openLog: (options) => WriteAheadLog.open({ ...options, files }),
    removeLog: async () => {
      for (const name of await files.list()) await files.remove(name);
      await files.sync();
    },
  };
}
