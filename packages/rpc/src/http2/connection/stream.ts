/**
 * An open stream. Idle and closed streams have no such record: a stream that was never opened is
 * idle, all others without a record are closed (RFC 9113 §5.1). Server push is not used, so a
 * stream is either open or half-closed on one side:
 *
 *          request, END_STREAM unset          request with END_STREAM
 *                     |                                  |
 *                    open ------ request ends ---> half-closed
 *                     |                                  |
 *              answer ends                          answer ends
 *                     |                                  |
 *                     +------------> closed <------------+
 *
 * If a response ends before its request, the server or else the client ends the stream with
 * RST_STREAM NO_ERROR (§8.1). So no stream stays half-closed in the other direction.
 */
import type { HeaderField } from "../hpack/header-field.ts";
import type { ReceiveWindow } from "./receive-window.ts";

/** The frame that ends a stream after its queued data. */
export type StreamEnding =
  | { readonly kind: "data" }
  | {
      readonly kind: "trailers";
      readonly fields: readonly HeaderField[];
      readonly isShared: boolean;
    };

export class Stream {
  readonly id: number;
  /** Whether the peer's header section has arrived, and whether ours was written. */
  hasRemoteHead: boolean;
  hasLocalHead = false;
  /** Whether the peer has sent END_STREAM, and whether we have. */
  isRemoteEnded = false;
  isLocalEnded = false;
  /** Number of bytes that the peer allows us to send. May be negative (RFC 9113 §6.9.2). */
  sendWindow: number;
  readonly receiveWindow: ReceiveWindow;
  /** Bytes of the stream's window that count against the `WindowBudget`. */
  budgetBytes = 0;
  /** Bytes that a server adds to the stream's window when it narrows all windows. */
  owedBytes = 0;
  /** Bytes that were delivered and not yet consumed. */
  unconsumedBytes = 0;
  /** Bytes still expected according to content-length. Undefined without that field. */
  contentBytesLeft: number | undefined;
  /** Data that waits for a window or for the socket, in order. Empty for most streams. */
  readonly queue: Uint8Array[] = [];
  queuedBytes = 0;
  /** Set when no more data may be queued. */
  ending: StreamEnding | undefined;
  /** Invariant: true while the stream is in the sender's line. */
  isInLine = false;
  /** Whether the writer was told to wait. */
  isWaitedFor = false;

  constructor(
    id: number,
    {
      sendWindow,
      receiveWindow,
      hasRemoteHead,
    }: {
      readonly sendWindow: number;
      readonly receiveWindow: ReceiveWindow;
      readonly hasRemoteHead: boolean;
    },
  ) {
    this.id = id;
    this.sendWindow = sendWindow;
    this.receiveWindow = receiveWindow;
    this.hasRemoteHead = hasRemoteHead;
  }
}
