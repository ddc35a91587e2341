/**
 * Encodes watch responses that carry events. Response heads differ only in the watch id. Watches
 * that receive the same events share the encoded bytes.
 */
import { EncodedMessage } from "@sagong/rpc";
import { type ResponseHeader, WatchResponse } from "../gen/rpc.ts";
import type { EventBlock } from "../watch/event-block.ts";

/** Field 7 of WatchResponse, `fragment`, with the value true. */
const IS_FRAGMENT: Uint8Array = Uint8Array.of(7 << 3, 1);

/** Returns the encoded field `watch_id`, which all responses of a watch contain. */
export function watchIdField(watchId: number): Uint8Array {
  return WatchResponse.encode(WatchResponse.create({ watchId }));
}

interface WatchIdentity {
  readonly id: number;
  /** The result of `watchIdField` for this watch. */
  readonly idField: Uint8Array;
}

/** Creates the responses for one block after another. The encoded data of the last block is reused. */
export class WatchResponses {
  readonly #header: (revision: number) => ResponseHeader;
  #block: EventBlock | undefined;
  #head: Uint8Array = new Uint8Array(0);
  #watchId = 0;
  #response: EncodedMessage | undefined;

  constructor(header: (revision: number) => ResponseHeader) {
    this.#header = header;
  }

  /** Streams with a single watch have the same watch id, so they can share the whole message. */
  of(block: EventBlock, { id, idField }: WatchIdentity): EncodedMessage {
    this.#take(block);
    if (this.#response && id === this.#watchId) return this.#response;
    this.#watchId = id;
    this.#response = new EncodedMessage([this.#head, idField, block.bytes]);
    return this.#response;
  }

  /**
   * Returns several responses with at most `bytesMax` bytes of events each. All except the last one
   * are marked as fragments.
   */
  fragmentsOf(
    block: EventBlock,
    { watch, bytesMax }: { readonly watch: WatchIdentity; readonly bytesMax: number },
  ): readonly EncodedMessage[] {
    this.#take(block);
    const parts = block.fragments(bytesMax);
    return parts.map((part, i) => {
      const mark = i < parts.length - 1 ? [IS_FRAGMENT] : [];
      return new EncodedMessage([this.#head, watch.idField, ...mark, part]);
    });
  }

  /** Releases the last block, which may be large. */
  release(): void {
    this.#block = undefined;
    this.#response = undefined;
  }

  #take(block: EventBlock): void {
    if (this.#block === block) return;
    this.#block = block;
    this.#response = undefined;
    const header = this.#header(block.revision);
    this.#head = WatchResponse.encode(WatchResponse.create({ header }));
  }
}
