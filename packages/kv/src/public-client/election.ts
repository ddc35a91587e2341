/** Leader election between programs. The leader also publishes a value. */
import { checkOptions, equalBytes, errorText, type OptionNames } from "@sagong/base";
import { isEtcdError, isTransient, Queue, setValue } from "../client/index.ts";
import { type Codec, encodeWith } from "./codec.ts";
import { type Entry, entryOf } from "./entry.ts";
import { encodeKey } from "./key-range.ts";
import { LostError } from "./lease.ts";
import {
  acquireQueuePosition,
  type Held,
  HeldQueuePosition,
  type HoldOptions,
  type QueueDependencies,
  type QueuePositionParts,
} from "./queue-place.ts";
import { anySignal, keepTrying, type RecoveryOptions } from "./recovery.ts";
import { LEADER_WAIT_MS } from "./watch.ts";

/** Options of calls that only observe an election. */
export interface ObserveOptions {
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined;
}

/** Options of `lead()`. */
export interface LeadOptions extends RecoveryOptions {
  /** If this program crashes, the next one takes over after this many seconds. Default: 10. */
  readonly ttl?: number | undefined;
}

/** An election, identified by its name. Programs take part with `campaign()`. Any program can ask who leads. */
export interface Election<Value = string> {
  /**
   * Resolves when this program is the leader. Other programs can read `value`, for example the
   * leader's address.
   */
  campaign(value: Value | Uint8Array, options?: HoldOptions): Promise<Leadership<Value>>;
  /**
   * Runs `work` whenever this program is the leader. `work` must end when `leadership.lost` is
   * aborted. The program then campaigns again, also through outages of the store.
   *
   * If `work` ends while it leads, the program resigns and the call settles like `work`. If the
   * signal is aborted, `lost` is, too: the call waits for `work`, resigns and resolves. It rejects
   * if the store refuses the campaign, for example for lack of permission.
   */
  lead(
    value: Value | Uint8Array,
    work: (leadership: Leadership<Value>) => Promise<unknown>,
    options?: LeadOptions,
  ): Promise<void>;
  /** Key and value of the leader; undefined if there is no leader. */
  leader(options?: ObserveOptions): Promise<Entry<Value> | undefined>;
  /**
   * Yields the current leader, every later leader, and every new value that a leader proclaims. To
   * stop, use `break` or abort the signal.
   */
  observe(options?: ObserveOptions): AsyncIterable<Entry<Value>>;
}

/** This program is the leader until it resigns or `lost` is aborted. */
export interface Leadership<Value = string> extends Held {
  /** Replaces the leader's value. Rejects if this program is no longer the leader. */
  proclaim(value: Value | Uint8Array): Promise<void>;
  /** Gives up leadership. The next candidate becomes the leader. */
  resign(): Promise<void>;
}

const LEAD_OPTIONS: OptionNames<LeadOptions> = { ttl: true, signal: true, onError: true };

export class QueueElection<Value> implements Election<Value> {
  readonly #name: string;
  readonly #dependencies: QueueDependencies & { readonly closed: AbortSignal };
  readonly #codec: Codec<Value>;

  constructor(
    name: string,
    dependencies: QueueDependencies & { readonly closed: AbortSignal },
    codec: Codec<Value>,
  ) {
    this.#name = name;
    this.#dependencies = dependencies;
    this.#codec = codec;
  }

