/**
 * A place in a queue of keys below a common name. etcd's clients implement locks and elections in
 * this way. The key is attached to a lease that is renewed while the command runs. The key
 * disappears when the lease ends.
 */
import { TaskGroup } from "@sagong/base";
import { isEtcdError, Queue, type RangeResponse } from "@sagong/kv/client";
import { KV_EXIT, KvError } from "./kv-error.ts";
import type { Session } from "./session.ts";

export interface QueueHead {
  readonly key: Uint8Array;
  /**
   * The store's response when this place reached the front of the queue. Contains the key's value.
   */
  readonly response: RangeResponse;
  /** Aborted when the lease has ended or the command is interrupted. */
  readonly ended: AbortSignal;
}

export interface QueueSpec {
  readonly name: Uint8Array;
  readonly value: Uint8Array;
  /** TTL of the lease in seconds: how long other clients wait if this process crashes. */
  readonly ttl: number;
}

/**
 * Waits until this place is first in the queue, runs `action`, and gives up the place. Throws
 * `KvError` if the lease ends before that.
 */
export async function withQueueLock(
  session: Session,
  { name, value, ttl }: QueueSpec,
  action: (place: QueueHead) => Promise<void>,
): Promise<void> {
  const { signal } = session.io;
  const client = await session.client();
  const { id } = await client.leaseGrant({ ttl }, session.callOptions);
  const stop = new AbortController();
  const ended = AbortSignal.any([stop.signal, signal]);
  const renewal = new TaskGroup(() => stop.abort());
  renewal.run("renew the lease", async () => {
    await client.leaseKeepAlive(id, ended);
    stop.abort();
  });
  try {
    const queue = new Queue(client, name, ended);
    const place = await queue.join(id, value);
    await queue.waitUntilFirst(place);
    const response = await client.range({ key: place.key }, session.callOptions);
    if (response.kvs[0]?.createRevision !== place.revision) throw sessionExpiredError();
    await action({ key: place.key, response, ended });
  } catch (error) {
    if (ended.aborted && !signal.aborted) throw sessionExpiredError();
    throw error;
  } finally {
    stop.abort();
    await renewal.settled();
    // Do not pass the signal on, because an abort may be the reason for leaving. Revoking the lease
    // deletes the key.
    const { timeoutMs } = session.callOptions;
    await client.leaseRevoke(id, { timeoutMs }).catch((error: unknown) => {
      if (!isEtcdError(error, "leaseNotFound")) throw error;
    });
  }
}

function sessionExpiredError(): KvError {
  return new KvError(KV_EXIT.failure, "session expired");
}
