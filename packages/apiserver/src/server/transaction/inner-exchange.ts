/**
 * Presents a request within a transaction or a worker in the form that handlers expect, and
 * captures the response as a value.
 */
import { readJson, writeJson } from "@sagong/api/codec";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";

export interface InnerRequest {
  readonly method: string;
  /** The path, including the query. */
  readonly path: string;
  readonly contentType?: string | undefined;
  readonly body?: unknown;
}

/** The inner request has the same sender as the transaction. */
export function innerRequest(
  { method, path, contentType = "application/json", body }: InnerRequest,
  around: HttpRequest,
): HttpRequest {
  const bytes = Buffer.from(body === undefined ? "" : writeJson(body));
  const headers = {
    accept: "application/json",
    "content-type": contentType,
    "content-length": String(bytes.length),
    "user-agent": around.headers["user-agent"],
  };
  return bufferedRequest({ method, url: path, headers }, bytes, around);
}

/** A request whose content is already in memory. */
export function bufferedRequest(
  { method, url, headers }: Pick<HttpRequest, "headers" | "method" | "url">,
  bytes: Uint8Array,
  {
    isSecure,
    peer,
    peerIdentity,
    signal,
  }: Pick<HttpRequest, "isSecure" | "peer" | "peerIdentity" | "signal">,
): HttpRequest {
  return {
    method,
    url,
    headers,
    fieldsOf: () => [],
    isSecure,
    peer,
    peerIdentity,
    signal,
    body: (async function* () {
      yield bytes;
    })(),
  };
}

/** Collects the whole response in memory. */
export class InnerResponse implements HttpResponse {
  statusCode = 200;
  headersSent = false;
  writableEnded = false;
  readonly writableNeedDrain: boolean = false;
  readonly headers: Map<string, readonly string[]> = new Map();
  readonly #parts: Uint8Array[] = [];

  /** The response body, which is JSON. */
  get value(): unknown {
    return readJson(this.bytes.toString("utf8"));
  }

  get bytes(): Buffer {
    return Buffer.concat(this.#parts);
  }

  get byteLength(): number {
    return this.#parts.reduce((sum, part) => sum + part.length, 0);
  }

  setHeader(name: string, value: string | readonly string[]): void {
    this.headers.set(name, typeof value === "string" ? [value] : value);
  }

  hasHeader(name: string): boolean {
    return this.headers.has(name);
  }

  flushHeaders(): void {
    this.headersSent = true;
  }

  write(part: Uint8Array): boolean {
    this.headersSent = true;
    this.#parts.push(part);
    return true;
  }

  drained(): Promise<void> {
    return Promise.resolve();
  }

  end(part?: Uint8Array): void {
    if (part) this.write(part);
    this.headersSent = true;
    this.writableEnded = true;
  }

  destroy(): void {
    this.writableEnded = true;
  }
}
