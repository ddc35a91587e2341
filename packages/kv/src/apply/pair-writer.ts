/**
 * Collects the pairs of an answer in their wire form. Small pairs are copied into chunks. A large
 * pair becomes a part of its own, without a copy.
 */
import { EncodedMessage } from "@sagong/rpc/message";
import { type Version, versionBytesMax, writeVarint, writeVersion } from "../mvcc/version-bytes.ts";
import { CHUNK_BYTES, type ChunkPool } from "./chunk-pool.ts";

/** Size of the first chunk: most ranges are small. */
const FIRST_CHUNK_BYTES = 4 * 1024;
/** Maximum size of a pair that is copied. */
const COPIED_BYTES_MAX = 16 * 1024;
/** Maximum length of a tag and a length field. */
const FIELD_BYTES_MAX = 6;
const LENGTH_SCRATCH = new Uint8Array(FIELD_BYTES_MAX);
/** The length of such a pair can be filled in after the pair. */
const ONE_BYTE_LENGTH_MAX = 127;
/** Holds a longer pair until it is copied. */
const PAIR_SCRATCH = new Uint8Array(1024);
const NO_CHUNK = new Uint8Array(0);

export class PairWriter {
  /** Size of all pairs so far. */
  byteLength = 0;
  /** Whether the answer has at most one pair. If so, only the memory for that pair is allocated. */
  isForOnePair = false;
  readonly #pool: ChunkPool | undefined;
  /** Chunks borrowed from the pool. */
  readonly #lent: Uint8Array[] = [];
  #parts: Uint8Array[] = [];
  #chunk: Uint8Array = NO_CHUNK;
  #used = 0;

  /**
   * If `pool` is given, the answer must be sent only once, and the transport must report when
   * sending is done.
   */
  constructor(pool?: ChunkPool) {
    this.#pool = pool;
  }

  /** Adds stored bytes, which never change. */
  add(tag: number, pair: Uint8Array): void {
    if (this.isForOnePair) return this.#addOnlyPair(tag, pair);
    if (pair.length <= COPIED_BYTES_MAX) return this.#addCopy(tag, pair);
    this.#open(tag, pair.length, 0);
    this.#endChunk();
    this.#parts.push(pair);
  }

  /** Encodes a pair into the chunk. */
  addVersion(tag: number, pair: Version): void {
    const bytesMax = versionBytesMax(pair);
    if (this.isForOnePair || bytesMax > ONE_BYTE_LENGTH_MAX) {
      const into = bytesMax <= PAIR_SCRATCH.length ? PAIR_SCRATCH : new Uint8Array(bytesMax);
      return this.#addCopy(tag, into.subarray(0, writeVersion(pair, into, 0)));
    }
    this.#open(tag, 0, bytesMax);
    const start = this.#used;
    this.#used = writeVersion(pair, this.#chunk, start);
    this.#chunk[start - 1] = this.#used - start;
    this.byteLength += this.#used - start;
  }

  #addCopy(tag: number, pair: Uint8Array): void {
    this.#open(tag, pair.length, pair.length);
    this.#chunk.set(pair, this.#used);
    this.#used += pair.length;
  }

  /** Returns the pairs that were added since the last call. */
  takeParts(): Uint8Array[] {
    this.#endChunk();
    const parts = this.#parts;
    this.#parts = [];
    return parts;
  }

  /** Returns a message that gives the chunks back to the pool when it is sent. */
  toMessage(parts: readonly Uint8Array[]): EncodedMessage {
    const [pool, lent] = [this.#pool, this.#lent];
    if (pool === undefined || lent.length === 0) return new EncodedMessage(parts);
    return new EncodedMessage(parts, () => pool.release(lent.splice(0)));
  }

  /** Needs no array buffer, because V8 keeps an array as small as the field's head on its heap. */
  #addOnlyPair(tag: number, pair: Uint8Array): void {
    const head = new Uint8Array(writeVarint(pair.length, LENGTH_SCRATCH, 1));
    head[0] = tag;
    writeVarint(pair.length, head, 1);
    this.#endChunk();
    this.#parts.push(head, pair);
    this.byteLength += head.length + pair.length;
  }

  /**
   * Starts a pair of `length` bytes, and reserves space for the `copied` bytes that go into the
   * chunk.
   */
  #open(tag: number, length: number, copied: number): void {
    const needed = FIELD_BYTES_MAX + copied;
    if (this.#chunk.length - this.#used < needed) {
      this.#endChunk();
      this.#chunk = this.#newChunk(needed);
    }
    const start = this.#used;
    this.#chunk[start] = tag;
    this.#used = writeVarint(length, this.#chunk, start + 1);
    this.byteLength += this.#used - start + length;
  }

  #newChunk(needed: number): Uint8Array {
    if (this.isForOnePair || needed > COPIED_BYTES_MAX + FIELD_BYTES_MAX)
      return new Uint8Array(needed);
    if (this.byteLength === 0) return new Uint8Array(Math.max(FIRST_CHUNK_BYTES, needed));
    if (this.#pool === undefined) return new Uint8Array(CHUNK_BYTES);
    const chunk = this.#pool.take();
    this.#lent.push(chunk);
    return chunk;
  }

  /** Adds the used part of the chunk to the answer. The rest of the chunk is used for the next pairs. */
  #endChunk(): void {
    if (this.#used === 0) return;
    this.#parts.push(this.#chunk.subarray(0, this.#used));
    this.#chunk = this.#chunk.subarray(this.#used);
    this.#used = 0;
  }
}
