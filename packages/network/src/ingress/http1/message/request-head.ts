/** Strict parser for the head of an HTTP/1.1 request (RFC 9112). */
import type { FieldScanner, ScannedFields } from "./field-lines.ts";
import { MessageError } from "./message-error.ts";

export interface Http1RequestHead {
  readonly method: string;
  /** Path with query, or an absolute URL. */
  readonly target: string;
  readonly isHttp10: boolean;
  readonly fields: ScannedFields;
  /** All header lines, including those that are not forwarded. */
  readonly allLines: string;
  /** Whether the client wants to send another request on the connection. */
  readonly isKept: boolean;
}

const REQUEST_LINE = /([\w!#$%&'*+.^`|~-]{1,32}) ([\x21-\x7e]+) HTTP\/1\.([01])\r\n/y;
const KEEP_ALIVE = /(?:^|,)[\t ]*keep-alive[\t ]*(?:,|$)/;
/** A blank also ends the word, because llhttp closes the connection after "close x". */
const CLOSE = /(?:^|[\t ,])close(?:[\t ,]|$)/;

/** Parses a head. `text` contains all its lines without the final empty one. */
export function parseRequestHead(text: string, scanner: FieldScanner): Http1RequestHead {
  // Servers ignore an empty line before a request (RFC 9112 §2.2).
  REQUEST_LINE.lastIndex = text.startsWith("\r\n") ? 2 : 0;
  const line = REQUEST_LINE.exec(text);
  if (!line) throw new MessageError("the request does not begin with a request line of HTTP/1.1");
  const from = REQUEST_LINE.lastIndex;
  const [, method = "", target = "", minor] = line;
  const fields = scanner.scan(text, from);
  const isHttp10 = minor === "0";
  // An older server in front of this one might ignore the encoding (RFC 9112 §6.1).
  if (isHttp10 && fields.isChunked)
    throw new MessageError("a request of HTTP/1.0 has a transfer encoding");
  const isKept = isKeepAlive(fields.connection, isHttp10);
  return { method, target, isHttp10, fields, allLines: text.slice(from), isKept };
}

/** Whether a connection stays open after a message (RFC 9112 §9.3). */
export function isKeepAlive(connection: string, isHttp10: boolean): boolean {
  if (connection === "") return !isHttp10;
  if (connection === "keep-alive") return true; // The most common value.
  return isHttp10 ? KEEP_ALIVE.test(connection) : !CLOSE.test(connection);
}
