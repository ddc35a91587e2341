/**
 * Helpers shared by the Lock and Election services. They access the store as the caller, remove
 * abandoned queue entries, and convert errors.
 */
import { type Clock, errorText, type Logger } from "@sagong/base";
import { type LocalChannel, RpcError, type ServerCall, StatusCode } from "@sagong/rpc";
import { createEtcdClient } from "../client/create-etcd-client.ts";
import type { EtcdClient } from "../client/etcd-client.ts";
import { leave, type QueueEntry, Queue } from "../client/queue.ts";

export interface QueueDependencies {
  /** A channel to the member's own services. */
  readonly channel: LocalChannel;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface QueueCall {
  readonly store: EtcdClient;
  readonly queue: (name: Uint8Array) => Queue;
  /**
   * Like `Queue.waitUntilFirst`, but removes the place if waiting fails, for example because the caller
   * has disconnected.
   */
  readonly wait: (queue: Queue, place: QueueEntry) => Promise<void>;
}

export function queueCall(
  call: ServerCall,
  { channel, clock, logger }: QueueDependencies,
): QueueCall {
  const store = createEtcdClient({ channels: [channel.actingFor(call)] }, { clock });
  return {
    store,
    queue: (name) => new Queue(store, name, call.signal),
    wait: async (queue, place) => {
      try {
        await queue.waitUntilFirst(place);
      } catch (error) {
        await leave(store, place).catch((why: unknown) => {
          logger.warn("failed to leave a queue: the key remains until its lease expires", {
            error: errorText(why),
          });
        });
        throw error;
      }
    },
  };
}

/**
 * Strips status codes from errors. etcd's lock and election services return only error texts, and
 * clients rely on those texts.
 */
export async function withoutStatusCodes<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer;
  } catch (error) {
    throw refusal(errorText(error), error);
  }
}

export function refusal(message: string, cause?: unknown): RpcError {
  return new RpcError(StatusCode.unknown, message, { cause });
}
