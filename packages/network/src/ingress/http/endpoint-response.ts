/**
 * Types for requests to endpoints, their responses, and the error of a failed attempt. They do not
 * depend on the HTTP version.
 */
import type { Duplex, Readable } from "node:stream";
import { errorText } from "@sagong/base";
import type { EndpointTimeouts } from "../routes/route.ts";
import type { SocketEndpoint } from "../routes/service-endpoints.ts";
import type { Cancellation } from "./cancellation.ts";

export interface UpstreamRequest {
  readonly method: string;
  /** Path with the query. */
  readonly path: string;
  /** Header lines, excluding framing and connection headers. */
  readonly lines: string;
  /** Announced length of the body. Undefined if there is no body, or if its length is unknown. */
  readonly length: number | undefined;
  /** The complete body, or a stream. Undefined if the request has no body. */
  readonly body: Buffer | Readable | undefined;
  /** Lines of the trailer fields. Only valid after the end of the body. */
  readonly trailers: () => string;
  /** Requested protocol for an upgrade of the connection. */
  readonly upgrade?: string | undefined;
  /** Defaults: `CONNECT_MS`, `ANSWER_MS`, and `STREAM_MS` once the response has begun. */
  readonly timeouts?: EndpointTimeouts | undefined;
  /** Cancelled when the client has disconnected or its timeout has expired. */
  readonly cancellation: Cancellation;
}

/** A response for the client. */
export interface ResponseMessage {
  readonly status: number;
  /** Header lines, excluding framing and connection headers. */
  readonly lines: string;
  readonly hasDate: boolean;
  /** Announced length of the body. A response to HEAD has a length but no body. */
  readonly length: number | undefined;
  /** The complete body, or a stream. */
  readonly body: Buffer | Readable;
  /** Lines of the trailer fields. Only valid after the end of the body. */
  readonly trailers: () => string;
}

export interface UpstreamResponse extends ResponseMessage {
  /**
   * Set if the endpoint accepted the upgrade. `head` contains the first bytes of the new protocol.
   */
  readonly upgraded?: { readonly socket: Duplex; readonly head: Buffer };
}

/**
 * Idempotent methods (RFC 9110 §9.2.2). Such requests can be retried unless the body is a stream,
 * which can be read only once.
 */
const IDEMPOTENT = new Set(["DELETE", "GET", "HEAD", "OPTIONS", "PUT"]);

export function isRetryable({ method, body, upgrade }: UpstreamRequest): boolean {
  return (
    IDEMPOTENT.has(method) && (body === undefined || Buffer.isBuffer(body)) && upgrade === undefined
  );
}

/**
 * Receives the result of one attempt. Exactly one of the methods is called, once. Callbacks are
 * used because promises would take a tenth of a request's time.
 */
export interface AttemptReceiver {
  /**
   * Whether this attempt is a retry. The first attempt may have used a connection that was being
   * closed.
   */
  readonly isRepeated: boolean;
  onAnswer(answer: UpstreamResponse): void;
  onFailure(endpoint: SocketEndpoint, error: AttemptError): void;
}

/** Sends a request to an endpoint. Throws if the request cannot be sent to any endpoint. */
export type SendRequest = (
  endpoint: SocketEndpoint,
  request: UpstreamRequest,
  receiver: AttemptReceiver,
) => void;

export class AttemptError extends Error {
  override readonly name: string = "AttemptError";
  /**
   * Whether the endpoint may have received the request. With `no`, any request can be retried. With
   * `maybe`, the endpoint may have processed the request, so it is retried only if it is
   * idempotent.
   */
  readonly wasTaken: "maybe" | "no";
  /** Whether the attempt timed out. Otherwise the response was invalid or missing. */
  readonly isLate: boolean;

  constructor(
    cause: unknown,
    { wasTaken, isLate = false }: { readonly wasTaken: "maybe" | "no"; readonly isLate?: boolean },
  ) {
    super(errorText(cause), { cause });
    this.wasTaken = wasTaken;
    this.isLate = isLate;
  }
}

/**
 * Connect timeout. A machine that is gone never responds, so another endpoint is tried after this
 * time.
 */
export const CONNECT_MS = 3_000;
/** Timeout when no bytes are sent or received. Same as nginx's proxy_read_timeout. */
export const ANSWER_MS = 60_000;
/** Maximum size of a response's head. */
export const HEADER_BYTES: number = 64 * 1024;
/** Idle timeout of streams and WebSockets, which may be silent for a long time. */
export const STREAM_MS = 3_600_000;
