/** Sends a response and its warnings. The body is sent in parts, and compressed if it is large. */
import { pipeline, Readable } from "node:stream";
import { createGzip } from "node:zlib";
import { runWithPauses, type Steps } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { encodeUtf8 } from "@sagong/base";
import { encodeHeaderValue } from "@sagong/client/rest";
import type { HttpRequest, HttpResponse } from "@sagong/rpc";
import { ResponseSizeBudget, responseTooLargeError } from "../limits/answer-budget.ts";
import { TURN } from "./media/media.ts";

export interface ResponseBody {
  readonly code: number;
  /** Each part is created on demand, so that the whole response is never in memory. */
  readonly parts: Iterable<Uint8Array>;
  readonly request: HttpRequest;
}

/** Smaller responses are sent uncompressed in one write. */
const STREAM_FROM_BYTES = 128 * 1024;
/** Size of one write of a larger response. */
const CHUNK_BYTES = 64 * 1024;

/**
 * Sends a body. Large bodies are compressed if the client accepts gzip, and are sent as fast as the
 * client reads them, while other requests continue. Does nothing if a response was already sent:
 * the request may time out before its handler ends.
 */
export async function sendBodyParts(
  response: HttpResponse,
  { code, parts, request }: ResponseBody,
): Promise<void> {
  if (response.headersSent) return;
  const source = parts[Symbol.iterator]();
  const steps = readChunk(source, STREAM_FROM_BYTES);
  let step = steps.next();
  for (; !step.done; step = steps.next()) {
    // The first turn can come right after the current callback, before any connection is read.
    await yieldToEventLoop().then(yieldToEventLoop);
    if (response.headersSent) return;
  }
  const first = step.value;
  response.statusCode = code;
  if (!response.hasHeader("content-type")) response.setHeader("content-type", "application/json");
  if (first.length <= STREAM_FROM_BYTES) {
    response.setHeader("content-length", String(first.length));
    response.end(first);
    return;
  }
  const chunks = chunksOf(first, source);
  if (!/\bgzip\b/.test(request.headers["accept-encoding"] ?? ""))
    return streamChunks(response, chunks);
  response.setHeader("content-encoding", "gzip");
  response.setHeader("vary", "Accept-Encoding");
  await streamChunks(response, gzipChunks(chunks));
}

/**
 * Like `sendBodyParts()`, but for a response that was built completely in memory. Rejects with
 * `ApiError` RequestEntityTooLarge if the response is too large.
 */
export async function sendText(
  response: HttpResponse,
  { body, ...rest }: Omit<ResponseBody, "parts"> & { readonly body: string | Uint8Array },
): Promise<void> {
  const bytes = typeof body === "string" ? encodeUtf8(body) : body;
  if (!new ResponseSizeBudget().take(bytes.length))
    throw responseTooLargeError("expected a smaller ?limit=");
  await sendBodyParts(response, { ...rest, parts: [bytes] });
}

/** Yields the parts of a JSON object: first the fields of `head`, then a list of encoded items. */
export function* jsonListParts(
  head: object,
  name: string,
  items: Iterable<Uint8Array>,
): Generator<Uint8Array> {
  yield encodeUtf8(writeJson({ ...head, [name]: [] }).slice(0, -"]}".length));
  let isFirst = true;
  for (const item of items) {
    if (!isFirst) yield encodeUtf8(",");
    isFirst = false;
    yield item;
  }
  yield encodeUtf8("]}");
}

async function streamChunks(
  response: HttpResponse,
  chunks: AsyncIterable<Uint8Array>,
): Promise<void> {
  for await (const chunk of chunks) {
    if (response.writableEnded) return;
    if (response.write(chunk)) await yieldToEventLoop();
    else await response.drained();
  }
  response.end();
}

/** Compresses the chunks. zlib runs in its own threads, and new chunks are only created when it can accept them. */
async function* gzipChunks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const zip = createGzip({ level: 1, chunkSize: CHUNK_BYTES });
  // `pipeline` forwards errors between the two streams, so the reader gets every error.
  const source = Readable.from(chunks, { objectMode: true, highWaterMark: 1 });
  pipeline(source, zip, () => {});
  for await (const part of zip) yield part as Buffer; // A stream without an encoding returns Buffers.
}

async function* chunksOf(
  first: Uint8Array,
  source: Iterator<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  yield first;
  for (;;) {
    const chunk = await runWithPauses(readChunk(source, CHUNK_BYTES), yieldToEventLoop);
    if (chunk.length === 0) return;
    yield chunk;
  }
}

/** Takes parts until their size exceeds `bytes` or the source ends. Each `TURN` ends a step. */
function* readChunk(source: Iterator<Uint8Array>, bytes: number): Steps<Uint8Array> {
  const parts: Uint8Array[] = [];
  let length = 0;
  while (length <= bytes) {
    const { done, value } = source.next();
    if (done) break;
    if (value === TURN) yield;
    else parts.push(value);
    length += value.length;
  }
  const [only] = parts;
  return parts.length === 1 && only ? only : Buffer.concat(parts, length);
}

/** Lets other requests run. */
function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

/**
 * Limits of the apiserver library. If all warnings together exceed the first limit, each is
 * shortened to the second.
 */
const MAX_WARNINGS_CHARACTERS = 4_096;
const MAX_WARNING_CHARACTERS = 256;

/** Adds one header `Warning: 299 - "…"` per text. Like in kube-apiserver, texts that do not fit are omitted. */
export function sendWarnings(response: HttpResponse, texts: readonly string[]): void {
  if (texts.length === 0 || response.headersSent) return;
  const total = texts.reduce((sum, text) => sum + text.length, 0);
  const values: string[] = [];
  let characters = 0;
  for (const text of texts) {
    const short = total > MAX_WARNINGS_CHARACTERS ? text.slice(0, MAX_WARNING_CHARACTERS) : text;
    characters += short.length;
    if (characters > MAX_WARNINGS_CHARACTERS) break;
    values.push(encodeHeaderValue(`299 - ${JSON.stringify(short)}`));
  }
  response.setHeader("warning", values);
}
