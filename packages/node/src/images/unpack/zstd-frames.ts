/**
 * Splits a zstd stream into its frames (RFC 8878, 3.1). A `zstd:chunked` layer has frames for each
 * file, and Node 24.16's decoder stops after the first one, without an error.
 */
import { ImageError } from "../image-error.ts";
import { ByteSource } from "../tar/byte-source.ts";

/** A frame of one block is a buffer, and expands to at most 128 KiB. */
export type ZstdFrame = AsyncIterable<Uint8Array> | Buffer;

const MAGIC = 0xfd2fb528;
/** The lowest four bits can have any value. */
const SKIPPABLE_MAGIC = 0x184d2a50;
const RLE_BLOCK = 1;

/** Leaves out skippable frames. The caller must read each frame to its end. */
export async function* zstdFrames(
  packed: AsyncIterable<Uint8Array>,
): AsyncGenerator<ZstdFrame, void, undefined> {
  const source = new ByteSource(packed);
  try {
    for (let start; (start = Buffer.from(await source.read(4))).length > 0;) {
      const magic = start.length === 4 ? start.readUInt32LE() : 0;
      if (magic === MAGIC) yield await readFrame(source, start);
      else if ((magic & ~0xf) === SKIPPABLE_MAGIC) await skipFrame(source);
      else throw damaged(`found the bytes ${start.toString("hex")}, expected a zstd frame`);
    }
  } finally {
    await source.close();
  }
}

async function readFrame(source: ByteSource, magic: Buffer): Promise<ZstdFrame> {
  const flags = (await readExactly(source, 1)).readUInt8();
  const isSingleSegment = (flags & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = (1 << (flags & 3)) >> 1;
  const sizeBytes = flags >> 6 > 0 || isSingleSegment ? 1 << (flags >> 6) : 0;
  const checksumBytes = flags & 4;
  const fields = await readExactly(source, windowBytes + dictionaryBytes + sizeBytes);
  let block = await readBlock(source, checksumBytes);
  const start = Buffer.concat([magic, Buffer.of(flags), fields, block.bytes]);
  if (block.isLast) return start;
  return (async function* () {
    yield start;
    while (!block.isLast) {
      block = await readBlock(source, checksumBytes);
      yield block.bytes;
    }
  })();
}

/** The last block includes the frame's checksum. */
async function readBlock(
  source: ByteSource,
  checksumBytes: number,
): Promise<{ readonly bytes: Buffer; readonly isLast: boolean }> {
  const header = await readExactly(source, 3);
  const bits = header.readUIntLE(0, 3);
  const isLast = (bits & 1) === 1;
  const contentBytes = ((bits >> 1) & 3) === RLE_BLOCK ? 1 : bits >> 3;
  const content = await readExactly(source, contentBytes + (isLast ? checksumBytes : 0));
  return { bytes: Buffer.concat([header, content]), isLast };
}

async function skipFrame(source: ByteSource): Promise<void> {
  let left = (await readExactly(source, 4)).readUInt32LE();
  for await (const chunk of source.readChunks(left)) left -= chunk.length;
  if (left > 0) throw damaged("it ends inside a zstd frame");
}

async function readExactly(source: ByteSource, count: number): Promise<Buffer> {
  const { buffer, byteOffset, length } = await source.read(count);
  if (length < count) throw damaged("it ends inside a zstd frame");
  return Buffer.from(buffer, byteOffset, length);
}

function damaged(why: string): ImageError {
  return new ImageError("damaged", `Cannot unpack the layer: ${why}`);
}
