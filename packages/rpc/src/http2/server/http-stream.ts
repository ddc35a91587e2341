/**
 * A plain HTTP request and its response on an HTTP/2 stream. If the handler does not read the body,
 * the stream's window stays closed. If the client does not read the response, the response waits in
 * the connection's queue and the handler sees backpressure.
 */
import type { PeerIdentity } from "../../handler.ts";
import type { PeerCertificateInfo } from "../../listener/peer-identity.ts";
import type { HeaderOptions, HttpRequest, HttpResponse } from "../../http/http-exchange.ts";
import { httpDate } from "../../http/http-date.ts";
import type { RpcError } from "../../status.ts";
import { BodyParts } from "./body-parts.ts";
import { validateTrailerField } from "../connection/message-fields.ts";
import { ErrorCode } from "../frames/error-code.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { StreamHost, StreamHandler } from "./stream-user.ts";

/** Shared by all requests: a stack trace per request would cost more than its headers. */
const REQUEST_IS_OVER = new Error("the request is over");
/**
 * Headers whose values often repeat. For example, all responses within one second have the same
 * date. These headers are added to the peer's table, like the headers that a handler marks as
 * repeated.
 */
const REPEATED: ReadonlySet<string> = new Set(["cache-control", "content-type", "vary"]);
/**
 * The last field seen for each of these header names. A repeated value needs no second validation.
 */
const newest = new Map<string, HeaderField>();

export class HttpStream implements StreamHandler, HttpRequest, HttpResponse {
  readonly method: string;
  readonly url: string;
  readonly isSecure: boolean;
  readonly headers: Readonly<Record<string, string | undefined>>;
  statusCode = 200;
  readonly #host: StreamHost;
  readonly #streamId: number;
  readonly #fields: readonly HeaderField[];
  readonly #responseHeaders = new Map<string, HeaderField | readonly HeaderField[]>();
  #abortController: AbortController | undefined;
  readonly #unread = new BodyParts();
  #hasRequestEnded = false;
  #readable: (() => void) | undefined;
  #drained: (() => void) | undefined;
  #headersSent = false;
  #isBehind = false;
  #hasEnded = false;

  constructor(
    host: StreamHost,
    { streamId, fields }: { readonly streamId: number; readonly fields: readonly HeaderField[] },
  ) {
    this.#host = host;
    this.#streamId = streamId;
    this.#fields = fields;
    const { pseudo, headers } = collectFields(fields);
    this.method = pseudo[":method"] ?? "";
    this.url = pseudo[":path"] ?? "";
    this.isSecure = pseudo[":scheme"] === "https";
    this.headers = headers;
  }

  fieldsOf(name: string): readonly string[] {
    return this.#fields.flatMap((field) => (field.name === name ? [field.value] : []));
  }

  get peer(): string {
    return this.#host.peer;
  }

  get peerIdentity(): PeerIdentity | undefined {
    return this.#host.peerIdentity;
  }

  get shownCertificate(): PeerCertificateInfo | undefined {
    return this.#host.shownCertificate;
  }

  get body(): AsyncIterable<Uint8Array> {
    return this.#readBody();
  }

