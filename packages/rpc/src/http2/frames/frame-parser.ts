/**
 * Splits a stream of bytes into frames. A frame that is complete in one chunk is parsed in place. A
 * frame that spans several chunks is assembled in its own array. The frame's header announces the
 * size of this array, and a limit bounds it, so a peer can make us buffer one frame at most. DATA,
 * which is most of the traffic, is not buffered: each chunk's part becomes a frame of its own, as
 * if the sender had split it there. Only DATA with padding is buffered, because the end of its
 * content is unknown until the frame is complete.
 */
import { ConnectionError, ErrorCode } from "./error-code.ts";
import { Flag, FRAME_HEADER_BYTES, type Frame, FrameType } from "./frame.ts";
import { type FrameHeader, parseFrame } from "./parse-frame.ts";

export interface FrameParserOptions {
  /** Our SETTINGS_MAX_FRAME_SIZE: the largest accepted payload. */
  readonly frameBytesMax: number;
}

export class FrameParser {
  readonly #frameBytesMax: number;
  /** A frame that continues in the next chunks: first its header, then the whole frame. */
  #partial: Uint8Array = new Uint8Array(FRAME_HEADER_BYTES);
  #partialLength = 0;
  /** The header of a DATA frame that continues in the next chunks, and the number of missing bytes. */
  #data: FrameHeader | undefined;
  #dataLeft = 0;

  constructor({ frameBytesMax }: FrameParserOptions) {
    this.#frameBytesMax = frameBytesMax;
  }

  /**
   * Calls `onFrame` for each frame that `chunk` completes. Throws `ConnectionError` and every error
   * of `onFrame`; the parser must not be used after that. Payloads are views of `chunk`.
   */
  parse(chunk: Uint8Array, onFrame: (frame: Frame) => void): void {
    let offset = this.#partialLength > 0 ? this.#fillPartialFrame(chunk, onFrame) : 0;
    offset = this.#emitDataPart(chunk, offset, onFrame);
    while (offset + FRAME_HEADER_BYTES <= chunk.length) {
      const end = offset + FRAME_HEADER_BYTES + this.#payloadBytes(chunk, offset);
      if (end > chunk.length) break;
      onFrame(frameAt(chunk, offset, end));
      offset = end;
    }
    if (offset === chunk.length) return;
    const rest = chunk.subarray(offset);
    if (rest.length < FRAME_HEADER_BYTES || !this.#beginData(rest))
      return this.#bufferPartialFrame(rest);
    this.#emitDataPart(rest, FRAME_HEADER_BYTES, onFrame);
  }

  /** Whether the frame with this header can be passed on in parts. */
  #beginData(frame: Uint8Array): boolean {
    const header = headerAt(frame, 0);
    const left = this.#payloadBytes(frame, 0);
    if (header.type !== FrameType.data || header.flags & Flag.padded || left === 0) return false;
    this.#data = header;
    this.#dataLeft = left;
    return true;
  }

  /** Passes on the part of the current DATA frame that starts at `offset` in `chunk`. Returns its end. */
  #emitDataPart(chunk: Uint8Array, offset: number, onFrame: (frame: Frame) => void): number {
    const header = this.#data;
    if (!header) return offset;
    const end = Math.min(chunk.length, offset + this.#dataLeft);
    if (end === offset) return end;
    this.#dataLeft -= end - offset;
    const isLast = this.#dataLeft === 0;
    if (isLast) this.#data = undefined;
    const flags = isLast ? header.flags : header.flags & ~Flag.endStream;
    onFrame(parseFrame({ ...header, flags }, chunk.subarray(offset, end)));
    return end;
  }

  /** Fills the partial frame from the start of `chunk`. Returns the number of bytes that were used. */
  #fillPartialFrame(chunk: Uint8Array, onFrame: (frame: Frame) => void): number {
    let offset = 0;
    while (this.#partialLength > 0) {
      const wanted = this.#partial.length - this.#partialLength;
      const part = chunk.subarray(offset, offset + wanted);
      this.#partial.set(part, this.#partialLength);
      this.#partialLength += part.length;
      offset += part.length;
      if (part.length < wanted) return offset;
      if (this.#partial.length === FRAME_HEADER_BYTES) {
        if (this.#beginData(this.#partial)) {
          this.#partialLength = 0;
          return offset;
        }
        if (this.#growToFrame()) continue;
      }
      const frame = frameAt(this.#partial, 0, this.#partial.length);
      this.#partial = new Uint8Array(FRAME_HEADER_BYTES);
      this.#partialLength = 0;
      onFrame(frame);
    }
    return offset;
  }

  /** Makes room for the payload that the header announces. Returns false if there is no payload. */
  #growToFrame(): boolean {
    const length = this.#payloadBytes(this.#partial, 0);
    if (length === 0) return false;
    const frame = new Uint8Array(FRAME_HEADER_BYTES + length);
    frame.set(this.#partial);
    this.#partial = frame;
    return true;
  }

  #bufferPartialFrame(rest: Uint8Array): void {
    if (rest.length >= FRAME_HEADER_BYTES) {
      this.#partial = new Uint8Array(FRAME_HEADER_BYTES + this.#payloadBytes(rest, 0));
    }
    this.#partial.set(rest);
    this.#partialLength = rest.length;
  }

  /** Reads the payload's length. A frame that is too large is refused before any of its payload is stored (§4.2). */
  #payloadBytes(bytes: Uint8Array, offset: number): number {
    const length = uint24At(bytes, offset);
    if (length <= this.#frameBytesMax) return length;
    throw new ConnectionError(
      ErrorCode.frameSizeError,
      `A frame has a payload of ${length} bytes, expected at most ${this.#frameBytesMax}`,
    );
  }
}

function frameAt(bytes: Uint8Array, start: number, end: number): Frame {
  return parseFrame(headerAt(bytes, start), bytes.subarray(start + FRAME_HEADER_BYTES, end));
}

function headerAt(bytes: Uint8Array, start: number): FrameHeader {
  const type = bytes[start + 3] as number; // The caller has checked that the header is complete.
  const flags = bytes[start + 4] as number; // The header is complete.
  // The reserved bit is ignored (§4.1).
  const high = (bytes[start + 5] as number) & 0x7f;
  const streamId = (high << 24) | uint24At(bytes, start + 6);
  return { type, flags, streamId };
}

function uint24At(bytes: Uint8Array, offset: number): number {
  return ((bytes[offset] ?? 0) << 16) | ((bytes[offset + 1] ?? 0) << 8) | (bytes[offset + 2] ?? 0);
}
