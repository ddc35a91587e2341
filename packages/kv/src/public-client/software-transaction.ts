/**
 * Software transactions, like clientv3's concurrency.STM: code that reads and writes as if it were
 * alone. Writes are collected and committed together at the end, if the data that was read is
 * unchanged. Otherwise the code runs again.
 */
import {
  checkOptions,
  type Clock,
  delay,
  type OptionNames,
  type Random,
  randomFraction,
} from "@sagong/base";
import { EtcdError, type EtcdClient } from "../client/index.ts";
import { checkChoice } from "./call-options.ts";
import type { Codec } from "./codec.ts";
import { compareOf, type Condition, key as keyIs } from "./condition.ts";
import { type Entry, entryOf } from "./entry.ts";
import { encodeKey } from "./key-range.ts";
import { type Operation, requestOf } from "./transaction.ts";

/**
 * Isolation levels:
 *
 * - `serializable-snapshot`: all reads see the same revision, and no other client has changed a
 *   key that the transaction reads or writes.
 * - `serializable`: all reads see the same revision, and no other client has changed a key that
 *   the transaction reads.
 * - `repeatable-reads`: each key is read only once, and no other client has changed it since.
 * - `read-committed`: never retried; other clients may have changed the keys in the meantime.
 */
export type Isolation =
  | "serializable-snapshot"
  | "serializable"
  | "repeatable-reads"
  | "read-committed";

/** Options of `transact()`. */
export interface TransactOptions {
  /** Default: `serializable-snapshot`. */
  readonly isolation?: Isolation | undefined;
  /** Maximum number of attempts. Default: 100. */
  readonly attempts?: number | undefined;
  /** Cancels the transaction. Its writes may still take effect. */
  readonly signal?: AbortSignal | undefined;
}

/** Reads and writes of a transaction's code. */
export interface SoftwareTransaction<Value = string> {
  /** A key's value, including the transaction's own writes; undefined if the key does not exist. */
  get(key: string): Promise<Value | undefined>;
  put(
    key: string,
    value: Value | Uint8Array,
    options?: { readonly lease?: { readonly id: bigint } | undefined },
  ): void;
  delete(key: string): void;
}

/** Thrown when every attempt conflicted with another client's write. Nothing was written. */
export class ConflictError extends Error {
  override readonly name: string = "ConflictError";
  readonly attempts: number;

  constructor(attempts: number) {
    super(
      `Cannot commit: others changed what the transaction read, in each of ${attempts} attempts`,
    );
    this.attempts = attempts;
  }
}

const DEFAULT_ATTEMPTS = 100;
/** The random pause after a conflict doubles up to this many times the duration of a commit. */
const MAX_PAUSE_COMMITS = 256;
const MAX_PAUSE_MS = 5_000;
const OPTIONS: OptionNames<TransactOptions> = { isolation: true, attempts: true, signal: true };
/** Whether all reads of a level see the same revision. */
const IS_ONE_MOMENT: Readonly<Record<Isolation, boolean>> = {
  "serializable-snapshot": true,
  serializable: true,
  "repeatable-reads": false,
  "read-committed": false,
};

interface TransactDependencies<Value> {
  readonly client: EtcdClient;
  readonly codec: Codec<Value>;
  readonly clock: Clock;
  readonly random: Random;
}

export async function transact<Value, Result>(
  { client, codec, clock, random }: TransactDependencies<Value>,
  action: (transaction: SoftwareTransaction<Value>) => Promise<Result> | Result,
  options: TransactOptions = {},
): Promise<Result> {
  const { isolation = "serializable-snapshot", attempts = DEFAULT_ATTEMPTS, signal } = options;
  checkOptions("transact()", options, OPTIONS);
  checkChoice("isolation", isolation, IS_ONE_MOMENT);
  let pauseMs = 0;
  for (let attempt = 1; attempt <= attempts; attempt++) {
    // Without a pause, rivals repeat their attempts together, and only one wins each round.
    if (pauseMs > 0) await delay(clock, pauseMs * randomFraction(random), signal);
    signal?.throwIfAborted();
    const transaction = new Attempt(client, codec, { isolation, signal });
    try {
      const result = await action(transaction);
      const beganMs = clock.monotonicMs();
      if (await transaction.commit()) return result;
      const commits = Math.min(2 ** (attempt - 1), MAX_PAUSE_COMMITS);
      pauseMs = Math.min(commits * (clock.monotonicMs() - beganMs), MAX_PAUSE_MS);
    } catch (error) {
      // The revision that the transaction reads was compacted. The next attempt reads a newer one.
      if (!(error instanceof EtcdError) || error.reason !== "compacted") throw error;
    }
  }
  throw new ConflictError(attempts);
}

