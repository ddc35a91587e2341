/**
 * Remembers how recent streams ended, in a few kilobytes. That determines how to treat a frame on a
 * closed stream (RFC 9113 §5.1, "closed"). Streams whose numbers have the same low bits share a
 * slot, and the latest stream wins.
 */

/** Number of slots per connection. Frames are in flight for one round trip, not for a thousand streams. */
const SLOTS = 1_024;
const BY_US = 0x80000000;

export class ClosedStreams {
  readonly #slots = new Uint32Array(SLOTS);

  /**
   * Stores how a stream ended. `reset` means that we sent RST_STREAM, so frames that the peer had
   * already sent may still arrive.
   */
  recordClosed(streamId: number, how: "ended" | "reset"): void {
    this.#slots[slotOf(streamId)] = how === "reset" ? (streamId | BY_US) >>> 0 : streamId;
  }

  /** Returns the way in which a stream ended; undefined if it was never open or ended long ago. */
  closeReasonOf(streamId: number): "ended" | "reset" | undefined {
    const slot = this.#slots[slotOf(streamId)];
    if (slot === streamId) return "ended";
    return slot === (streamId | BY_US) >>> 0 ? "reset" : undefined;
  }
}

/** A client's streams have odd numbers, so the lowest bit is dropped. */
function slotOf(streamId: number): number {
  return (streamId >>> 1) & (SLOTS - 1);
}
