/**
 * Combines writes from the same event loop turn into one call, because the overhead of a call costs
 * client and server more than most writes do. Each write gets its own response as soon as it is
 * available. A single write is sent as a normal call.
 */
import { ApiError } from "@sagong/api";
import {
  ObjectService,
  ObjectWrite,
  type WriteObjectAnswer,
  WriteObjectsRequest,
} from "@sagong/api/gen/grpc/object";
import type { Status } from "@sagong/api/gen/meta-v1";
import { type Channel, type CallOptions, RpcError, StatusCode } from "@sagong/rpc";
import { fromJsonBytes } from "./json-bytes.ts";

export type Write = NonNullable<ObjectWrite["write"]>;

interface QueuedWrite {
  readonly write: Write;
  readonly options: CallOptions;
  /** The object as JSON; empty for a deletion. */
  readonly resolve: (object: Uint8Array) => void;
  readonly reject: (error: unknown) => void;
}

const NOTHING = new Uint8Array();
/** The service's limits for one request. */
const MAX_WRITES = 256;
const MAX_BYTES = 1024 * 1024;

export class WriteBatches {
  readonly #channel: Channel;
  #waiting: QueuedWrite[] = [];

  constructor(channel: Channel) {
    this.#channel = channel;
  }

  /** Rejects with `ApiError`, `RpcError`, or the signal's reason. */
  write(write: Write, options: CallOptions): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.length === 0) setImmediate(() => this.#flush());
      this.#waiting.push({ write, options, resolve, reject });
    });
  }

  /** Sends the write immediately, without waiting for others. */
  async writeNow(write: Write, options: CallOptions): Promise<Uint8Array> {
    const channel = this.#channel;
    const { methods } = ObjectService;
    switch (write.kind) {
      case "create":
        return (await channel.unary(methods.create, write.value, options)).object;
      case "update":
        return (await channel.unary(methods.update, write.value, options)).object;
      case "patch":
        return (await channel.unary(methods.patch, write.value, options)).object;
      case "createSubresource":
        return (await channel.unary(methods.createSubresource, write.value, options)).object;
      case "delete":
        await channel.unary(methods.delete, write.value, options);
        return NOTHING;
    }
  }

  #flush(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    let batch: QueuedWrite[] = [];
    let bytes = 0;
    for (const one of waiting) {
      const { signal } = one.options;
      if (signal?.aborted) {
        one.reject(signal.reason);
        continue;
      }
      batch.push(one);
      bytes += sizeOf(one.write);
      if (batch.length < MAX_WRITES && bytes < MAX_BYTES) continue;
      void this.#send(batch);
      batch = [];
      bytes = 0;
    }
    if (batch.length > 0) void this.#send(batch);
  }

  /** Never rejects: each write's caller gets its own error. */
  async #send(batch: readonly QueuedWrite[]): Promise<void> {
    const [first] = batch;
    if (first && batch.length === 1)
      return this.writeNow(first.write, first.options).then(first.resolve, first.reject);
    const open = new Map(batch.entries());
    const release = batch.map((one, index) => rejectOnAbort(one, () => open.delete(index)));
    const writes = batch.map(({ write }) => ObjectWrite.create({ write }));
    const request = WriteObjectsRequest.create({ writes });
    // Aborting one write only stops waiting for that write. The rest of the batch continues.
    const { signal: _signal, ...options } = first?.options ?? {};
    try {
      const parts = this.#channel.serverStream(ObjectService.methods.write, request, options);
      for await (const { answers } of parts) {
        for (const answer of answers) {
          const one = open.get(answer.index);
          open.delete(answer.index);
          if (one) settle(one, answer);
        }
      }
      const lost = new RpcError(StatusCode.unavailable, "the server did not answer a write");
      for (const { reject } of open.values()) reject(lost);
    } catch (error) {
      for (const { reject } of open.values()) reject(error);
    } finally {
      for (const end of release) end();
    }
  }
}

/** Rejects the write when its signal is aborted. Call the returned function when the write is settled. */
function rejectOnAbort(
  { options: { signal }, reject }: QueuedWrite,
  onAbort: () => void,
): () => void {
  if (!signal) return () => {};
  const abort = (): void => {
    onAbort();
    reject(signal.reason);
  };
  signal.addEventListener("abort", abort);
  return () => signal.removeEventListener("abort", abort);
}

function settle({ resolve, reject }: QueuedWrite, { object, status }: WriteObjectAnswer): void {
  if (status.length === 0) resolve(object);
  // This field always contains a Status.
  else reject(ApiError.fromStatus(fromJsonBytes(status, "status") as Status));
}

function sizeOf(write: Write): number {
  switch (write.kind) {
    case "create":
    case "update":
      return write.value.object.length;
    case "patch":
      return write.value.patch.length;
    case "createSubresource":
      return write.value.body.length;
    case "delete":
      return 0;
  }
}