type Write<Value> = Extract<
  Operation<Value>,
  { readonly put: string } | { readonly delete: unknown }
>;

class Attempt<Value> implements SoftwareTransaction<Value> {
  readonly #client: EtcdClient;
  readonly #codec: Codec<Value>;
  readonly #isolation: Isolation;
  readonly #signal: AbortSignal | undefined;
  readonly #reads = new Map<string, Promise<Entry<Value> | undefined>>();
  readonly #writes = new Map<string, Write<Value>>();
  /**
   * Revision of the first read. If all reads must see the same revision, later reads wait for this
   * promise.
   */
  #revision: Promise<number> | undefined;

  constructor(
    client: EtcdClient,
    codec: Codec<Value>,
    {
      isolation,
      signal,
    }: { readonly isolation: Isolation; readonly signal: AbortSignal | undefined },
  ) {
    this.#client = client;
    this.#codec = codec;
    this.#isolation = isolation;
    this.#signal = signal;
  }

  async get(key: string): Promise<Value | undefined> {
    const written = this.#writes.get(key);
    if (written && "put" in written) {
      const { value } = written;
      return value instanceof Uint8Array ? this.#codec.decode(value) : value;
    }
    if (written) return undefined;
    const read = this.#reads.getOrInsertComputed(key, () => this.#read(key));
    return (await read)?.value;
  }

  put(
    key: string,
    value: Value | Uint8Array,
    { lease }: { readonly lease?: { readonly id: bigint } | undefined } = {},
  ): void {
    this.#writes.set(key, { put: key, value, lease });
  }

  delete(key: string): void {
    this.#writes.set(key, { delete: key });
  }

  /** Commits the writes. Returns false if other clients changed the data first. */
  async commit(): Promise<boolean> {
    // All reads saw one revision and there is nothing to write, so later changes do not matter.
    if (this.#writes.size === 0 && this.#isOneMoment) return true;
    const conditions = await this.#conditions();
    const { succeeded } = await this.#client.txn(
      {
        compare: conditions.map((condition) => compareOf(condition, this.#codec)),
        success: [...this.#writes.values()].map((write) => requestOf(write, this.#codec)),
      },
      { signal: this.#signal },
    );
    return succeeded;
  }

  get #isOneMoment(): boolean {
    return IS_ONE_MOMENT[this.#isolation];
  }

  async #conditions(): Promise<Condition<Value>[]> {
    if (this.#isolation === "read-committed") return [];
    const conditions: Condition<Value>[] = [];
    for (const [key, read] of this.#reads) {
      conditions.push(keyIs(key).isUnchangedSince(await read));
    }
    if (this.#isolation === "serializable-snapshot" && this.#revision) {
      const next = (await this.#revision) + 1;
      const written = [...this.#writes.keys()].filter((key) => !this.#reads.has(key));
      for (const key of written) conditions.push([key, "modRevision", "<", next]);
    }
    return conditions;
  }

  async #read(key: string): Promise<Entry<Value> | undefined> {
    if (!this.#isOneMoment) return (await this.#range(key, 0)).entry;
    if (this.#revision) return (await this.#range(key, await this.#revision)).entry;
    const first = this.#range(key, 0);
    this.#revision = first.then(({ revision }) => revision);
    this.#revision.catch(() => undefined); // The reader gets this error from `first`.
    return (await first).entry;
  }

  async #range(
    key: string,
    revision: number,
  ): Promise<{ readonly entry: Entry<Value> | undefined; readonly revision: number }> {
    const request = { key: encodeKey("key", key), revision };
    const { kvs, header } = await this.#client.range(request, { signal: this.#signal });
    const entry = kvs[0] && entryOf(kvs[0], this.#codec);
    return { entry, revision: header?.revision ?? 0 };
  }
}
