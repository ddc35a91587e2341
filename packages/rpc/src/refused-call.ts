import type { DuplexCall } from "./channel.ts";
import type { RpcError } from "./status.ts";

/** A call that was refused before it started. */
export function refusedCall<Request, Response>(error: RpcError): DuplexCall<Request, Response> {
  return {
    send: () => Promise.reject(error),
    end: () => {},
    cancel: () => {},
    responses: {
      [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(error) }),
    },
  };
}
