/** A key under a lease that the client writes again whenever it is gone. */
import { type Clock, decodeUtf8, equalBytes } from "@sagong/base";
import { type EtcdClient, EventType, isEtcdError, type KeyValue } from "../client/index.ts";
import { type Codec, encodeWith } from "./codec.ts";
import { encodeKey } from "./key-range.ts";
import { DEFAULT_TTL, type Lease } from "./lease.ts";
import { anySignal, keepTrying, type RecoveryOptions } from "./recovery.ts";

/**
 * A key that exists while this program runs. If its lease ends or somebody deletes it, the client
 * writes it again. If another program writes the key, that value stays until it is deleted.
 */
export interface Registration<Value = string> extends AsyncDisposable {
  /** False from the moment that a loss is noticed until the key is back. */
  readonly isRegistered: boolean;
  /** Replaces the value. If the call rejects, the client goes on trying to write this value. */
  update(value: Value | Uint8Array): Promise<void>;
  /** Deletes the key, unless another program has written it. */
  unregister(): Promise<void>;
}

/** Options of `register()`. */
export interface RegisterOptions extends RecoveryOptions {
  /** If this program crashes, the key is deleted after this many seconds. Default: 10. */
  readonly ttl?: number | undefined;
}

export interface RegistrationDependencies<Value> {
  readonly client: EtcdClient;
  readonly clock: Clock;
  readonly codec: Codec<Value>;
  readonly lease: (ttlSeconds: number, signal: AbortSignal) => Promise<Lease>;
  /** Aborted when the client is closed. */
  readonly closed: AbortSignal;
}

export class KeptRegistration<Value> implements Registration<Value> {
  readonly #key: Uint8Array;
  readonly #options: RegisterOptions;
  readonly #dependencies: RegistrationDependencies<Value>;
  readonly #stop = new AbortController();
  readonly #ended: AbortSignal;
  #value: Uint8Array;
  #lease: Lease | undefined;
  /** The revision of the last write. Undefined if the key has to be written. */
  #written: number | undefined;
  /** Whether another program has written the key since. */
  #isTaken = false;
  /** Writes go one after the other, so that the last value wins. */
  #writing: Promise<unknown> = Promise.resolve();
  /** Ends the current watch, so that the loop writes the key again. */
  #interruption = new AbortController();

  constructor(
    key: string,
    value: Value | Uint8Array,
    options: RegisterOptions,
    dependencies: RegistrationDependencies<Value>,
  ) {
    this.#key = encodeKey("key", key);
    this.#value = encodeWith(dependencies.codec, value);
    this.#options = options;
    this.#dependencies = dependencies;
    this.#ended = anySignal(this.#stop.signal, dependencies.closed, options.signal);
  }

  /** Resolves after the first write. Rejects if that fails. */
  async start(): Promise<this> {
    const { onError } = this.#options;
    // If the revocation fails, the lease expires.
    const revoke = (): Promise<void> | undefined => this.#lease?.revoke().catch(() => {});
    try {
      await this.#write();
    } catch (error) {
      void revoke();
      throw error;
    }
    const options = { signal: this.#ended, onError };
    void keepTrying(this.#dependencies.clock, options, () => this.#guard()).then(revoke);
    return this;
  }

  get isRegistered(): boolean {
    const isOver = this.#ended.aborted || this.#lease?.ended.aborted;
    return this.#written !== undefined && !this.#isTaken && !isOver;
  }

  async update(value: Value | Uint8Array): Promise<void> {
    this.#value = encodeWith(this.#dependencies.codec, value);
    await this.#write().catch((error: unknown) => {
      this.#interruption.abort(error);
      throw error;
    });
  }

  async unregister(): Promise<void> {
    const revoked = this.#lease?.revoke();
    this.#stop.abort(new Error("the key was unregistered"));
    await revoked;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.unregister();
  }

  #write(): Promise<void> {
    const { client, lease: grant } = this.#dependencies;
    const signal = this.#ended;
    const write = async (): Promise<void> => {
      signal.throwIfAborted();
      try {
        if (!this.#lease || this.#lease.ended.aborted) {
          this.#written = undefined;
          this.#lease = await grant(this.#options.ttl ?? DEFAULT_TTL, signal);
        }
        const request = { key: this.#key, value: this.#value, lease: this.#lease.id };
        this.#written = (await client.put(request, { signal })).header?.revision;
        this.#isTaken = false;
      } catch (error) {
        this.#written = undefined;
        if (isEtcdError(error, "leaseNotFound")) void this.#lease?.revoke().catch(() => {}); // The lease is gone already.
        throw error;
      }
    };
    const written = this.#writing.then(write);
    this.#writing = written.catch(() => {}); // The caller gets the error.
    return written;
  }

  /** Writes the key if it is missing. Rejects as soon as it has to be written again. */
  async #guard(): Promise<void> {
    const { client } = this.#dependencies;
    const key = this.#key;
    this.#interruption = new AbortController();
    if (this.#written === undefined || this.#lease?.ended.aborted) await this.#write();
    const signal = anySignal(this.#ended, this.#interruption.signal, this.#lease?.ended);
    const { kvs, header } = await client.range({ key }, { signal });
    const revision = header?.revision ?? 0;
    await this.#check(revision, kvs[0]);
    const spec = { key, startRevision: revision + 1, signal, leaderWaitMs: Infinity };
    for await (const { events } of client.watch(spec)) {
      for (const { type, kv } of events) {
        await this.#check(kv?.modRevision ?? 0, type === EventType.PUT ? kv : undefined);
      }
    }
    signal.throwIfAborted();
  }

  /** Rejects if the key is missing at `revision`, or if a failed write has taken effect late. */
  async #check(revision: number, found: KeyValue | undefined): Promise<void> {
    const value = this.#value;
    await this.#writing;
    if (revision < (this.#written ?? 0)) return;
    this.#isTaken = found !== undefined && found.lease !== this.#lease?.id;
    if (found && (this.#isTaken || equalBytes(found.value, value))) return;
    this.#written = undefined;
    const what = found ? "has an old value" : "was deleted";
    throw new Error(`The registered key ${decodeUtf8(this.#key)} ${what}`);
  }
}