  get signal(): AbortSignal {
    this.#abortController ??= new AbortController();
    if (this.#hasEnded && !this.#abortController.signal.aborted)
      this.#abortController.abort(REQUEST_IS_OVER);
    return this.#abortController.signal;
  }

  get headersSent(): boolean {
    return this.#headersSent;
  }

  get writableEnded(): boolean {
    return this.#hasEnded;
  }

  get writableNeedDrain(): boolean {
    return this.#isBehind && !this.#hasEnded;
  }

  onData(bytes: Uint8Array): void {
    this.#unread.push(bytes);
    this.#readable?.();
  }

  end(part?: Uint8Array): void {
    if (this.#hasEnded) return;
    const { connection } = this.#host;
    const isEmpty = part === undefined || part.length === 0 || !this.#mayHaveContent;
    if (!this.#headersSent) {
      this.#sendHeaders({ endStream: isEmpty });
      if (isEmpty) return this.#finish();
    }
    if (isEmpty) connection.end(this.#streamId);
    else connection.sendAndEnd(this.#streamId, part);
    this.#finish();
  }

  onEnd(): void {
    this.#hasRequestEnded = true;
    this.#readable?.();
  }

  onWritable(): void {
    this.#isBehind = false;
    this.#drained?.();
  }

  /** Does nothing: the handler knows which of its requests never end by themselves. */
  onShutdown(): void {}

  onCancel(_error: RpcError): void {
    if (!this.#hasEnded) this.#finish();
  }

  setHeader(name: string, value: string | readonly string[], options?: HeaderOptions): void {
    const isRepeated = options?.isRepeated ?? REPEATED.has(name);
    const fields =
      typeof value === "string"
        ? validatedField(name, value, isRepeated)
        : value.map((one) => validatedField(name, one, isRepeated));
    this.#responseHeaders.set(name, fields);
  }

  hasHeader(name: string): boolean {
    return this.#responseHeaders.has(name);
  }

  flushHeaders(): void {
    if (!this.#headersSent && !this.#hasEnded) this.#sendHeaders({ endStream: false });
  }

  write(part: Uint8Array): boolean {
    if (this.#hasEnded) return true;
    this.flushHeaders();
    if (!this.#mayHaveContent) return true;
    this.#isBehind = !this.#host.connection.send(this.#streamId, part);
    this.#host.wake();
    return !this.#isBehind;
  }

  drained(): Promise<void> {
    if (!this.writableNeedDrain) return Promise.resolve();
    return new Promise((resolve) => {
      this.#drained = resolve;
    });
  }

  destroy(): void {
    if (this.#hasEnded) return;
    this.#host.connection.reset(this.#streamId, ErrorCode.internalError);
    this.#finish();
  }

  /** Whether the response may have content (RFC 9110 §6.4.1). */
  get #mayHaveContent(): boolean {
    return this.method !== "HEAD" && this.statusCode !== 204 && this.statusCode !== 304;
  }

  #sendHeaders({ endStream }: { readonly endStream: boolean }): void {
    this.#headersSent = true;
    const fields = [indexedField(":status", String(this.statusCode))];
    for (const own of this.#responseHeaders.values()) {
      if ("name" in own) fields.push(own);
      else fields.push(...own);
    }
    if (!this.#responseHeaders.has("date"))
      fields.push(indexedField("date", httpDate(this.#host.clock.wallMs())));
    this.#host.connection.sendResponseHead(this.#streamId, fields, { endStream });
    this.#host.wake();
  }

  #finish(): void {
    this.#hasEnded = true;
    this.#unread.clear();
    this.#host.ended(this.#streamId);
    this.#host.wake();
    this.#abortController?.abort(REQUEST_IS_OVER);
    this.#readable?.();
    this.#drained?.();
  }

  async *#readBody(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const part = this.#unread.shift();
      if (part !== undefined) {
        this.#host.connection.consume(this.#streamId, part.length);
        this.#host.wake();
        yield part;
      } else if (this.#hasRequestEnded) {
        return;
      } else if (this.#hasEnded) {
        throw new Error("the connection was closed");
      } else {
        await new Promise<void>((resolve) => {
          this.#readable = resolve;
        });
      }
    }
  }
}

function indexedField(name: string, value: string): HeaderField {
  return { name, value, indexing: "incremental" };
}

/** Throws `TypeError` if HTTP does not allow the field. */
function validatedField(name: string, value: string, isRepeated: boolean): HeaderField {
  const known = isRepeated ? newest.get(name) : undefined;
  if (known?.value === value) return known;
  const field = isRepeated ? indexedField(name, value) : { name, value };
  const fault = validateTrailerField(field);
  if (fault !== undefined) throw new TypeError(`Cannot set the header "${name}": ${fault}`);
  if (isRepeated) newest.set(name, field);
  return field;
}

function collectFields(fields: readonly HeaderField[]): {
  readonly pseudo: Readonly<Record<string, string>>;
  readonly headers: Readonly<Record<string, string>>;
} {
  const pseudo: Record<string, string> = {};
  // No prototype, because the names come from the client.
  const headers = Object.create(null) as Record<string, string>; // Contains only strings.
  for (const { name, value } of fields) {
    if (name.startsWith(":")) {
      pseudo[name] = value;
      continue;
    }
    const before = headers[name];
    // Repeated cookies are joined with "; " (RFC 9113 §8.2.3), and other fields with ", " (RFC 9110
    // §5.3).
    const separator = name === "cookie" ? "; " : ", ";
    headers[name] = before === undefined ? value : `${before}${separator}${value}`;
  }
  if (pseudo[":authority"] !== undefined) headers["host"] ??= pseudo[":authority"];
  return { pseudo, headers };
}
