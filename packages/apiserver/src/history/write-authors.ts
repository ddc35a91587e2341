/**
 * Records the author and time of each write, because the store knows neither. Each API server keeps
 * these notes for its own writes in memory, which is cheap. Every few seconds, the server stores
 * its notes for the other servers. A killed server loses its latest notes, so the writes that an
 * undo needs also store their author themselves (stored-authors.ts).
 */
import {
  type Clock,
  encodeUtf8,
  errorText,
  type Logger,
  TaskGroup,
  type Timer,
} from "@sagong/base";
import type { EtcdClient } from "@sagong/kv/client";
import { authorNotesKey } from "./history-keys.ts";
import { encodeNotes, type AuthorNote } from "./record-codec.ts";

export interface WriteAuthorsDependencies {
  readonly store: Pick<EtcdClient, "put">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Distinguishes the servers that use the same store. */
  readonly server: string;
  /** Whether notes are stored at all. */
  readonly isRecorded: boolean;
}

/**
 * The interval at which notes are stored. Other servers do not know a write's author until its note
 * is stored.
 */
const FLUSH_MS = 15_000;
/**
 * The minimum interval between notes that have no user. Lease renewals are frequent, and one note
 * per second is enough to date a revision.
 */
const MARK_MS = 1_000;
/** Maximum number of notes in memory. Above this limit, the older half is dropped. */
const MAX_NOTES = 100_000;
const CALL_LIMIT_MS = 5_000;
const CLOSE_LIMIT_MS = 500;

export class WriteAuthors {
  readonly #dependencies: WriteAuthorsDependencies;
  readonly #tasks: TaskGroup;
  #notes: AuthorNote[] = [];
  /** Notes that are being written to the store and are not readable there yet. */
  #notesInFlight: readonly AuthorNote[] = [];
  #flushing: Promise<void> = Promise.resolve();
  #timer: Timer | undefined;
  #markedMs = 0;

  constructor(dependencies: WriteAuthorsDependencies) {
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.warn("authors of changes were not recorded", { error: errorText(error) }),
    );
  }

  /** `user` is undefined if only the time matters. */
  recordAuthor(version: number, user?: string, busyFolder?: string): void {
    const { clock, isRecorded } = this.#dependencies;
    const ms = clock.wallMs();
    if (user === undefined) {
      if (ms - this.#markedMs < MARK_MS) return;
      this.#markedMs = ms;
    }
    if (this.#notes.length >= MAX_NOTES) this.#notes = this.#notes.slice(MAX_NOTES / 2);
    this.#notes.push(busyFolder ? { version, ms, user, busyFolder } : { version, ms, user });
    if (user === undefined || this.#timer || !isRecorded) return;
    this.#timer = clock.schedule(FLUSH_MS, () => {
      this.#timer = undefined;
      this.#tasks.run("put down notes", () => this.flush());
    });
  }

  /** Notes that are not in the store yet. */
  get pending(): readonly AuthorNote[] {
    return [...this.#notesInFlight, ...this.#notes];
  }

  /** Stores all notes. Concurrent calls run one after the other, so that each caller can rely on the result. */
  async flush(timeoutMs: number = CALL_LIMIT_MS): Promise<void> {
    const flushed = this.#flushing.then(() => this.#storeNotes(timeoutMs));
    this.#flushing = flushed.catch(() => undefined); // The caller gets the error.
    await flushed;
  }

  async #storeNotes(timeoutMs: number): Promise<void> {
    const notes = this.#notes;
    if (notes.length === 0) return;
    this.#notes = [];
    this.#notesInFlight = notes;
    const { store, server } = this.#dependencies;
    const to = notes.reduce((last, { version }) => Math.max(last, version), 0);
    try {
      const value = await encodeNotes(notes);
      await store.put({ key: encodeUtf8(authorNotesKey(to, server)), value }, { timeoutMs });
    } catch (error) {
      this.#notes = [...notes, ...this.#notes].slice(-MAX_NOTES);
      throw error;
    } finally {
      this.#notesInFlight = [];
    }
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    await this.#tasks.settled();
    const isWorthIt = this.#notes.some(({ user }) => user !== undefined);
    if (!isWorthIt || !this.#dependencies.isRecorded) return;
    this.#tasks.run("put down notes", () => this.flush(CLOSE_LIMIT_MS));
    await this.#tasks.settled();
  }
}
