/**
 * An HTTP request and its response, independent of the HTTP version. Handlers get the same
 * interface from node:http, node:http2 and our own HTTP/2. Names are the same as Node's if their
 * meaning is the same.
 */
import type { Duplex } from "node:stream";
import type { PeerIdentity } from "../handler.ts";
import type { PeerCertificateInfo } from "../listener/peer-identity.ts";

export interface HttpRequest {
  readonly method: string;
  /** Path and query, as received. */
  readonly url: string;
  /** Values by lower-case name. Several values of one name are joined by commas. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** All values of a field, as received. For fields whose values may contain commas. `name` is in lower case. */
  fieldsOf(name: string): readonly string[];
  /** Whether the connection uses TLS. With HTTP/2, the request's scheme decides. */
  readonly isSecure: boolean;
  /** The client's address, for logs. */
  readonly peer: string;
  /** The subject of the verified client certificate, if one was requested and presented. */
  readonly peerIdentity: PeerIdentity | undefined;
  /** The client's certificate itself, even if it is not valid. Read from the connection on access. */
  readonly shownCertificate?: PeerCertificateInfo | undefined;
  /**
   * The body in parts, received only as fast as it is read. Can be iterated once. Throws if the
   * client disconnects or the response ends before the body is complete.
   */
  readonly body: AsyncIterable<Uint8Array>;
  /** Aborted when the exchange is over: answered completely, or cancelled by either side. */
  readonly signal: AbortSignal;
  /**
   * Detaches the connection from HTTP, together with data that was already received. Set only if
   * the client requests a protocol upgrade (RFC 9110 §7.8, HTTP/1.1 only) and the server allows
   * upgrades. Afterwards the response object has no effect, and `signal` is aborted when the
   * connection closes. The new owner must answer and end the connection.
   */
  readonly takeConnection?: (() => Duplex) | undefined;
}

export interface HeaderOptions {
  /** Whether other responses on the connection have the same value. HTTP/2 then sends it only once. */
  readonly isRepeated?: boolean;
}

export interface HttpResponse {
  /** Default: 200. Changes have no effect after the headers are sent. */
  statusCode: number;
  readonly headersSent: boolean;
  /** Whether `end` was called or the exchange is over. */
  readonly writableEnded: boolean;
  /** Whether the client has not yet received earlier data. The handler should then wait before it writes more. */
  readonly writableNeedDrain: boolean;
  /**
   * Sets a header. `name` is in lower case. Several values become several fields. Throws
   * `TypeError` if a value is invalid.
   */
  setHeader(name: string, value: string | readonly string[], options?: HeaderOptions): void;
  hasHeader(name: string): boolean;
  flushHeaders(): void;
  /**
   * Writes a part of the body. Returns false if the handler should wait for `drained`. Has no
   * effect after the exchange is over.
   */
  write(part: Uint8Array): boolean;
  /** Resolves when the client accepts more data, or the exchange is over. */
  drained(): Promise<void>;
  /**
   * Ends the response without waiting for the rest of the request body. With HTTP/2 the client is
   * told to stop sending. With HTTP/1.1 the server keeps reading for a while, because a client that
   * is still sending might see the closed connection instead of the response.
   */
  end(part?: Uint8Array): void;
  /** Aborts the response, so that no client considers it complete. */
  destroy(): void;
}

/** Handles a request. Must not throw. May respond at any later time. */
export type HttpHandler = (request: HttpRequest, response: HttpResponse) => void;

/** Answers 404, for requests without a handler. */
export function respondNotFound(_request: HttpRequest, response: HttpResponse): void {
  response.statusCode = 404;
  response.end();
}
