/**
 * Assembles field blocks from HEADERS and the following CONTINUATION frames (RFC 9113 §4.3, §6.10),
 * within limits. Until a block is complete, no other frame may arrive.
 */
import { concatBytes } from "@sagong/base";
import { ConnectionError, ErrorCode } from "../frames/error-code.ts";
import type { ContinuationFrame, Frame, HeadersFrame } from "../frames/frame.ts";

export interface FieldBlock {
  readonly streamId: number;
  readonly block: Uint8Array;
  readonly endStream: boolean;
}

export interface FieldBlockLimits {
  readonly fieldBlockBytesMax: number;
  readonly continuationFramesMax: number;
}

export class FieldBlockAssembler {
  readonly #limits: FieldBlockLimits;
  #open: HeadersFrame | undefined;
  #fragments: Uint8Array[] = [];
  #bytes = 0;

  constructor(limits: FieldBlockLimits) {
    this.#limits = limits;
  }

  /** Whether a block has begun and not ended. */
  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  /** Throws `ConnectionError` if `frame` is not allowed now (§6.2, §6.10, §5.5). */
  check(frame: Frame): void {
    const open = this.#open;
    const continues = frame.kind === "continuation" && frame.streamId === open?.streamId;
    if (open !== undefined && !continues) {
      throw new ConnectionError(
        ErrorCode.protocolError,
        `A ${frame.kind} frame in a field block, expected CONTINUATION on stream ${open.streamId}`,
      );
    }
    if (open === undefined && frame.kind === "continuation") {
      throw new ConnectionError(ErrorCode.protocolError, "CONTINUATION without HEADERS before it");
    }
  }

  /** Starts a block. Returns it if the frame also ends it. Throws `ConnectionError` if a limit is exceeded. */
  begin(frame: HeadersFrame): FieldBlock | undefined {
    const { streamId, fragment, endStream, endHeaders } = frame;
    if (endHeaders) return { streamId, block: this.#checkSize(fragment), endStream };
    this.#open = frame;
    this.#add(fragment);
    return undefined;
  }

  /** Like `begin`, for the following frames. `check` has verified their order. */
  continue({ fragment, endHeaders }: ContinuationFrame): FieldBlock | undefined {
    const open = this.#open;
    if (open === undefined) return undefined; // check() prevents this.
    this.#add(fragment);
    if (!endHeaders) return undefined;
    const block = concatBytes(this.#fragments);
    this.#open = undefined;
    this.#fragments = [];
    this.#bytes = 0;
    return { streamId: open.streamId, block, endStream: open.endStream };
  }

  #add(fragment: Uint8Array): void {
    this.#checkSize(fragment);
    this.#bytes += fragment.length;
    // A copy, because the fragment outlives its chunk. A Buffer's slice() would not copy.
    this.#fragments.push(new Uint8Array(fragment));
    if (this.#fragments.length > this.#limits.continuationFramesMax + 1) {
      throw new ConnectionError(
        ErrorCode.enhanceYourCalm,
        `A field block in more than ${this.#limits.continuationFramesMax} CONTINUATION frames`,
      );
    }
  }

  #checkSize(fragment: Uint8Array): Uint8Array {
    if (this.#bytes + fragment.length <= this.#limits.fieldBlockBytesMax) return fragment;
    throw new ConnectionError(
      ErrorCode.enhanceYourCalm,
      `A field block of more than ${this.#limits.fieldBlockBytesMax} bytes`,
    );
  }
}
