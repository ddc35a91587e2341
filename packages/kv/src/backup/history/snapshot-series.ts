/**
 * Takes the snapshots of a continuous backup, one at a time, while the watch runs. Each snapshot is
 * verified before it is used. A failed snapshot is retried as soon as the store responds again.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { renamePath, syncFolder } from "@sagong/base/real";
import { RpcError } from "@sagong/rpc";
import { saveSnapshot } from "../../disk/save-snapshot.ts";
import { AuthService } from "../../gen/rpc.ts";
import { SnapshotContents } from "../snapshot-contents.ts";
import { SnapshotFile } from "../snapshot-file.ts";
import { type BackupFiles, snapshotName } from "./backup-folder.ts";
import type { BackupOptions } from "./continuous-backup.ts";
import { hasAllChangesUpTo } from "./open-backup.ts";

const NEW_NAME = "snapshot.new";
/** Interval for checking whether a snapshot is due. Also the retry delay. */
const LOOK_MS = 5_000;
/** Number of versions that are checked before the event loop gets a turn. */
const TURN_VERSIONS = 5_000;

export class SnapshotSeries {
  readonly #options: BackupOptions;
  /** The backup has all changes after this revision. */
  #startRevision = 0;
  #lastMs: number | undefined;
  /** The `authFingerprint` at the last snapshot. Undefined if the store does not report it. */
  #authMark: string | undefined;
  /** Time of the last check whether a snapshot is due. */
  #checkedMs: number | undefined;
  #running: Promise<void> | undefined;
  #hasNew = false;

  constructor(options: BackupOptions) {
    this.#options = options;
  }

  /** Continues after the last snapshot if there is no gap in the changes since then. */
  async resume(files: BackupFiles, lastRevision: number): Promise<void> {
    await rm(join(this.#options.dir, NEW_NAME), { force: true });
    this.#startRevision = (files.changes.at(-1)?.firstRevision ?? 1) - 1;
    const last = files.snapshots.at(-1);
    if (!last || !hasAllChangesUpTo(files, lastRevision)) return;
    this.#lastMs = last.timeMs;
    this.#authMark = await authFingerprintOf(last.path);
  }

  /** Changes up to `revision` are missing, so a snapshot is due at once. */
  restartAfterGap(revision: number): void {
    this.#startRevision = revision;
    this.#lastMs = undefined;
    this.#checkedMs = undefined;
  }

  /**
   * Begins a snapshot if one is due. Returns true if another snapshot has been completed since the
   * last call. `lastRevision` is the last revision of the recorded changes. An older snapshot is
   * rejected. It means that the member is lagging, or that the store was restored from older data
   * and has a different history.
   */
  async beginIfDue(lastRevision: number): Promise<boolean> {
    const hasNew = this.#hasNew;
    this.#hasNew = false;
    if (hasNew || this.#running || !(await this.#isDue())) return hasNew;
    const { tell } = this.#options;
    this.#running = this.#take(Math.max(lastRevision, this.#startRevision))
      .catch((error: unknown) => tell(`failed to take a snapshot: ${errorText(error)}; retrying`))
      .finally(() => (this.#running = undefined));
    return false;
  }

  async #isDue(): Promise<boolean> {
    const { clock, snapshotMs } = this.#options;
    const nowMs = clock.wallMs();
    if (this.#checkedMs !== undefined && nowMs - this.#checkedMs < LOOK_MS) return false;
    this.#checkedMs = nowMs;
    if (this.#lastMs === undefined || nowMs - this.#lastMs >= snapshotMs) return true;
    return (await this.#fetchAuthFingerprint()) !== this.#authMark;
  }

  /** Resolves when no snapshot is being taken. */
  async waitUntilIdle(): Promise<void> {
    await this.#running;
  }

  async #take(knownRevision: number): Promise<void> {
    const { client, clock, dir, signal, tell } = this.#options;
    const path = join(dir, NEW_NAME);
    const mark = await this.#fetchAuthFingerprint();
    let timeMs = 0;
    const messages = async function* () {
      for await (const message of client.snapshot({ signal })) {
        timeMs ||= clock.wallMs();
        yield message;
      }
    };
    const sizeBytes = await saveSnapshot(messages(), path);
    const revision = await verifySnapshotFile(path);
    if (revision < knownRevision) {
      throw new Error(
        `the member that was asked is at revision ${revision}, and the changes go up to ${knownRevision}: it is behind, ` +
          `or the store was restored from something older and needs another folder`,
      );
    }
    await renamePath(path, join(dir, snapshotName(revision, timeMs)));
    await syncFolder(dir);
    this.#lastMs = timeMs;
    this.#authMark = mark;
    this.#hasNew = true;
    tell(`saved the whole store as of revision ${revision}, ${sizeBytes} bytes`);
  }

  async #fetchAuthFingerprint(): Promise<string | undefined> {
    const { client, signal } = this.#options;
    try {
      const status = await client.call(AuthService.methods.authStatus, {}, { signal });
      return authFingerprint(status.authRevision, status.enabled);
    } catch (error) {
      // etcd 3.4 does not have this method.
      if (error instanceof RpcError) return this.#authMark;
      throw error;
    }
  }
}

/**
 * Returns the `authFingerprint` of a snapshot. Users may have changed while
 * no backup was running.
 */
async function authFingerprintOf(path: string): Promise<string> {
  await using file = await SnapshotFile.open(path);
  const state = new SnapshotContents(file.database).authState();
  return authFingerprint(state?.revision ?? 0, state?.enabled ?? false);
}

/**
 * A fingerprint of the users and roles. It includes `isEnabled`, because enabling authentication
 * does not increment the auth revision.
 */
function authFingerprint(revision: number, isEnabled: boolean): string {
  return `${revision} ${isEnabled}`;
}

/** Checks a snapshot and returns its revision. Rejects if the file could not be restored. */
async function verifySnapshotFile(path: string): Promise<number> {
  await using file = await SnapshotFile.open(path);
  const versions = new SnapshotContents(file.database).versions();
  for (let count = 1; ; count++) {
    const next = versions.next();
    if (next.done) return next.value;
    if (count % TURN_VERSIONS === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}
