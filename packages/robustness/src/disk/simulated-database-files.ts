/**
 * Simulates `DatabaseFiles`, the files that the store keeps next to LevelDB's files in a database
 * folder.
 */
import { totalByteLength, concatBytes, type Random } from "@sagong/base";
import type { DatabaseFile, DatabaseFiles } from "@sagong/kv/parts";
import type { DiskArea, DiskFaults } from "./disk-faults.ts";
import { type DiskCall, DURATIONS } from "./disk-operations.ts";
import type { DiskCapacity } from "./disk-room.ts";
import { syncFile, writeWhatFits } from "./file-effects.ts";
import type { FolderEntries } from "./folder-names.ts";
import { SimulatedFile } from "./simulated-file.ts";
import { SystemError } from "./system-error.ts";

interface DatabaseFilesContext {
  readonly dir: string;
  readonly area: DiskArea;
  readonly faults: DiskFaults;
  readonly room: DiskCapacity;
  readonly random: Random;
  readonly noteRead: (bytes: Uint8Array, how: { readonly isBlocking: boolean }) => void;
  readonly run: <T>(call: DiskCall<T>) => Promise<T>;
}

export class SimulatedDatabaseFiles implements DatabaseFiles {
  readonly #names: FolderEntries<SimulatedFile>;
  readonly #around: DatabaseFilesContext;

  constructor(names: FolderEntries<SimulatedFile>, around: DatabaseFilesContext) {
    this.#names = names;
    this.#around = around;
  }

  list(): Promise<readonly string[]> {
    return this.#around.run({ takes: DURATIONS.names, effect: () => this.#names.list() });
  }

  create(name: string): Promise<DatabaseFile> {
    const { area, dir, faults, room, run } = this.#around;
    const effect = (): DatabaseFile => {
      if (this.#names.get(name)) throw new SystemError("EEXIST", `open '${dir}/${name}'`);
      if (faults.writeErrors.has(area)) throw new SystemError("EIO", `open '${dir}/${name}'`);
      room.take(area, 1);
      const file = new SimulatedFile();
      this.#names.add(name, file);
      return new SimulatedDatabaseFile(file, this.#around);
    };
    return run({ takes: DURATIONS.names, effect });
  }

  open(name: string): Promise<DatabaseFile> {
    const { dir, run } = this.#around;
    const effect = (): DatabaseFile => {
      const file = this.#names.get(name);
      if (!file) throw new SystemError("ENOENT", `open '${dir}/${name}'`);
      return new SimulatedDatabaseFile(file, this.#around);
    };
    return run({ takes: DURATIONS.names, effect });
  }

  remove(name: string): Promise<void> {
    const effect = (): void => this.#names.remove(name);
    return this.#around.run({ takes: DURATIONS.names, effect });
  }

  syncNames(): Promise<void> {
    const { area, faults, run } = this.#around;
    const effect = (): void => {
      if (faults.syncErrors.has(area)) throw new SystemError("EIO", "fsync");
      if (!faults.ignoresFolderSyncs) this.#names.sync();
    };
    return run({ takes: DURATIONS.sync, effect });
  }
}

class SimulatedDatabaseFile implements DatabaseFile {
  readonly sizeBytes: number;
  readonly #file: SimulatedFile;
  readonly #around: DatabaseFilesContext;

  constructor(file: SimulatedFile, around: DatabaseFilesContext) {
    this.sizeBytes = file.sizeBytes;
    this.#file = file;
    this.#around = around;
  }

  write(parts: readonly Uint8Array[], position: number): Promise<void> {
    const bytes = concatBytes(parts);
    return this.#around.run({
      takes: DURATIONS.cachedWrite,
      bytes: bytes.length,
      effect: () => this.#write(bytes, position),
      interrupt: (random) => this.#file.interruptWrite(bytes, position, random),
    });
  }

  #write(bytes: Uint8Array, position: number): void {
    const { area, faults, random, room } = this.#around;
    const file = this.#file;
    if (faults.writeErrors.has(area)) {
      file.interruptWrite(bytes, position, random);
      throw new SystemError("EIO", "write");
    }
    writeWhatFits(file, { bytes, position }, { area, room });
    file.write(bytes, position);
  }

  sync(): Promise<void> {
    const { area, faults, run } = this.#around;
    return run({ takes: DURATIONS.sync, effect: () => syncFile(this.#file, area, faults) });
  }

  read(parts: readonly Uint8Array[], position: number): Promise<number> {
    const effect = (): number => {
      let done = 0;
      for (const part of parts) done += this.#read(part, position + done, { isBlocking: false });
      return done;
    };
    return this.#around.run({ takes: DURATIONS.read, bytes: totalByteLength(parts), effect });
  }

  readSync(bytes: Uint8Array, position: number): number {
    return this.#read(bytes, position, { isBlocking: true });
  }

  #read(bytes: Uint8Array, position: number, how: { readonly isBlocking: boolean }): number {
    const { area, faults, noteRead } = this.#around;
    if (faults.readErrors.has(area)) throw new SystemError("EIO", "read");
    noteRead(bytes, how);
    return this.#file.readInto(bytes, position);
  }

  close(): Promise<void> {
    return this.#around.run({ takes: DURATIONS.names, effect: () => {} });
  }
}
