/**
 * A place in a queue of keys. etcd's clients implement locks and elections in this way: the oldest
 * key is first. The key is attached to a lease and disappears with it. `etcdctl lock`, `etcdctl
 * elect` and clientv3 use the same queues.
 */
import { checkOptions, type Clock, decodeUtf8, type OptionNames, sleep } from "@sagong/base";
import { RpcError, StatusCode } from "@sagong/rpc";
import {
  isTransient,
  leave,
  Queue,
  type EtcdClient,
  type JoinResult,
  type KeyValue,
} from "../client/index.ts";
import type { Condition } from "./condition.ts";
import { encodeKey } from "./key-range.ts";
import { DEFAULT_TTL, type Lease, LostError } from "./lease.ts";
import { anySignal } from "./recovery.ts";

/** Options of `lock()` and `campaign()`. */
export interface HoldOptions {
  /**
   * Either the TTL of a new lease in seconds, or an existing lease. If this program crashes, the
   * next one takes over after the TTL. Default: 10. An existing lease is not revoked at the end. A
   * lease can have only one place per queue.
   */
  readonly lease?: number | Lease | undefined;
  /** Cancels the waiting: the call rejects with the signal's reason. Default: wait without a limit. */
  readonly signal?: AbortSignal | undefined;
  /** Limits the waiting: the call then rejects with an `RpcError` whose code is `deadlineExceeded`. */
  readonly timeoutMs?: number | undefined;
}

/**
 * The first place in a queue. This program holds it exclusively until the place is released or
 * lost.
 */
export interface Held extends AsyncDisposable {
  readonly key: string;
  /**
   * Revision at which the key was created. Every holder has a higher revision than all earlier
   * holders, so the revision works as a fencing token. Send it with each request to other services.
   * If they refuse lower revisions, a holder that lost its place can do no harm.
   */
  readonly revision: number;
  /** A condition for a transaction's `if`, so that the transaction succeeds only while the place is held. */
  readonly isHeld: Condition<never>;
  /**
   * Aborted when the place is lost or may be lost. The signal's reason says whether the place was
   * released, its key was deleted or cannot be read, or its lease ended.
   */
  readonly lost: AbortSignal;
}

export interface QueueDependencies {
  readonly client: EtcdClient;
  readonly clock: Clock;
  readonly lease: (ttlSeconds: number, signal: AbortSignal | undefined) => Promise<Lease>;
}

/** The parts of a place. */
export interface QueuePositionParts {
  readonly client: EtcdClient;
  readonly place: JoinResult;
  readonly lease: Lease;
  /** Whether the lease is revoked together with the place. */
  readonly isOwnLease: boolean;
}

const RETRY_MS = 100;

export class HeldQueuePosition implements Held {
  readonly lost: AbortSignal;
  protected readonly parts: QueuePositionParts;
  readonly #given = new AbortController();
  #isReleased = false;

  constructor(parts: QueuePositionParts) {
    this.parts = parts;
    this.lost = AbortSignal.any([parts.lease.ended, this.#given.signal]);
  }

  get key(): string {
    return decodeUtf8(this.parts.place.key);
  }

  get revision(): number {
    return this.parts.place.revision;
  }

  get isHeld(): Condition<never> {
    return [this.key, "createRevision", "=", this.revision];
  }

  /** Aborts `lost` when the key is deleted after the revision `seen`, or cannot be read. Never rejects. */
  async followKey(name: Uint8Array, seen: number, clock: Clock): Promise<void> {
    const { client, place } = this.parts;
    while (!this.lost.aborted) {
      try {
        await new Queue(client, name, this.lost, Infinity).waitUntilGone(place, seen);
        await this.release(`its key ${this.key} was deleted`);
      } catch (error) {
        // While the store cannot be reached, the lease alone limits the place.
        if (isTransient(error)) await sleep(clock, RETRY_MS, this.lost);
        else this.abandon(error);
      }
    }
  }

  /** Aborts `lost`. The place stays taken until it is released, so that its holder can finish. */
  abandon(reason: unknown): void {
    this.#given.abort(reason);
  }

  async release(why = "it was given up"): Promise<void> {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.abandon(new Error(why));
    const { client, place, lease, isOwnLease } = this.parts;
    if (isOwnLease) await lease.revoke();
    else await leave(client, place);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release();
  }
}

interface QueueRequest extends HoldOptions {
  readonly name: string;
  readonly value: Uint8Array;
  /**
   * Whether to wait for the first place. If false, the call returns `undefined` when another
   * program is first.
   */
  readonly waits: boolean;
}

const OPTIONS: OptionNames<HoldOptions> = { lease: true, signal: true, timeoutMs: true };

/** Joins the queue `name`, and resolves once this program is first in the queue. */
export async function acquireQueuePosition<Kind extends HeldQueuePosition>(
  make: (parts: QueuePositionParts) => Kind,
  { client, clock, lease: grant }: QueueDependencies,
  { name, value, waits, ...options }: QueueRequest,
): Promise<Kind | undefined> {
  checkOptions(`Cannot hold "${name}"`, options, OPTIONS);
  const { lease: given = DEFAULT_TTL, signal, timeoutMs } = options;
  const prefix = encodeKey("name", name);
  const late = new AbortController();
  const giveUp = (): void =>
    late.abort(
      new RpcError(StatusCode.deadlineExceeded, `Cannot hold "${name}" within ${timeoutMs} ms`),
    );
  // A key without a lease never leaves the queue.
  const refuseForeign = ({ key, lease }: KeyValue): void => {
    if (lease !== 0n) return;
    throw new Error(
      `Cannot hold "${name}": the key ${decodeUtf8(key)} would block it for ever, expected only locks and candidates below ${name}/. Choose another name`,
    );
  };
  const timer = timeoutMs === undefined ? undefined : clock.schedule(timeoutMs, giveUp);
  const isOwnLease = typeof given === "number";
  let waiting = anySignal(late.signal, signal);
  let lease: Lease | undefined;
  let held: Kind | undefined;
  try {
    lease = isOwnLease ? await grant(given, waiting) : given;
    waiting = AbortSignal.any([lease.ended, waiting]);
    const queue = new Queue(client, prefix, waiting, Infinity);
    const place = await queue.join(lease.id, value);
    held = make({ client, place, lease, isOwnLease });
    const seen = waits
      ? await queue.waitUntilFirst(place, refuseForeign)
      : await seeFirst(queue, place, refuseForeign);
    if (seen !== undefined) {
      void held.followKey(prefix, seen, clock);
      return held;
    }
    if (waits) throw new LostError(`Cannot hold "${name}": its key ${held.key} was deleted`);
  } catch (error) {
    const cause: unknown = waiting.aborted ? waiting.reason : error;
    // Ignore cleanup errors: the key disappears with its lease anyway, and the caller needs the
    // original error.
    await (held?.release() ?? (isOwnLease ? lease?.revoke() : undefined))?.catch(() => undefined);
    throw cause;
  } finally {
    timer?.cancel();
  }
  await held.release();
  return undefined;
}

/** Like `Queue.waitUntilFirst`, but resolves with undefined instead of waiting. */
async function seeFirst(
  queue: Queue,
  place: JoinResult,
  check: (key: KeyValue) => void,
): Promise<number | undefined> {
  const { kv: first, header } = await queue.first();
  if (first?.createRevision === place.revision) return header?.revision ?? place.revision;
  if (first) check(first);
  return undefined;
}
