/**
 * Header fields as text: one line `name: value` with its line end for each field, as they are on
 * the connection. A proxy forwards nearly all of them unchanged, so it keeps the lines and copies
 * them as one piece.
 *
 * FL1 Lines that have passed `scanFields` are valid: no control characters, no folded lines, and no
 *     whitespace before a colon (RFC 9112 §5). Nothing in them can start another field or message.
 */
import type { FieldRole, FieldRoles } from "./field-roles.ts";
import { MessageError } from "./message-error.ts";

/** Values of the fields that a proxy must understand, and the lines that it can forward. */
export interface ScannedFields {
  readonly lines: string;
  /** Value of `Content-Length`. */
  readonly length: number | undefined;
  readonly isChunked: boolean;
  /** All values of `Connection`, in lower case. */
  readonly connection: string;
  readonly host: string | undefined;
  readonly upgrade: string | undefined;
  readonly expect: string | undefined;
  readonly hasDate: boolean;
}

type MutableScannedFields = { -readonly [K in keyof ScannedFields]: ScannedFields[K] };

const NAME = 1;
const VALUE = 2;
/** Whether a character can be part of a name or a value. */
const CHARACTERS = Uint8Array.from({ length: 256 }, (_, code) => {
  const isName = /[\w!#$%&'*+.^`|~-]/.test(String.fromCharCode(code));
  const isValue = code === 9 || (code >= 32 && code !== 127);
  return (isName ? NAME : 0) | (isValue ? VALUE : 0);
});
const COLON = 58;
const CR = 13;
const LF = 10;
/**
 * An idle connection caches header lines only if the head is at most this long. V8 keeps the whole
 * head in memory as long as the lines exist.
 */
const KEPT_BYTES = 2 * 1024;
const LENGTH = /^\d{1,15}$/;
/** Options of `Connection` that are not field names. */
const OPTIONS = new Set(["", "close", "keep-alive", "te", "upgrade"]);

/**
 * Scans the header fields of a connection's messages. Most messages repeat the previous message's
 * fields, and repeated fields are not scanned again.
 */
export class FieldScanner {
  readonly #roles: FieldRoles;
  #lines = "";
  #fields: ScannedFields | undefined;

  constructor(roles: FieldRoles) {
    this.#roles = roles;
  }

  /** Like `scanFields`, but reuses the previous result if the fields are the same. */
  scan(text: string, from: number): ScannedFields {
    const lines = text.slice(from);
    if (this.#fields && lines === this.#lines) return this.#fields;
    const fields = scanFields(text, from, this.#roles);
    if (text.length <= KEPT_BYTES) {
      this.#fields = fields;
      this.#lines = lines;
    }
    return fields;
  }
}

/**
 * Reads the lines from `from` to the end of `text`. Throws `MessageError` if one is invalid, or if
 * the fields contradict each other about the end of the message.
 */
export function scanFields(text: string, from: number, roles: FieldRoles): ScannedFields {
  const found: MutableScannedFields = {
    lines: "",
    length: undefined,
    isChunked: false,
    connection: "",
    host: undefined,
    upgrade: undefined,
    expect: undefined,
    hasDate: false,
  };
  let kept = from;
  for (let at = from; at < text.length;) {
    const colon = skipCharacters(text, at, NAME);
    if (colon === at || text.charCodeAt(colon) !== COLON)
      throw new MessageError("a header field has an invalid name, or no colon after it");
    const end = skipCharacters(text, colon + 1, VALUE);
    if (text.charCodeAt(end) !== CR || text.charCodeAt(end + 1) !== LF)
      throw new MessageError("a header field has a control character in its value");
    const role = roles.at(text, at, colon);
    if (role === "date") {
      found.hasDate = true;
    } else if (role !== undefined) {
      if (role !== "dropped") recordField(found, role, sliceTrimmed(text, colon + 1, end));
      found.lines += text.slice(kept, at);
      kept = end + 2;
    }
    at = end + 2;
  }
  found.lines += text.slice(kept);
  if (found.isChunked && found.length !== undefined)
    throw new MessageError("the message has both a length and a transfer encoding");
  if (found.connection !== "") found.lines = withoutHopByHopFields(found.lines, found.connection);
  return found;
}

function skipCharacters(text: string, from: number, kind: number): number {
  let at = from;
  while (((CHARACTERS[text.charCodeAt(at)] ?? 0) & kind) !== 0) at++;
  return at;
}

/** The value without the spaces and tabs around it. `trim` would also remove other characters. */
function sliceTrimmed(text: string, from: number, to: number): string {
  let [start, end] = [from, to];
  while (start < end && isBlank(text.charCodeAt(start))) start++;
  while (end > start && isBlank(text.charCodeAt(end - 1))) end--;
  return text.slice(start, end);
}

function isBlank(code: number): boolean {
  return code === 32 || code === 9;
}

function recordField(
  found: MutableScannedFields,
  role: Exclude<FieldRole, "date" | "dropped">,
  value: string,
): void {
  switch (role) {
    case "connection":
      found.connection += found.connection === "" ? value.toLowerCase() : `,${value.toLowerCase()}`;
      return;
    case "content-length":
      if (found.length !== undefined || !LENGTH.test(value))
        throw new MessageError("the message has an invalid length, or several");
      found.length = Number(value);
      return;
    case "transfer-encoding":
      if (found.isChunked) throw new MessageError("the message has several transfer encodings");
      // Any encoding other than chunked would be lost when the message is forwarded.
      if (value.toLowerCase() !== "chunked")
        throw new MessageError("the only supported transfer encoding is chunked", 501);
      found.isChunked = true;
      return;
    case "host":
      if (found.host !== undefined) throw new MessageError("expected exactly one Host header");
      found.host = value;
      return;
    case "upgrade":
      found.upgrade = found.upgrade === undefined ? value : `${found.upgrade}, ${value}`;
      return;
    case "expect":
      found.expect = value;
  }
}

/** Removes the fields that a `Connection` header lists, since they are for one connection only. */
function withoutHopByHopFields(lines: string, connection: string): string {
  if (connection === "keep-alive") return lines; // The most common value.
  const names = connection.split(",").map((name) => name.trim());
  const own = new Set(names.filter((name) => !OPTIONS.has(name)));
  return own.size === 0 ? lines : withoutFields(lines, own);
}

/** Removes fields. `names` are in lower case. */
export function withoutFields(lines: string, names: ReadonlySet<string>): string {
  let kept = "";
  for (let at = 0; at < lines.length;) {
    const next = lines.indexOf("\r\n", at) + 2;
    const name = lines.slice(at, lines.indexOf(":", at)).toLowerCase();
    if (!names.has(name)) kept += lines.slice(at, next);
    at = next;
  }
  return kept;
}

/** Names and values of valid lines, in their order. */
export function* fieldsIn(lines: string): Generator<readonly [name: string, value: string]> {
  for (let at = 0; at < lines.length;) {
    const colon = lines.indexOf(":", at);
    const end = lines.indexOf("\r\n", colon);
    yield [lines.slice(at, colon), sliceTrimmed(lines, colon + 1, end)];
    at = end + 2;
  }
}
