/**
 * The encoding of proposals in a log entry: one after the other, as in the protobuf message
 *
 *   message ProposalBatch { repeated bytes proposals = 1; }     tag 0x0a | length (varint) | bytes
 *   …
 *
 * Two concatenated batches are again a batch, so a leader accepts forwarded batches without
 * decoding them. `ProposalQueue` collects proposals until the log takes them. Each proposal is
 * copied once, to its final place. The log, the messages and the disk share these bytes.
 *
 * The core itself never looks into an entry. An entry without data has no proposals (Raft §8).
 */
import { uninitializedBytes } from "@sagong/base";
import { toOwnedBytes } from "./own-bytes.ts";
import type { Entry } from "./types.ts";

const TAG = 0x0a;
/**
 * Maximum batch size in bytes. A member applies an entry as a whole, in one turn of the event loop:
 * at about 10 µs per small request this takes about 10 ms.
 */
export const BATCH_BYTES = 262_144;
/** A larger forwarded batch becomes an entry of its own: merging it is not worth the copy. */
const JOINED_BYTES_MAX = 32_768;
/**
 * Size of the arrays ("slabs") from which consecutive batches are cut. Large batches get larger
 * slabs. The first slabs are smaller and double in size each time, so that a member with little
 * traffic uses little memory.
 */
const SLAB_BYTES = 262_144;
const FIRST_SLAB_BYTES = 16_384;
const VARINT_BYTES_MAX = 5;

/** The proposals of an entry, in order, as views of its data. Throws `RangeError` if the data is not a batch. */
export function* proposalsOf({ kind, data }: Pick<Entry, "kind" | "data">): Generator<Uint8Array> {
  if (kind !== "normal") return;
  const cursor = { at: 0 };
  while (cursor.at < data.length) {
    const length = readProposalLength(data, cursor);
    yield data.subarray(cursor.at, cursor.at + length);
    cursor.at += length;
  }
}

/** The number of proposals in a batch. Throws `RangeError` if the data is not a batch. */
export function countProposals(batch: Uint8Array): number {
  const cursor = { at: 0 };
  let count = 0;
  for (; cursor.at < batch.length; count++) {
    const length = readProposalLength(batch, cursor);
    cursor.at += length;
  }
  return count;
}

/** Encodes proposals as a batch, which is the data of an entry. */
export function encodeProposals(proposals: readonly Uint8Array[]): Uint8Array {
  const batch = new Uint8Array(
    proposals.reduce((sum, { length }) => sum + encodedBytes(length), 0),
  );
  let at = 0;
  for (const proposal of proposals) at = write(batch, at, proposal);
  return batch;
}

/** Proposals that wait to be appended or forwarded, in order, as batches. */
export class ProposalQueue {
  #closed: Uint8Array[] = [];
  #closedBytes = 0;
  /** The open batch is `slab[start, end)`. The bytes before it belong to closed batches and never change. */
  #slab: Uint8Array = new Uint8Array(0);
  /** The size of the next slab. */
  #slabBytes = FIRST_SLAB_BYTES;
  #start = 0;
  #end = 0;
  /**
   * Sizes of the largest batch in the previous `take`, and of the largest batch since then. Both
   * are used to size slabs.
   */
  #usualBytes = 0;
  #largestBytes = 0;

  get bytes(): number {
    return this.#closedBytes + this.#end - this.#start;
  }

  /** Adds a copy of `proposal`, so the caller may change it afterwards. */
  add(proposal: Uint8Array): void {
    const size = encodedBytes(proposal.length);
    this.#reserve(size);
    this.#end = write(this.#slab, this.#end, proposal);
  }

  /** Adds a batch from another member. Throws `RangeError`, and adds nothing, if the data is not a batch. */
  addBatch(batch: Uint8Array): void {
    if (countProposals(batch) === 0) return;
    if (batch.length > JOINED_BYTES_MAX) {
      this.#closeBatch();
      this.#push(toOwnedBytes(batch));
      return;
    }
    this.#reserve(batch.length);
    this.#slab.set(batch, this.#end);
    this.#end += batch.length;
  }

  /** Removes and returns all batches. The caller owns them from now on. */
  take(): Uint8Array[] {
    this.#closeBatch();
    const batches = this.#closed;
    this.#closed = [];
    this.#closedBytes = 0;
    this.#usualBytes = Math.min(this.#largestBytes, BATCH_BYTES);
    this.#largestBytes = 0;
    return batches;
  }

  clear(): void {
    this.take();
  }

  /** Makes room for `size` more bytes in the open batch, or starts a new batch. */
  #reserve(size: number): void {
    if (this.#end > this.#start && this.#end - this.#start + size > BATCH_BYTES) this.#closeBatch();
    const open = this.#end - this.#start;
    const expected = open + size;
    if (open > 0 ? this.#end + size <= this.#slab.length : this.#fits(expected)) return;
    const grown = open > 0 ? Math.min(2 * expected, Math.max(BATCH_BYTES, expected)) : expected;
    const slab = uninitializedBytes(Math.max(this.#slabBytes, grown, this.#usualBytes));
    this.#slabBytes = Math.min(2 * this.#slabBytes, SLAB_BYTES);
    slab.set(this.#slab.subarray(this.#start, this.#end));
    this.#slab = slab;
    this.#start = 0;
    this.#end = open;
  }

  /** Whether the slab has room for a batch that begins with `size` bytes and grows to the usual size. */
  #fits(size: number): boolean {
    return this.#start + Math.max(size, this.#usualBytes) <= this.#slab.length;
  }

  #closeBatch(): void {
    const length = this.#end - this.#start;
    if (length === 0) return;
    this.#largestBytes = Math.max(this.#largestBytes, length);
    this.#push(this.#slab.subarray(this.#start, this.#end));
    this.#start = this.#end;
  }

  #push(batch: Uint8Array): void {
    this.#closed.push(batch);
    this.#closedBytes += batch.length;
  }
}

function encodedBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}

function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value >>> 7; rest > 0; rest >>>= 7) bytes++;
  return bytes;
}

function write(into: Uint8Array, offset: number, proposal: Uint8Array): number {
  let at = offset;
  into[at++] = TAG;
  let rest = proposal.length;
  for (; rest > 0x7f; rest >>>= 7) into[at++] = (rest & 0x7f) | 0x80;
  into[at++] = rest;
  into.set(proposal, at);
  return at + proposal.length;
}

/** Reads the length of the proposal at `cursor`, and moves the cursor past the header. */
function readProposalLength(bytes: Uint8Array, cursor: { at: number }): number {
  const start = cursor.at;
  if (bytes[start] !== TAG)
    throw malformedError(bytes, start, `tag ${bytes[start]}, expected ${TAG}`);
  let length = 0;
  let at = start + 1;
  for (let shift = 0; ; shift += 7) {
    const byte = bytes[at++];
    if (byte === undefined) throw malformedError(bytes, start, "its length is cut off");
    if (shift >= 7 * VARINT_BYTES_MAX)
      throw malformedError(bytes, start, "its length does not end");
    // Multiply instead of shift: a length above 2^31 must stay positive to be refused.
    length += (byte & 0x7f) * 2 ** shift;
    if (byte < 0x80) break;
  }
  if (length > bytes.length - at) {
    throw malformedError(bytes, start, `${length} bytes, but only ${bytes.length - at} are left`);
  }
  cursor.at = at;
  return length;
}

function malformedError({ length }: Uint8Array, at: number, why: string): RangeError {
  return new RangeError(`Cannot read the proposal at ${at} of ${length}: ${why}`);
}