  async campaign(
    value: Value | Uint8Array,
    options: HoldOptions = {},
  ): Promise<HeldLeadership<Value>> {
    const encoded = encodeWith(this.#codec, value);
    const request = { ...options, name: this.#name, value: encoded, waits: true };
    const place = await acquireQueuePosition(
      (parts) => new HeldLeadership(parts, this.#codec),
      this.#dependencies,
      request,
    );
    if (!place) throw new Error(`Cannot lead "${this.#name}": another does`); // Unreachable, because the call waits.
    await place.updateQueuedValue(encoded);
    return place;
  }

  async lead(
    value: Value | Uint8Array,
    work: (leadership: Leadership<Value>) => Promise<unknown>,
    options: LeadOptions = {},
  ): Promise<void> {
    checkOptions("lead()", options, LEAD_OPTIONS);
    const signal = this.#signalOf(options.signal);
    const { ttl: lease, onError } = options;
    let failure: { readonly error: unknown } | undefined;
    await keepTrying(this.#dependencies.clock, { signal, onError }, async () => {
      let leadership: HeldLeadership<Value>;
      try {
        leadership = await this.campaign(value, { lease, signal });
      } catch (error) {
        if (signal.aborted || isLoss(error)) throw error;
        failure = { error };
        return;
      }
      failure = await leadership.serve(work, signal);
    });
    if (failure) throw failure.error;
  }

  async leader({ signal }: ObserveOptions = {}): Promise<Entry<Value> | undefined> {
    const { kv } = await this.#queue(signal).first();
    return kv && entryOf(kv, this.#codec);
  }

  async *observe({ signal }: ObserveOptions = {}): AsyncGenerator<Entry<Value>> {
    const ended = this.#signalOf(signal);
    try {
      for await (const { kv } of this.#queue(signal).watchFirst()) yield entryOf(kv, this.#codec);
    } catch (error) {
      if (!ended.aborted) throw error;
    }
  }

  #queue(signal: AbortSignal | undefined): Queue {
    return new Queue(
      this.#dependencies.client,
      encodeKey("name", this.#name),
      this.#signalOf(signal),
      LEADER_WAIT_MS,
    );
  }

  #signalOf(signal: AbortSignal | undefined): AbortSignal {
    return anySignal(this.#dependencies.closed, signal);
  }
}

class HeldLeadership<Value> extends HeldQueuePosition implements Leadership<Value> {
  readonly #codec: Codec<Value>;
  #hasResigned = false;

  constructor(parts: QueuePositionParts, codec: Codec<Value>) {
    super(parts);
    this.#codec = codec;
  }

  async proclaim(value: Value | Uint8Array): Promise<void> {
    const { client, place } = this.parts;
    const { succeeded } = await setValue(client, place, encodeWith(this.#codec, value));
    if (!succeeded) throw new Error(`Cannot proclaim: ${this.key} does not lead any longer`);
  }

  /**
   * Updates the value when the lease was already queued, because the existing queue key still has
   * the old value.
   */
  async updateQueuedValue(value: Uint8Array): Promise<void> {
    const { previous } = this.parts.place;
    if (previous && !equalBytes(previous.value, value)) await this.proclaim(value);
  }

  resign(): Promise<void> {
    this.#hasResigned = true;
    return this.release();
  }

  /** Runs `work` and resigns. Rejects if the leadership was lost first. Resolves with the failure of `work`. */
  async serve(
    work: (leadership: Leadership<Value>) => Promise<unknown>,
    signal: AbortSignal,
  ): Promise<{ readonly error: unknown } | undefined> {
    const stop = (): void => this.abandon(signal.reason);
    signal.addEventListener("abort", stop);
    let failure: { readonly error: unknown } | undefined;
    try {
      if (!signal.aborted) await work(this);
    } catch (error) {
      failure = { error };
    }
    signal.removeEventListener("abort", stop);
    const isLost = this.lost.aborted && !this.#hasResigned;
    await this.release().catch(() => {}); // The lease is no longer renewed, so the key expires.
    if (!isLost) return failure;
    if (signal.aborted)
      return failure && !isAbortOf(this.lost, failure.error) ? failure : undefined;
    const text = `The leadership has ended: ${errorText(this.lost.reason)}`;
    throw new Error(text, { cause: failure?.error ?? this.lost.reason });
  }
}

/** Whether a campaign has failed for a reason that a new campaign need not meet. */
function isLoss(error: unknown): boolean {
  return (
    error instanceof LostError ||
    isTransient(error) ||
    isEtcdError(error, "leaseNotFound", "tooManyRequests")
  );
}

/** Whether `error` only reports that `signal` was aborted. */
function isAbortOf({ reason }: AbortSignal, error: unknown): boolean {
  return error === reason || (error instanceof Error && error.cause === reason);
}
