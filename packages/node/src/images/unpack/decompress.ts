/** Decompresses a layer. The format is detected from the first bytes, because media types are often wrong. */
import { pipeline, Readable, type Transform } from "node:stream";
import * as zlib from "node:zlib";
import { errorText } from "@sagong/base";
import { ImageError } from "../image-error.ts";

const GZIP = [0x1f, 0x8b];
const ZSTD = [0x28, 0xb5, 0x2f, 0xfd];
const CHUNK_BYTES = 256 * 1024;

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
    else yield* pipeThrough(whole, zlib.createZstdDecompress({ chunkSize: CHUNK_BYTES }));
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

function isFormatError(error: unknown): boolean {
  const code = error instanceof Error && "code" in error ? error.code : undefined;
  return typeof code === "string" && /^(?:Z_|ZSTD_)/.test(code);
}
