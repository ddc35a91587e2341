/**
 * Takes the snapshots of a continuous backup, one at a time, while the watch runs, and removes
 * expired files. Each snapshot is verified before it is stored. An idle store causes no request.
 */
import { Readable } from "node:stream";
import { errorText, sleep } from "@sagong/base";
import { RpcError } from "@sagong/rpc";
import { writeSnapshot } from "../../disk/save-snapshot.ts";
import { AuthService } from "../../gen/rpc.ts";
import { SnapshotContents } from "../snapshot-contents.ts";
import { SnapshotFile } from "../snapshot-file.ts";
import { type BackupFile, digest, fileName, type Run } from "./backup-files.ts";
import { expiredFiles, historyOf } from "./backup-history.ts";
import { listBackup } from "./backup-reader.ts";
import {
  type ChangeWriter,
  scratchFolder,
  withRetries,
  type WriterOptions,
} from "./change-writer.ts";
import type { BackupOptions } from "./continuous-backup.ts";
import { openScratchFile, readRange } from "./scratch-file.ts";

type SeriesOptions = WriterOptions &
  Pick<BackupOptions, "client" | "snapshotMs" | "keepMs" | "attachment">;

/** Interval for checking whether a snapshot is due. Also the retry delay. */
const LOOK_MS = 5_000;
/** Interval for listing the files while the store changes. */
const REVIEW_MS = 600_000;
/** A snapshot is due if a restore would need more files of changes. */
const REPLAYED_FILES_MAX = 1_200;
/** Number of versions that are checked before the event loop gets a turn. */
const TURN_VERSIONS = 5_000;

export class SnapshotSeries {
  readonly #options: SeriesOptions;
  readonly #changes: ChangeWriter;
  /** The last snapshot, if all changes from it up to those of `run` are stored. */
  #base: { readonly run: Run; readonly file: BackupFile } | undefined;
  #reviewed: { readonly run: Run; readonly revision: number; readonly atMs: number } | undefined;
  #replayedFiles = 0;
  #authMark = "";

  constructor(options: SeriesOptions, changes: ChangeWriter) {
    this.#options = options;
    this.#changes = changes;
  }

