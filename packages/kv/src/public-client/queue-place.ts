/**
 * A place in a queue of keys. etcd's clients implement locks and elections in this way: the oldest
 * key is first. The key is attached to a lease and disappears with it. `etcdctl lock`, `etcdctl
 * elect` and clientv3 use the same queues.
 */
import { decodeUtf8 } from "@sagong/base";
import { leave, Queue, type EtcdClient, type JoinResult } from "../client/index.ts";
import type { Condition } from "./condition.ts";
import { encodeKey } from "./key-range.ts";
import type { Lease } from "./lease.ts";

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
   * released or its lease ended.
   */
  readonly lost: AbortSignal;
}

export interface QueueDependencies {
  readonly client: EtcdClient;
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

export class HeldQueuePosition implements Held {
  readonly lost: AbortSignal;
  protected readonly parts: QueuePositionParts;
  readonly #given = new AbortController();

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

  async release(): Promise<void> {
    if (this.#given.signal.aborted) return;
    this.#given.abort(new Error("it was given up"));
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

const DEFAULT_TTL = 10;

/** Joins the queue `name`, and resolves once this program is first in the queue. */
export async function acquireQueuePosition<Kind extends HeldQueuePosition>(
  make: (parts: QueuePositionParts) => Kind,
  { client, lease: grant }: QueueDependencies,
  { name, value, waits, lease: given = DEFAULT_TTL, signal }: QueueRequest,
): Promise<Kind | undefined> {
  const prefix = encodeKey("name", name);
  const isOwnLease = typeof given === "number";
  const lease = isOwnLease ? await grant(given, signal) : given;
  const waiting = AbortSignal.any([lease.ended, ...(signal ? [signal] : [])]);
  let held: Kind | undefined;
  try {
    const queue = new Queue(client, prefix, waiting);
    const place = await queue.join(lease.id, value);
    held = make({ client, place, lease, isOwnLease });
    if (waits) await queue.waitUntilFirst(place);
    const { kv: first } = await queue.first();
    if (first?.createRevision === place.revision) return held;
    if (waits) throw new Error(`Cannot hold "${name}": its key ${held.key} was deleted`);
  } catch (error) {
    // Ignore cleanup errors: the key disappears with its lease anyway, and the caller needs the
    // original error.
    await (held?.release() ?? (isOwnLease ? lease.revoke() : undefined))?.catch(() => undefined);
    throw waiting.aborted ? waiting.reason : error;
  }
  await held.release();
  return undefined;
}
