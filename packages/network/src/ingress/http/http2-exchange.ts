/** Requests of clients over HTTP/2, through node:http2. */
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import type { Duplex, Readable } from "node:stream";
import { REQUEST_ROLES } from "../http1/message/field-roles.ts";
import type { Entry, HeaderChange } from "../routes/route.ts";
import type { ResponseMessage } from "./endpoint-response.ts";
import type { Exchange } from "./exchange.ts";
import { applyHeaderChange } from "./forwarded-headers.ts";
import { headersOf, scanHeaders } from "./http2-headers.ts";

const NO_TRAILERS = (): string => "";

export class Http2Exchange implements Exchange {
  onEnd: ((isWhole: boolean) => void) | undefined;
  responseHeaders: HeaderChange | undefined;
  readonly entry: Entry;
  readonly peer: string;
  readonly method: string;
  readonly target: string;
  readonly authority: string | undefined;
  readonly lines: string;
  readonly length: number | undefined;
  readonly body: Readable | undefined;
  readonly trailers: () => string = NO_TRAILERS;
  readonly upgrade: undefined;
  readonly #stream: ServerHttp2Stream;
  readonly #headers: IncomingHttpHeaders;

  /** Throws `MessageError` if the headers are invalid. */
  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders) {
    this.#stream = stream;
    this.#headers = headers;
    const { lines, length, host } = scanHeaders(headers, REQUEST_ROLES);
    this.entry = stream.session?.encrypted ? "https" : "http";
    this.peer = stream.session?.socket.remoteAddress?.replace(/^::ffff:/, "") ?? "";
    this.method = String(headers[":method"] ?? "GET");
    this.target = String(headers[":path"] ?? "/");
    const authority = headers[":authority"];
    this.authority = typeof authority === "string" ? authority : host;
    this.lines = lines;
    this.length = length;
    this.body = stream.endAfterHeaders ? undefined : stream;
    stream.once("close", () => this.onEnd?.(stream.writableFinished));
  }

  header(name: string): string | undefined {
    const value = this.#headers[name];
    return Array.isArray(value) ? value.join(", ") : value;
  }

  respond({ status, lines, length, body, trailers }: ResponseMessage): void {
    const stream = this.#stream;
    if (stream.destroyed) return;
    if (stream.headersSent) return this.#abort();
    const isWhole = Buffer.isBuffer(body);
    const headers = {
      ":status": status,
      ...headersOf(applyHeaderChange(lines, this.responseHeaders)),
      ...(length === undefined ? {} : { "content-length": length }),
    };
    stream.respond(headers, { waitForTrailers: !isWhole, endStream: isWhole && body.length === 0 });
    if (isWhole) {
      if (!stream.writableEnded) stream.end(body);
      return;
    }
    if (stream.writableEnded) return void body.resume(); // The response has no body.
    stream.once("wantTrailers", () => stream.sendTrailers(headersOf(trailers())));
    body.on("error", () => this.#abort());
    body.once("close", () => {
      if (!body.readableEnded) this.#abort();
    });
    body.pipe(stream);
  }

  takeConnection(): Duplex {
    throw new TypeError("Cannot take the connection of an HTTP/2 request: it has other streams");
  }

  /** Aborts the response, so that the client does not mistake it for a complete response. */
  #abort(): void {
    this.#stream.close(constants.NGHTTP2_INTERNAL_ERROR);
  }
}
