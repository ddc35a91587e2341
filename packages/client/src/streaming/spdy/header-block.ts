/**
 * Header blocks of SPDY/3. All names and values of one direction form a single zlib stream (SPDY
 * Protocol, draft 3.1, §2.6.10).
 *
 * Each block ends with a flush at a byte boundary. Thus it can be decompressed separately, with the
 * previous content of the stream as the dictionary. No zlib state is kept, and everything is
 * synchronous.
 */
import { constants, inflateRawSync } from "node:zlib";
import { errorText } from "@sagong/base";
import { HEADER_DICTIONARY } from "./header-dictionary.ts";
import { SpdyError } from "./spdy-error.ts";

export type Headers = ReadonlyMap<string, string>;

/** Maximum distance of a back reference (RFC 1951). */
const WINDOW_BYTES = 32 * 1024;
/** Maximum size of a block. Streams have only a few short headers. */
const BLOCK_BYTES_MAX = 64 * 1024;
/** Flag for a dictionary, whose checksum follows (RFC 1950 §2.2). */
const DICTIONARY_FLAG = 0x20;

export class HeaderReader {
  #window: Buffer = HEADER_DICTIONARY;
  #isBegun = false;

  /** Throws `SpdyError` if the block is invalid. The connection is unusable then. */
  read(block: Buffer): Headers {
    const bytes = this.#inflate(block);
    this.#window = Buffer.concat([this.#window, bytes]).subarray(-WINDOW_BYTES);
    return parse(bytes);
  }

  #inflate(block: Buffer): Buffer {
    let body = block;
    if (!this.#isBegun) {
      const hasDictionary = ((block[1] ?? 0) & DICTIONARY_FLAG) !== 0;
      if (!hasDictionary) this.#window = Buffer.alloc(0);
      body = block.subarray(hasDictionary ? 6 : 2);
      this.#isBegun = true;
    }
    try {
      return inflateRawSync(body, {
        ...(this.#window.length > 0 ? { dictionary: this.#window } : {}),
        finishFlush: constants.Z_SYNC_FLUSH,
        maxOutputLength: BLOCK_BYTES_MAX,
      });
    } catch (cause) {
      throw new SpdyError(`Cannot decompress SPDY headers: ${errorText(cause)}`, { cause });
    }
  }
}

/** Writes headers uncompressed, in zlib's stored format, because they are few and short. */
export class HeaderWriter {
  #isBegun = false;

  write(headers: Headers): Buffer {
    const parts = [uint32(headers.size)];
    for (const text of [...headers].flat()) {
      const bytes = Buffer.from(text, "latin1");
      parts.push(uint32(bytes.length), bytes);
    }
    const bytes = Buffer.concat(parts);
    if (bytes.length > 0xffff) {
      throw new RangeError(
        `Cannot send headers: they have ${bytes.length} bytes, expected 65,535 at most`,
      );
    }
    const start = this.#isBegun ? [] : [ZLIB_HEADER];
    this.#isBegun = true;
    return Buffer.concat([...start, storedHeader(bytes.length), bytes, storedHeader(0)]);
  }
}

/** Deflate with a window of 32 KiB and without a dictionary (RFC 1950 §2.2). */
const ZLIB_HEADER = Buffer.of(0x78, 0x01);

/**
 * Header of a stored block that is not the last one (RFC 1951 §3.2.4). An empty block makes the
 * reader output everything so far.
 */
function storedHeader(length: number): Buffer {
  const header = Buffer.alloc(5);
  header.writeUInt16LE(length, 1);
  header.writeUInt16LE(~length & 0xffff, 3);
  return header;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function parse(bytes: Buffer): Headers {
  const headers = new Map<string, string>();
  let at = 0;
  const take = (length: number): Buffer => {
    at += length;
    if (at > bytes.length) throw new SpdyError("Cannot read SPDY headers: the block is cut off");
    return bytes.subarray(at - length, at);
  };
  const next = (): string => take(take(4).readUInt32BE()).toString("latin1");
  for (let left = take(4).readUInt32BE(); left > 0; left--) {
    const name = next().toLowerCase();
    headers.set(name, next());
  }
  return headers;
}
