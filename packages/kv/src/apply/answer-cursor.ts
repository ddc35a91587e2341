/**
 * Completes a response with postponed reads (postponed-reads.ts). It reads one range after another
 * in steps, and puts the pairs into the encoded response.
 *
 * Open the cursor in the same event loop turn that created the response. The cursor pins all
 * revisions at once, before a clean-up can remove their versions.
 */
import { totalByteLength } from "@sagong/base";
import type { EncodedMessage } from "@sagong/rpc/message";
import { DeleteRangeResponse, RangeResponse, ResponseOp, TxnResponse } from "../gen/rpc.ts";
import { writeVarint } from "../mvcc/version-bytes.ts";
import type { ChunkPool } from "./chunk-pool.ts";
import { PairWriter } from "./pair-writer.ts";
import type { PostponedResponse } from "./postponed-reads.ts";
import { RangeCursor, type RangeRead, type ReadableState, TAG_KVS } from "./range-cursor.ts";

/** Returns the parts of an encoded message, after all its ranges have been read. */
type Encoder = () => readonly Uint8Array[];

interface OpenRead {
  readonly cursor: RangeCursor;
  pairs: readonly Uint8Array[];
}

/** Tags of `prev_kvs` in DeleteRangeResponse, of `responses` in TxnResponse, and of ResponseOp's fields. */
const TAG_PREV_KVS = (3 << 3) | 2;
const TAG_RESPONSES = (3 << 3) | 2;
const TAG_RANGE = (1 << 3) | 2;
const TAG_DELETE_RANGE = (3 << 3) | 2;
const TAG_TXN = (4 << 3) | 2;
const FIELD_BYTES_MAX = 6;
/** Maximum number of ranges in one step. A transaction with a few small ranges needs only one step. */
const STEP_RANGES = 8;

export class AnswerCursor {
  readonly #state: ReadableState;
  readonly #writer: PairWriter;
  readonly #reads: OpenRead[] = [];
  readonly #encode: Encoder;
  /** Index of the read that the next step continues. */
  #next = 0;

  constructor(state: ReadableState, response: TxnResponse | DeleteRangeResponse, pool?: ChunkPool) {
    this.#state = state;
    this.#writer = new PairWriter(pool);
    this.#encode = "responses" in response ? this.#openTxn(response) : this.#openDeletion(response);
  }

  /** Size of the pairs in the answer so far. */
  get byteLength(): number {
    return this.#writer.byteLength;
  }

  /** Runs the next step. Returns true at the end. After an error, the caller must call `close`. */
  step(): boolean {
    for (const read of this.#reads.slice(this.#next, this.#next + STEP_RANGES)) {
      if (!read.cursor.step()) return false;
      read.pairs = this.#writer.takeParts();
      this.#next++;
    }
    return this.#next === this.#reads.length;
  }

  /** Fetches what the next step needs. Returns undefined if there is nothing to wait for. */
  readAhead(): Promise<void> | undefined {
    const { reads } = this.#state.store;
    return reads.readAhead(() => {
      for (const { cursor } of this.#reads.slice(this.#next, this.#next + STEP_RANGES)) {
        reads.attempt(() => cursor.lookUp());
      }
    });
  }

  /** Releases the pinned revisions. Needed only if the reader stops before the end. */
  close(): void {
    for (const { cursor } of this.#reads) cursor.close();
  }

  /** Returns the answer. Call it after the last step. */
  finish(): EncodedMessage {
    return this.#writer.toMessage(this.#encode());
  }

  #openTxn(response: TxnResponse): Encoder {
    const ops = response.responses.map((op) => this.#openOp(op));
    return () => [
      TxnResponse.encode({ ...response, responses: [] }),
      ...ops.flatMap((encode) => encodeField(TAG_RESPONSES, encode())),
    ];
  }

  #openOp(op: ResponseOp): Encoder {
    const { response } = op;
    switch (response?.kind) {
      case "responseRange":
        return wrapInField(TAG_RANGE, this.#openRange(response.value));
      case "responseDeleteRange":
        return wrapInField(TAG_DELETE_RANGE, this.#openDeletion(response.value));
      case "responseTxn":
        return wrapInField(TAG_TXN, this.#openTxn(response.value));
      case "responsePut":
      case undefined:
        return () => [ResponseOp.encode(op)];
    }
  }

  #openRange(response: PostponedResponse<RangeResponse>): Encoder {
    if (!response.postponed) return () => [RangeResponse.encode(response)];
    const read = this.#open(response.postponed, TAG_KVS);
    return () => [RangeResponse.encode({ ...response, ...read.cursor.totals }), ...read.pairs];
  }

  #openDeletion(response: PostponedResponse<DeleteRangeResponse>): Encoder {
    const read = response.postponed && this.#open(response.postponed, TAG_PREV_KVS);
    return () => [DeleteRangeResponse.encode(response), ...(read?.pairs ?? [])];
  }

  #open(range: RangeRead, tag: number): OpenRead {
    const cursor = new RangeCursor(this.#state, range, { writer: this.#writer, tag });
    cursor.pin();
    const read = { cursor, pairs: [] };
    this.#reads.push(read);
    return read;
  }
}

function wrapInField(tag: number, encode: Encoder): Encoder {
  return () => encodeField(tag, encode());
}

/** Encodes a message as a field of an enclosing message. */
function encodeField(tag: number, parts: readonly Uint8Array[]): readonly Uint8Array[] {
  const head = new Uint8Array(FIELD_BYTES_MAX);
  head[0] = tag;
  return [head.subarray(0, writeVarint(totalByteLength(parts), head, 1)), ...parts];
}
