/** A request of a client over HTTP/1.1, and the framing of its response. */
import { STATUS_CODES } from "node:http";
import type { Duplex, Readable } from "node:stream";
import type { Entry, HeaderChange } from "../routes/route.ts";
import type { StartedBody } from "../http1/incoming-body.ts";
import { fieldsIn } from "../http1/message/field-lines.ts";
import type { Http1RequestHead } from "../http1/message/request-head.ts";
import { chooseUpgrade } from "../http1/message/upgrade-protocol.ts";
import type { BodyFraming } from "../http1/outgoing-body.ts";
import type { ResponseMessage } from "./endpoint-response.ts";
import type { Exchange } from "./exchange.ts";
import { applyHeaderChange } from "./forwarded-headers.ts";

/** The connection of an exchange. */
export interface ExchangeConnection {
  readonly entry: Entry;
  readonly peer: string;
  respond(exchange: Http1Exchange, response: ResponseMessage): void;
  detach(): Duplex;
}

const NO_TRAILERS = (): string => "";

export class Http1Exchange implements Exchange {
  onEnd: ((isWhole: boolean) => void) | undefined;
  responseHeaders: HeaderChange | undefined;
  readonly head: Http1RequestHead;
  readonly entry: Entry;
  readonly peer: string;
  readonly method: string;
  readonly target: string;
  readonly authority: string | undefined;
  readonly lines: string;
  readonly length: number | undefined;
  readonly body: Buffer | Readable | undefined;
  readonly trailers: () => string;
  readonly upgrade: string | undefined;
  readonly #connection: ExchangeConnection;
  #headers: Map<string, string> | undefined;

  constructor(
    connection: ExchangeConnection,
    head: Http1RequestHead,
    begun: StartedBody | undefined,
  ) {
    const { fields } = head;
    this.#connection = connection;
    this.head = head;
    this.method = head.method;
    this.target = head.target;
    this.authority = fields.host;
    this.lines = fields.lines;
    this.body = begun?.body;
    this.length = Buffer.isBuffer(this.body) ? this.body.length : fields.length;
    this.trailers = begun?.trailers ?? NO_TRAILERS;
    this.upgrade = begun ? undefined : upgradeOf(head);
    this.entry = connection.entry;
    this.peer = connection.peer;
  }

  header(name: string): string | undefined {
    if (!this.#headers) {
      this.#headers = new Map();
      for (const [given, value] of fieldsIn(this.head.allLines)) {
        const key = given.toLowerCase();
        const there = this.#headers.get(key);
        this.#headers.set(key, there === undefined ? value : `${there}, ${value}`);
      }
    }
    return this.#headers.get(name);
  }

  respond(response: ResponseMessage): void {
    const lines = applyHeaderChange(response.lines, this.responseHeaders);
    this.#connection.respond(this, lines === response.lines ? response : { ...response, lines });
  }

  takeConnection(): Duplex {
    return this.#connection.detach();
  }
}

/** The upgrade to forward. Without one the request is an ordinary one, as RFC 9110 allows. */
function upgradeOf({ fields, isHttp10 }: Http1RequestHead): string | undefined {
  if (fields.upgrade === undefined || isHttp10) return undefined;
  const isWanted = /\bupgrade\b/.test(fields.connection);
  return isWanted ? chooseUpgrade(fields.upgrade) : undefined;
}

/** Framing of a response to a client over HTTP/1.1. */
export interface ResponseFraming {
  /** Header line for the framing. */
  readonly line: string;
  readonly hasBody: boolean;
  readonly body: BodyFraming;
}

export function framingOf(
  { status, length, body }: ResponseMessage,
  { method, isHttp10 }: Http1RequestHead,
): ResponseFraming {
  if (status === 204) return { line: "", hasBody: false, body: 0 };
  const hasBody = method !== "HEAD" && status !== 304;
  const known = length ?? (hasBody && Buffer.isBuffer(body) ? body.length : undefined);
  if (known !== undefined) return { line: `content-length: ${known}\r\n`, hasBody, body: known };
  if (!hasBody || isHttp10) return { line: "", hasBody, body: "close" };
  return { line: "transfer-encoding: chunked\r\n", hasBody, body: "chunked" };
}

const statusLines: string[] = [];

export function statusLine(status: number): string {
  return (statusLines[status] ??= `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? "Unknown"}\r\n`);
}
