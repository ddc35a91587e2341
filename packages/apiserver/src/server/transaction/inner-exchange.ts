/**
 * Presents a request within a transaction in the form that handlers expect, and captures the
 * response as a value.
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
  const { isSecure, peer, peerIdentity, signal } = around;
  return {
    method,
    url: path,
    headers: {
      accept: "application/json",
      "content-type": contentType,
      "content-length": String(bytes.length),
      "user-agent": around.headers["user-agent"],
    },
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
  readonly #headers = new Map<string, readonly string[]>();
  readonly #parts: Uint8Array[] = [];

  /** The response body, which is JSON. */
  get value(): unknown {
    return readJson(Buffer.concat(this.#parts).toString("utf8"));
  }

  get byteLength(): number {
    return this.#parts.reduce((sum, part) => sum + part.length, 0);
  }

  setHeader(name: string, value: string | readonly string[]): void {
    this.#headers.set(name, typeof value === "string" ? [value] : value);
  }

  hasHeader(name: string): boolean {
    return this.#headers.has(name);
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
