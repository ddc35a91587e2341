/**
 * The interface of a service implementation: functions of requests, independent of the transport.
 * Our own HTTP/2 engine, grpc-js and the in-memory channel call the same functions.
 */
import type { EncodedMessage } from "./message/encoded-message.ts";
import type { MethodDescriptor, MethodKind, ServiceDescriptor } from "./message/method.ts";
import type { Metadata } from "./status.ts";

/** A call, as seen by its handler. */
export interface ServerCall {
  /** Aborted when the client cancels, the connection breaks, the deadline passes or the server closes. */
  readonly signal: AbortSignal;
  readonly metadata: Metadata;
  /** The encoded unary request, if the transport still has it. */
  readonly encodedRequest?: Uint8Array | undefined;
  /** The caller's address, for logs. `memory` for calls in the same process. */
  readonly peer: string;
  /** Whether the caller is in this process, so that no transport was involved. */
  readonly isInProcess?: boolean;
  /** The subject of the verified client certificate, if TLS requested one. */
  readonly peerIdentity?: PeerIdentity | undefined;
  /**
   * Marks the client as trusted: the limits for unknown clients (`UnauthenticatedLimits`) no longer apply
   * to its connection.
   */
  admit?(): void;
  /** Whether the call has ended. It is cheaper than `signal`. */
  readonly isOver?: boolean;
  /** The same object for all calls of a connection. Only our own HTTP/2 provides it. */
  readonly connection?: CallConnection;
  /**
   * Calls `then` once, when the transport holds nothing of the response any more: it was sent, or the
   * client has left. A call supports one such callback. Only our own HTTP/2 provides it.
   */
  whenClosed?(then: () => void): void;
}

export interface CallConnection {
  /**
   * Makes the client wait with its large unary requests until the returned function is called. Call
   * that function once. Small requests, streams and cancellations still arrive.
   */
  holdLargeRequests(): () => void;
}

export interface PeerIdentity {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /**
   * The certificate's serial number, as used in revocation lists. Formatted like
   * `X509Certificate.serialNumber`.
   */
  readonly serialNumber?: string | undefined;
  /** Time at which the certificate expires. */
  readonly expiresMs?: number | undefined;
}

/** Answers one request. A synchronous result or a `Deferred` costs no promise. Throws `RpcError` to refuse. */
export type UnaryHandler<Request, Response> = (
  request: Request,
  call: ServerCall,
) => Response | EncodedMessage | PromiseLike<Response | EncodedMessage>;

/** Answers one request with a stream. Responses are only requested as fast as the client reads. */
export type ServerStreamHandler<Request, Response> = (
  request: Request,
  call: ServerCall,
) => AsyncIterable<Response | EncodedMessage>;

export type ClientStreamHandler<Request, Response> = (
  requests: AsyncIterable<Request>,
  call: ServerCall,
) => Promise<Response | EncodedMessage>;

/** Answers a stream with a stream. `requests` ends when the client half-closes, and throws when it cancels. */
export type DuplexHandler<Request, Response> = (
  requests: AsyncIterable<Request>,
  call: ServerCall,
) => AsyncIterable<Response | EncodedMessage>;

export type HandlerOf<Method> =
  Method extends MethodDescriptor<infer Request, infer Response, infer Kind>
    ? HandlerByKind<Request, Response>[Kind]
    : never;

interface HandlerByKind<Request, Response> extends Record<MethodKind, unknown> {
  readonly unary: UnaryHandler<Request, Response>;
  readonly "server-stream": ServerStreamHandler<Request, Response>;
  readonly "client-stream": ClientStreamHandler<Request, Response>;
  readonly duplex: DuplexHandler<Request, Response>;
}

/** Handlers by method name. A method without a handler answers Unimplemented. */
export type Handlers<Service extends ServiceDescriptor> = {
  readonly [Name in keyof Service["methods"]]?: HandlerOf<Service["methods"][Name]>;
};

/** A service with its handlers, created by `implement()`. */
export interface ServiceImplementation {
  readonly descriptor: ServiceDescriptor;
  readonly handlers: Readonly<Record<string, unknown>>;
}

export function implement<Service extends ServiceDescriptor>(
  descriptor: Service,
  handlers: Handlers<Service>,
): ServiceImplementation {
  return { descriptor, handlers };
}
