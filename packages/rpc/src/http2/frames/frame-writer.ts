/**
 * Collects frames until they are taken, so that all responses of a turn are sent in one write.
 * Small payloads are copied after their headers. Large payloads become separate parts, and must not
 * change until they are sent.
 */
import type { ErrorCode } from "./error-code.ts";
import { Flag, FRAME_HEADER_BYTES, FrameType, type Setting } from "./frame.ts";

/** Size of the slabs from which small frames are cut. */
const SLAB_BYTES = 32_768;
/** Replaces a reused slab that was too small for the frames of one turn. */
const REUSED_SLAB_BYTES = 65_536;
/**
 * Payloads of at least this size are not copied. Copying them would cost more than adding a part to
 * the write.
 */
const PART_BYTES_MIN = 4_096;

export interface FrameEnd {
  readonly endStream: boolean;
}

export class FrameWriter {
  #slab: Uint8Array = new Uint8Array(SLAB_BYTES);
  /**
   * The used length of the slab, and the offset of the written bytes that have not been cut into a
   * part yet.
   */
  #length = 0;
  #start = 0;
  #parts: Uint8Array[] = [];
  #partBytes = 0;
  #slabBytes = SLAB_BYTES;

  /** Number of bytes that wait to be taken. */
  get pendingBytes(): number {
    return this.#partBytes + this.#length - this.#start;
  }

  /** Removes and returns everything that was written since the last call, in order. */
  take(): readonly Uint8Array[] {
    this.#flushSlab();
    const parts = this.#parts;
    this.#parts = [];
    this.#partBytes = 0;
    return parts;
  }

  /** Writes into the slab again. Nobody may still need any bytes that were taken. */
  reuse(): void {
    this.#slabBytes = REUSED_SLAB_BYTES;
    if (this.pendingBytes === 0) this.#start = this.#length = 0;
  }

  writeRaw(bytes: Uint8Array): void {
    this.#payload(bytes);
  }

  data(streamId: number, data: Uint8Array, { endStream }: FrameEnd): void {
    const flags = endStream ? Flag.endStream : 0;
    this.#header(data.length, { type: FrameType.data, flags, streamId });
    this.#payload(data);
  }

  /** Writes a whole field block, continued in CONTINUATION frames if it exceeds `frameBytesMax`. */
  headers(
    streamId: number,
    block: Uint8Array,
    { endStream, frameBytesMax }: FrameEnd & { readonly frameBytesMax: number },
  ): void {
    let type: number = FrameType.headers;
    let flags: number = endStream ? Flag.endStream : 0;
    let rest = block;
    while (rest.length > frameBytesMax) {
      this.#header(frameBytesMax, { type, flags, streamId });
      this.#payload(rest.subarray(0, frameBytesMax));
      rest = rest.subarray(frameBytesMax);
      type = FrameType.continuation;
      flags = 0;
    }
    this.#header(rest.length, { type, flags: flags | Flag.endHeaders, streamId });
    this.#payload(rest);
  }

  settings(settings: readonly Setting[]): void {
    this.#header(settings.length * 6, { type: FrameType.settings, flags: 0, streamId: 0 });
    for (const { id, value } of settings) {
      this.#reserve(6);
      this.#byte(id >>> 8);
      this.#byte(id);
      this.#uint32(value);
    }
  }

  settingsAck(): void {
    this.#header(0, { type: FrameType.settings, flags: Flag.ack, streamId: 0 });
  }

  /** Writes a PING. `data` must have 8 bytes. */
  ping(data: Uint8Array, { isAck }: { readonly isAck: boolean }): void {
    this.#header(8, { type: FrameType.ping, flags: isAck ? Flag.ack : 0, streamId: 0 });
    this.#payload(data);
  }

  goaway(lastStreamId: number, code: ErrorCode, debug: Uint8Array): void {
    this.#header(8 + debug.length, { type: FrameType.goaway, flags: 0, streamId: 0 });
    this.#reserve(8);
    this.#uint32(lastStreamId);
    this.#uint32(code);
    this.#payload(debug);
  }

  rstStream(streamId: number, code: ErrorCode): void {
    this.#header(4, { type: FrameType.rstStream, flags: 0, streamId });
    this.#reserve(4);
    this.#uint32(code);
  }

  windowUpdate(streamId: number, increment: number): void {
    this.#header(4, { type: FrameType.windowUpdate, flags: 0, streamId });
    this.#reserve(4);
    this.#uint32(increment);
  }

  #header(
    length: number,
    {
      type,
      flags,
      streamId,
    }: { readonly type: number; readonly flags: number; readonly streamId: number },
  ): void {
    this.#reserve(FRAME_HEADER_BYTES);
    const slab = this.#slab;
    const at = this.#length;
    slab[at] = length >>> 16;
    slab[at + 1] = length >>> 8;
    slab[at + 2] = length;
    slab[at + 3] = type;
    slab[at + 4] = flags;
    this.#length = at + 5;
    this.#uint32(streamId);
  }

  #payload(bytes: Uint8Array): void {
    if (bytes.length >= PART_BYTES_MIN) {
      this.#flushSlab();
      this.#parts.push(bytes);
      this.#partBytes += bytes.length;
      return;
    }
    this.#reserve(bytes.length);
    this.#slab.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** Turns the bytes in the slab into a part. The rest of the slab stays in use. */
  #flushSlab(): void {
    if (this.#length === this.#start) return;
    this.#parts.push(this.#slab.subarray(this.#start, this.#length));
    this.#partBytes += this.#length - this.#start;
    this.#start = this.#length;
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#slab.length) return;
    this.#flushSlab();
    this.#slab = new Uint8Array(this.#slabBytes);
    this.#start = 0;
    this.#length = 0;
  }

  #byte(value: number): void {
    this.#slab[this.#length++] = value;
  }

  #uint32(value: number): void {
    const slab = this.#slab;
    const at = this.#length;
    slab[at] = value >>> 24;
    slab[at + 1] = value >>> 16;
    slab[at + 2] = value >>> 8;
    slab[at + 3] = value;
    this.#length = at + 4;
  }
}
