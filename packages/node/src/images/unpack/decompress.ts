/** Decompresses a layer. The format is detected from the first bytes, because media types are often wrong. */
import { pipeline, Readable, type Transform } from "node:stream";
import * as zlib from "node:zlib";
import { errorText } from "@sagong/base";
import { ImageError } from "../image-error.js";
import { zstdFrames } from "./zstd-frames.js";

const GZIP = [0x1f, 0x8b];
const ZSTD = [0x28, 0xb5, 0x2f, 0xfd];
const CHUNK_BYTES = 256 * 1024;

/** Available since Node 22.15, but missing in the types of the oldest supported Node. */
const { createZstdDecompress, zstdDecompressSync } = zlib as {
  readonly zstdDecompressSync?: (frame: Buffer) => Buffer;
  readonly createZstdDecompress?: (options: { readonly chunkSize: number }) => Transform;
};

export async function* decompress(
  packed: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const chunks = packed[Symbol.asyncIterator]();
  const first = await chunks.next();
  if (first.done === true) return;
  const whole = (async function* () {
    yield first.value;
    yield* { [Symbol.asyncIterator]: () => chunks };
  })();
  const startsWithBytes = (bytes: readonly number[]): boolean =>
    bytes.every((byte, at) => first.value[at] === byte);
  try {
    if (startsWithBytes(GZIP))
      yield* pipeThrough(whole, zlib.createGunzip({ chunkSize: CHUNK_BYTES }));
    else if (!startsWithBytes(ZSTD)) yield* whole;
    else yield* decompressZstd(whole);
  } catch (error) {
    // zlib's own errors mean that the data is invalid. Other errors come from the source or the
    // reader.
    if (!isFormatError(error)) throw error;
    throw new ImageError("damaged", `Cannot unpack the layer: ${errorText(error)}`);
  }
}

async function* pipeThrough(
  source: AsyncIterable<Uint8Array>,
  transform: Transform,
): AsyncGenerator<Uint8Array, void, undefined> {
  // A failure destroys `transform` with the same error, which its reader receives.
  pipeline(Readable.from(source, { objectMode: false }), transform, () => undefined);
  yield* transform as AsyncIterable<Uint8Array>;
}

async function* decompressZstd(
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  if (!createZstdDecompress || !zstdDecompressSync) return yield* decompressZstdInJs(source);
  for await (const frame of zstdFrames(source)) {
    // For a small frame, a stream would cost more than the decoding.
    if (Buffer.isBuffer(frame)) yield zstdDecompressSync(frame);
    else yield* pipeThrough(frame, createZstdDecompress({ chunkSize: CHUNK_BYTES }));
  }
}

/** Decompresses with `fzstd`, which returns its output through a callback for each piece of input. */
async function* decompressZstdInJs(
  source: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { Decompress } = await import("fzstd");
  const ready: Uint8Array[] = [];
  const decoder = new Decompress((piece) => ready.push(piece));
  for await (const chunk of source) {
    for (let at = 0; at < chunk.length; at += ZSTD_PIECE_BYTES) {
      decoder.push(chunk.subarray(at, at + ZSTD_PIECE_BYTES));
      yield* ready.splice(0);
    }
  }
  decoder.push(new Uint8Array(0), true);
  yield* ready;
}

/** Size of an input piece. Four bytes can expand to 128 KiB, so one piece gives at most 64 MiB. */
const ZSTD_PIECE_BYTES = 2048;

function isFormatError(error: unknown): boolean {
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  return typeof code === "number" || (typeof code === "string" && /^(?:Z_|ZSTD_)/.test(code));
}
