/** The client's interface: calls to one or several endpoints, independent of the transport. */
import type { EncodedMessage } from "./message/encoded-message.ts";
import type { MethodDescriptor } from "./message/method.ts";
import type { Metadata } from "./status.ts";

export interface CallOptions {
  readonly signal?: AbortSignal;
  /** Timeout of the call in milliseconds. After it the call ends with deadlineExceeded. */
  readonly timeoutMs?: number;
  readonly metadata?: Metadata;
}

export interface DuplexCall<Request, Response> {
  /** Resolves when flow control accepts the message. Rejects if the call has ended. */
  send(request: Request | EncodedMessage): Promise<void>;
  /** Ends the requests (half-close). */
  end(): void;
  cancel(): void;
  /**
   * The responses. Ends if the server ends the call with ok, and throws `RpcError` otherwise. Can
   * be iterated once.
   */
  readonly responses: AsyncIterable<Response>;
}

/** Calls to a server. Rejections are always `RpcError`. */
export interface Channel {
  unary<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request | EncodedMessage,
    options?: CallOptions,
  ): Promise<Response>;
  serverStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Request | EncodedMessage,
    options?: CallOptions,
  ): AsyncIterable<Response>;
  clientStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "client-stream">,
    requests: AsyncIterable<Request | EncodedMessage>,
    options?: CallOptions,
  ): Promise<Response>;
  duplex<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    options?: CallOptions,
  ): DuplexCall<Request, Response>;
  /** Closes the channel. Open calls end with unavailable. */
  close(): Promise<void>;
}
