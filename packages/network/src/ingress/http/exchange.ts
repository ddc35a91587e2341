/** A request of a client and its response, independent of the HTTP version. */
import type { Duplex, Readable } from "node:stream";
import type { Entry, HeaderChange } from "../routes/route.ts";
import type { ResponseMessage } from "./endpoint-response.ts";

/** A request as the client sent it. Its framing and syntax are valid. */
export interface ReceivedRequest {
  readonly entry: Entry;
  /** Address of the client. */
  readonly peer: string;
  readonly method: string;
  /** Path with query, or an absolute URL. */
  readonly target: string;
  /** Host as the client wrote it, with an optional port. */
  readonly authority: string | undefined;
  /** Lines of the header fields that can be forwarded. */
  readonly lines: string;
  /** Announced length of the body. */
  readonly length: number | undefined;
  /** The complete body, or a stream. Undefined if the request has no body. */
  readonly body: Buffer | Readable | undefined;
  /** Lines of the trailer fields. Only valid after the end of the body. */
  readonly trailers: () => string;
  /**
   * The protocol that the client wants to upgrade to. Undefined if that upgrade is not supported.
   */
  readonly upgrade: string | undefined;
  /** The value of any header field, by its name in lower case. */
  header(name: string): string | undefined;
}

export interface Exchange extends ReceivedRequest {
  /**
   * Called once, after the last byte of the response was written or when the client has
   * disconnected.
   */
  onEnd: ((isWhole: boolean) => void) | undefined;
  /** Changes the response, whether it comes from a pod or from the ingress. */
  responseHeaders: HeaderChange | undefined;
  /**
   * Sends the response. A second call aborts the first response, so that the client does not trust
   * it.
   */
  respond(response: ResponseMessage): void;
  /**
   * Hands the connection over to the caller after an upgrade. The exchange ends without a response.
   */
  takeConnection(): Duplex;
}
