/** Strict parser for the head of an HTTP/1.1 response from an endpoint (RFC 9112). */
import type { FieldScanner, ScannedFields } from "./field-lines.ts";
import { MessageError } from "./message-error.ts";
import { isKeepAlive } from "./request-head.ts";

/** Length of a body, or what marks its end. */
export type BodyEnd = number | "last chunk" | "end of connection";

export interface Http1ResponseHead {
  readonly status: number;
  readonly fields: ScannedFields;
  readonly bodyEnd: BodyEnd;
  /** Whether the connection can be used for another request. */
  readonly isKept: boolean;
}

const STATUS_LINE = /HTTP\/1\.([01]) ([1-5]\d\d)(?: [\t\x20-\x7e\x80-\xff]*)?\r\n/y;

/**
 * Parses the head of the response to a request with this method. `text` contains all its lines
 * without the final empty one.
 */
export function parseResponseHead(
  text: string,
  method: string,
  scanner: FieldScanner,
): Http1ResponseHead {
  STATUS_LINE.lastIndex = 0;
  const line = STATUS_LINE.exec(text);
  if (!line) throw new MessageError("the response does not begin with a status line of HTTP/1.1");
  const status = Number(line[2]);
  const fields = scanner.scan(text, STATUS_LINE.lastIndex);
  const isEmpty = method === "HEAD" || status < 200 || status === 204 || status === 304;
  const framed = fields.isChunked ? "last chunk" : (fields.length ?? "end of connection");
  const bodyEnd = isEmpty ? 0 : framed;
  const isOpen = isKeepAlive(fields.connection, line[1] === "0");
  return { status, fields, bodyEnd, isKept: isOpen && bodyEnd !== "end of connection" };
}
