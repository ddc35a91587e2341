/**
 * The API server's history. It records the author of each write, archives the changes that
 * compaction will delete, and reads past states.
 */
import type { User } from "@sagong/api";
import { isBuiltInUser } from "@sagong/api/access";
import type { KindDefinition } from "@sagong/api/kinds";
import { type Clock, errorText, type Logger, TaskGroup } from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import type { WriteNote } from "../storage/storage.ts";
import { isExcludedFromHistory } from "./history-keys.ts";
import { BUSY_FOLDERS, isListedFolder } from "./listed-changes.ts";
import { HistoryReader, type PastDependencies } from "./past.ts";
import { Recorder } from "./recorder.ts";
import { encodeAuthor } from "./stored-authors.ts";
import { WriteAuthors } from "./write-authors.ts";

export interface HistoryDependencies {
  readonly store: EtcdClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly read: PastDependencies["read"];
  readonly supportsProgressRequests: PastDependencies["supportsProgressRequests"];
  readonly pause?: PastDependencies["pause"];
  /** Distinguishes the servers that use the same store. */
  readonly server: string;
}

/** Default length of the history. */
export const KEPT_MS: number = 24 * 60 * 60 * 1_000;

export class History {
  readonly past: HistoryReader;
  readonly #notes: WriteAuthors;
  readonly #recorder: Recorder | undefined;
  readonly #tasks: TaskGroup;
  readonly #clock: Clock;

  /** `keptMs` is the retention time. With 0, only the store's own history is available. */
  constructor(keptMs: number, dependencies: HistoryDependencies) {
    this.#notes = new WriteAuthors({ ...dependencies, isRecorded: keptMs > 0 });
    this.#clock = dependencies.clock;
    const notes = this.#notes;
    this.past = new HistoryReader({ ...dependencies, notes });
    this.#recorder = keptMs > 0 ? new Recorder(keptMs, { ...dependencies, notes }) : undefined;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.warn("history does not know yet whether the store was restored", {
        error: errorText(error),
      }),
    );
  }

  /** Call this once at the start. */
  resume(): void {
    const recorder = this.#recorder;
    if (recorder) this.#tasks.run("resume", () => recorder.resume());
  }

  /** The note to store with a write. Most writes have none: those of the cluster to its pods, nodes, events and leases. */
  noteOf(
    kinds: readonly KindDefinition[],
    { user }: { readonly user: User },
  ): WriteNote | undefined {
    const folders = kinds.map(({ storage }) => storage.folder).filter(isListedFolder);
    const busy = folders.filter((folder) => BUSY_FOLDERS.has(folder));
    const listed = isBuiltInUser(user.name) ? [] : busy;
    if (folders.length === busy.length && listed.length === 0) return undefined;
    return encodeAuthor(this.#clock.wallMs(), user.name, ...listed);
  }

  /** Records the author of a write. The registry calls this after each write. */
  recordAuthor(kind: KindDefinition, version: number, { user }: { readonly user: User }): void {
    const { folder } = kind.storage;
    this.#notes.recordAuthor(
      version,
      isExcludedFromHistory(folder) ? undefined : user.name,
      BUSY_FOLDERS.has(folder) && !isBuiltInUser(user.name) ? folder : undefined,
    );
  }

  /** The function that archives changes before a compaction. Undefined if nothing is recorded. */
  get record(): ((restMs: number, signal?: AbortSignal) => Promise<void>) | undefined {
    const recorder = this.#recorder;
    return recorder && ((restMs, signal) => recorder.recordIfDue(restMs, signal));
  }

  async close(): Promise<void> {
    await this.#tasks.settled();
    await this.#notes.close();
  }
}