  /** The revision that a restore would reach now. It is 0 while the changes lack a snapshot. */
  get restorableRevision(): number {
    const { last, stored } = this.#changes;
    if (this.#base?.run !== last.run) return 0;
    const reached = stored?.run === last.run ? stored.revision : (this.#reviewed?.revision ?? 0);
    return Math.max(reached, this.#base.file.revision);
  }

  /** Runs until aborted. */
  async run(): Promise<void> {
    const { clock, signal, tell } = this.#options;
    for (; !signal.aborted; await sleep(clock, LOOK_MS, signal)) {
      try {
        await this.step();
      } catch (error) {
        if (!signal.aborted) tell(`failed to take a snapshot: ${errorText(error)}; retrying`);
      }
    }
  }

  /** Takes a snapshot if one is due. */
  async step(): Promise<void> {
    const { attachment: readAttachment, clock, recipients, snapshotMs } = this.#options;
    const { run, revision } = this.#changes.last;
    const reviewed = this.#reviewed;
    const isStale =
      reviewed?.run !== run ||
      (reviewed.revision !== revision && clock.wallMs() - reviewed.atMs >= REVIEW_MS);
    if (isStale) await this.#review();
    const attachment = readAttachment?.();
    const mark = digest(recipients, [await this.#fetchAuthMark(), attachment ?? ""]);
    const base = this.#base?.file;
    const isDue =
      base?.mark !== mark ||
      this.#replayedFiles > REPLAYED_FILES_MAX ||
      (revision > base.revision && clock.wallMs() - base.timeMs >= snapshotMs);
    if (!isDue) return;
    await this.#take(mark, attachment);
    await this.#review();
  }

  /** Compares with the listing, so that a file that anyone has removed causes a new snapshot. */
  async #review(): Promise<void> {
    const { clock, keepMs, signal, storage, tell } = this.#options;
    const { last, stored } = this.#changes;
    const { run } = last;
    const hasFiles = stored?.run === run;
    const files = await listBackup(this.#options);
    const { snapshots, changes, missing } = historyOf(files, hasFiles ? run.id : run.parent);
    const end = changes.at(-1)?.upTo ?? -1;
    // A snapshot of the parent may be ahead of the revision at which this run continues.
    const file = snapshots.findLast((one) => one.run.id === run.id || one.revision <= end);
    const later = changes.filter(({ upTo }) => upTo > (file?.revision ?? 0));
    const isWhole =
      file !== undefined &&
      end >= (hasFiles ? stored.revision : 0) &&
      later.every(({ after }, i) => after <= (later[i - 1]?.upTo ?? file.revision)) &&
      (later.length > 0 || changes.some((one) => one.after <= file.revision));
    for (const { after, revision } of isWhole ? [] : missing.slice(-1)) {
      tell(`the changes from revision ${after + 1} to ${revision} are gone from the backup`);
    }
    this.#base = isWhole ? { run, file } : undefined;
    this.#changes.snapshot = isWhole ? file.name : "";
    this.#replayedFiles = later.length;
    this.#reviewed = { run, revision: end, atMs: clock.wallMs() };
    const expired = keepMs === 0 ? [] : expiredFiles(files, clock.wallMs() - keepMs);
    if (expired.length === 0) return;
    const names = expired.map(({ name }) => name);
    await storage.remove(names, signal).then(
      () => tell(`removed ${names.length} files that are no longer needed`),
      (error: unknown) => tell(`cannot remove old files: ${errorText(error)}`),
    );
  }

  async #take(mark: string, attachment: string | undefined): Promise<void> {
    const options = this.#options;
    const { client, clock, signal, storage, tell } = options;
    const { run } = this.#changes.last;
    // A snapshot belongs to the changes of its run. This also waits while the storage is away.
    await this.#changes.flush(signal);
    const knownRevision = this.#changes.last.revision;
    let timeMs = 0;
    const messages = async function* () {
      for await (const message of client.snapshot({ signal })) {
        timeMs ||= clock.wallMs();
        yield message;
      }
    };
    await using scratch = await openScratchFile(scratchFolder(options));
    await writeSnapshot(messages(), scratch);
    const revision = await verifySnapshot(await SnapshotFile.of(scratch));
    if (revision < knownRevision) {
      throw new Error(
        `the member that was asked is at revision ${revision}, and the changes go up to ${knownRevision}: it is behind, ` +
          `or the store was restored from something older and needs another folder`,
      );
    }
    const { size } = await scratch.stat();
    const file = { run, after: revision, revision, timeMs, mark };
    const name = fileName({ ...file, kind: "db" });
    await withRetries(options, async () => {
      if (attachment !== undefined) {
        const content = Readable.from([Buffer.from(attachment)]);
        await storage.write(fileName({ ...file, kind: "json" }), content, signal);
      }
      await storage.write(name, readRange(scratch, 0, size), signal);
    });
    signal.throwIfAborted();
    this.#changes.snapshot = options.recipients.length > 0 ? `${name}.age` : name;
    this.#base = { run, file: { ...file, kind: "db", name } };
    this.#replayedFiles = 0;
    await this.#changes.flush(signal);
    tell(`saved the whole store as of revision ${revision}, ${size} bytes`);
  }

  /** Includes `enabled`, because enabling authentication does not increment the auth revision. */
  async #fetchAuthMark(): Promise<string> {
    const { client, signal } = this.#options;
    try {
      const status = await client.call(AuthService.methods.authStatus, {}, { signal });
      this.#authMark = `${status.authRevision} ${status.enabled}`;
    } catch (error) {
      if (!(error instanceof RpcError)) throw error; // etcd 3.4 does not have this method.
    }
    return this.#authMark;
  }
}

/** Returns the revision. Rejects if the snapshot could not be restored. */
async function verifySnapshot(file: SnapshotFile): Promise<number> {
  const versions = new SnapshotContents(file.database).versions();
  for (let count = 1; ; count++) {
    const next = versions.next();
    if (next.done) return next.value;
    if (count % TURN_VERSIONS === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}
