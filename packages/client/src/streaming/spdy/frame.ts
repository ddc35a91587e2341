/**
 * Encodes and decodes the SPDY/3.1 frames that Kubernetes uses (SPDY Protocol, draft 3.1, §2.2 and
 * §2.6). Like in Kubernetes, settings and window updates are ignored: TCP controls the flow.
 *
 *   control  1 version(15) type(16)  flags(8) length(24)  …
 *   data     0 stream(31)            flags(8) length(24)  …
 */
import { SpdyError } from "./spdy-error.ts";

export type Frame =
  | {
      readonly type: "open" | "reply" | "headers";
      readonly streamId: number;
      /** Compressed headers. All of them must be decompressed, in the order of their arrival. */
      readonly headers: Buffer;
      readonly isLast: boolean;
    }
  /**
   * A data frame, or one part of a large frame. `isLast` can be true only for the frame's last
   * part.
   */
  | {
      readonly type: "data";
      readonly streamId: number;
      readonly bytes: Buffer;
      readonly isLast: boolean;
    }
  | { readonly type: "reset"; readonly streamId: number }
  | { readonly type: "ping"; readonly id: number }
  | { readonly type: "goaway" };

const OPEN = 1;
const REPLY = 2;
const RESET = 3;
const PING = 6;
const GOAWAY = 7;
const HEADERS = 8;

const HEADER_BYTES = 8;
const CONTROL = 0x8000_0000;
const VERSION = 3;
const LAST = 0x01;
/** Maximum size of a control frame. Frames with headers are the largest. */
const CONTROL_BYTES_MAX = 64 * 1024;

/** Status codes of a reset stream (§2.6.3). */
const RESET_REASONS = { protocolError: 1, refused: 3, cancelled: 5 } as const;

interface PartialDataFrame {
  readonly streamId: number;
  readonly isLast: boolean;
  /** Number of bytes that are still missing. */
  left: number;
}

export class FrameReader {
  #rest: Buffer = Buffer.alloc(0);
  /** The data frame whose header was already read. */
  #data: PartialDataFrame | undefined;

  /** Throws `SpdyError` if the data is not SPDY/3. The connection is unusable then. */
  *read(chunk: Buffer): Generator<Frame> {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    for (;;) {
      const frame = this.#data ? this.#readData(this.#data) : this.#readHeader();
      if (frame === "wait") return;
      if (frame !== "skip") yield frame;
    }
  }

  #readData(data: PartialDataFrame): Frame | "wait" {
    if (this.#rest.length === 0 && data.left > 0) return "wait";
    const bytes = this.#take(Math.min(data.left, this.#rest.length));
    data.left -= bytes.length;
    if (data.left === 0) this.#data = undefined;
    return {
      type: "data",
      streamId: data.streamId,
      bytes,
      isLast: data.isLast && data.left === 0,
    };
  }

  #readHeader(): Frame | "wait" | "skip" {
    if (this.#rest.length < HEADER_BYTES) return "wait";
    const first = this.#rest.readUInt32BE(0);
    const isLast = ((this.#rest[4] ?? 0) & LAST) !== 0;
    const length = this.#rest.readUIntBE(5, 3);
    if (first < CONTROL) {
      this.#take(HEADER_BYTES);
      this.#data = { streamId: first, isLast, left: length };
      return "skip";
    }
    const version = (first >>> 16) & 0x7fff;
    if (version !== VERSION) {
      throw new SpdyError(`Cannot read SPDY frame: its version is ${version}, expected ${VERSION}`);
    }
    if (length > CONTROL_BYTES_MAX) {
      throw new SpdyError(
        `Cannot read SPDY frame: it has ${length} bytes, expected ${CONTROL_BYTES_MAX} at most`,
      );
    }
    if (this.#rest.length < HEADER_BYTES + length) return "wait";
    this.#take(HEADER_BYTES);
    return parseControlFrame(first & 0xffff, this.#take(length), isLast);
  }

  #take(length: number): Buffer {
    const bytes = this.#rest.subarray(0, length);
    this.#rest = this.#rest.subarray(length);
    return bytes;
  }
}

function parseControlFrame(type: number, body: Buffer, isLast: boolean): Frame | "skip" {
  if (type === GOAWAY) return { type: "goaway" };
  // All other frames begin with the id of a stream or a ping.
  const [least, what] = type === OPEN ? [10, "open"] : [4, "control"];
  if (body.length < least) {
    throw new SpdyError(`Cannot read SPDY ${what} frame: it has ${body.length} bytes`);
  }
  const streamId = body.readUInt32BE(0) & 0x7fff_ffff;
  switch (type) {
    case OPEN:
      return { type: "open", streamId, headers: body.subarray(10), isLast };
    case REPLY:
      return { type: "reply", streamId, headers: body.subarray(4), isLast };
    case HEADERS:
      return { type: "headers", streamId, headers: body.subarray(4), isLast };
    case RESET:
      return { type: "reset", streamId };
    case PING:
      return { type: "ping", id: body.readUInt32BE(0) };
    default:
      return "skip";
  }
}

export function openFrame(streamId: number, headers: Buffer): Buffer {
  const fixed = Buffer.alloc(10); // No associated stream, and the highest priority.
  fixed.writeUInt32BE(streamId);
  return control(OPEN, Buffer.concat([fixed, headers]));
}

export function replyFrame(streamId: number, headers: Buffer): Buffer {
  return control(REPLY, Buffer.concat([encodeUint32s(streamId), headers]));
}

export function resetFrame(streamId: number, reason: keyof typeof RESET_REASONS): Buffer {
  return control(RESET, encodeUint32s(streamId, RESET_REASONS[reason]));
}

export function pingFrame(id: number): Buffer {
  return control(PING, encodeUint32s(id));
}

/** Announces the end of the connection without an error. `lastStreamId` is the last accepted stream. */
export function goawayFrame(lastStreamId: number): Buffer {
  return control(GOAWAY, encodeUint32s(lastStreamId, 0));
}

/** `bytes` must have less than 16 MiB: the length field has 24 bits. */
export function dataFrame(streamId: number, bytes: Buffer, isLast: boolean): Buffer {
  const header = encodeUint32s(streamId, bytes.length);
  header[4] = isLast ? LAST : 0;
  return Buffer.concat([header, bytes]);
}

function control(type: number, body: Buffer): Buffer {
  return Buffer.concat([encodeUint32s(CONTROL + VERSION * 0x1_0000 + type, body.length), body]);
}

function encodeUint32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 4);
  for (const [index, value] of values.entries()) bytes.writeUInt32BE(value, index * 4);
  return bytes;
}
