/**
 * Writes a backup's files of changes. A record is on disk when `append` resolves. The writer
 * continues the last file, and first cuts off an incomplete record that a crash may have left.
 */
import { type FileHandle, open, rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { syncFile, syncFolder, writeAll } from "@sagong/base/real";
import { Event } from "../../gen/kv.ts";
import { BackupRecord } from "../../gen/store.ts";
import { changesName, listBackup } from "./backup-folder.ts";
import { encodeRecord, FILE_HEAD_BYTES, fileHead, readRecords } from "./change-records.ts";

/** A new file is started at this size, because pruning can only remove whole files. */
const FILE_BYTES = 64 * 1024 * 1024;

interface OpenFile {
  readonly handle: FileHandle;
  readonly firstRevision: number;
  sizeBytes: number;
}

export class ChangeWriter {
  readonly #dir: string;
  readonly #clusterId: bigint;
  #file: OpenFile | undefined;
  #lastRevision = 0;
  /** Events of the last revision that changed anything. */
  #lastEvents: readonly Event[] = [];

  private constructor(dir: string, clusterId: bigint) {
    this.#dir = dir;
    this.#clusterId = clusterId;
  }

  /** Rejects if the folder belongs to another cluster, or if its last file is damaged. */
  static async open(dir: string, clusterId: bigint): Promise<ChangeWriter> {
    const writer = new ChangeWriter(dir, clusterId);
    const files = (await listBackup(dir)).changes.toReversed();
    for (const { path } of files) {
      for (const { record } of readRecords(path)) writer.#rememberLastEvents(record);
      if (writer.#lastEvents.length > 0) break;
    }
    for (const { path, firstRevision } of files) {
      let sizeBytes = 0;
      for (const { record, end } of readRecords(path)) {
        if (record.clusterId !== 0n && record.clusterId !== clusterId) {
          const [theirs, ours] = [record.clusterId.toString(16), clusterId.toString(16)];
          throw new Error(
            `${dir} holds the backup of cluster ${theirs}, and the store is of cluster ${ours}: give ` +
              `another folder`,
          );
        }
        writer.#lastRevision = record.revision;
        sizeBytes = end;
      }
      if (sizeBytes === 0) {
        await rm(path); // A crash has left the file without its first record.
        continue;
      }
      await truncate(path, sizeBytes);
      await syncFile(path);
      writer.#file = { handle: await open(path, "r+"), firstRevision, sizeBytes };
      return writer;
    }
    return writer;
  }

  /**
   * The backup has all changes up to this revision, except those from before it began. Undefined if
   * the backup is new.
   */
  get lastRevision(): number | undefined {
    return this.#file && this.#lastRevision;
  }

  /**
   * Begins a new file for the changes after `revision`. The changes between the last file and
   * `revision` are missing.
   */
  async begin(revision: number): Promise<void> {
    await this.#file?.handle.close();
    this.#file = undefined;
    this.#lastRevision = revision;
    const firstRevision = revision + 1;
    const handle = await open(join(this.#dir, changesName(firstRevision)), "w", 0o600);
    this.#file = { handle, firstRevision, sizeBytes: FILE_HEAD_BYTES };
    await writeAll(handle.fd, [fileHead()], 0);
    await this.#write(BackupRecord.create({ clusterId: this.#clusterId, revision }));
    await syncFolder(this.#dir);
  }

  async append(record: BackupRecord): Promise<void> {
    await this.#write(record);
    this.#rememberLastEvents(record);
    this.#lastRevision = record.revision;
    if (this.#file && this.#file.sizeBytes >= FILE_BYTES) await this.endFile();
  }

  /**
   * Whether the store's events differ from the backup's events for the same revision. If so, the
   * store was restored and its history has diverged.
   */
  contradicts(events: readonly Event[]): boolean {
    const revision = this.#lastEvents[0]?.kv?.modRevision;
    const known = this.#lastEvents.map((event) => Buffer.from(Event.encode(event)));
    return events
      .filter(({ kv }) => kv?.modRevision === revision)
      .some((event) => !known.some((bytes) => bytes.equals(Event.encode(event))));
  }

  #rememberLastEvents({ events }: BackupRecord): void {
    const revision = events.at(-1)?.kv?.modRevision;
    if (revision === undefined) return;
    this.#lastEvents = events.filter(({ kv }) => kv?.modRevision === revision);
  }

  /** Makes the next record begin a new file, unless the current one is empty. */
  async endFile(): Promise<void> {
    const hasChanges = this.#file && this.#lastRevision >= this.#file.firstRevision;
    if (hasChanges) await this.begin(this.#lastRevision);
  }

  async #write(record: BackupRecord): Promise<void> {
    const file = this.#file;
    if (!file) throw new Error("a file of changes is written to before it has begun");
    const bytes = encodeRecord(record);
    await writeAll(file.handle.fd, [bytes], file.sizeBytes);
    await file.handle.datasync();
    file.sizeBytes += bytes.length;
  }

  async close(): Promise<void> {
    await this.#file?.handle.close();
    this.#file = undefined;
  }
}
