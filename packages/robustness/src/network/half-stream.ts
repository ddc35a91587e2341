/**
 * One direction of a stream: ordered messages, limited by the number that the reader has not read
 * (flow control, RFC 9113 §5.2, in messages instead of bytes). The writer is told when there is
 * room again.
 *
 *     push ─▶ network ─▶ queue ─▶ messages      no more than WINDOW between the two
 *       ▲────── credit ◀── network ◀──┘
 */
import type { MessageType } from "@sagong/rpc";

export interface HalfStreamCarrier {
  /** Sends a message to the reader. The carrier may lose, duplicate or reorder it, if it is configured to do so. */
  forward(bytes: Uint8Array, reader: HalfStreamReader): void;
  /** Runs `deliver` at the reader, after all forwarded messages. Never lost. */
  forwardEnd(deliver: () => void): void;
  /** Runs `deliver` at the writer. */
  back(deliver: () => void): void;
}

/** The reader's side, as seen by the carrier. */
export interface HalfStreamReader {
  arrive(bytes: Uint8Array): void;
  /** Called for a forwarded message that will never arrive. */
  lost(): void;
}

/** Maximum number of messages that the reader has not read. */
const WINDOW = 64;
/** Credit is returned in portions of this size, to save messages. */
const CREDIT = 16;

type End = { readonly error: unknown } | "ended";

export class HalfStream implements HalfStreamReader {
  /** Called when the writer may continue. */
  onRoom: (() => void) | undefined;
  readonly #carrier: HalfStreamCarrier;
  /** State of the writer. */
  #credit = WINDOW;
  /** State of the reader. */
  #queue: Uint8Array[] = [];
  #end: End | undefined;
  #taken = 0;
  #onArrival: (() => void) | undefined;

  constructor(carrier: HalfStreamCarrier) {
    this.#carrier = carrier;
  }

  // ── The writer's side ────────────────────────────────────────────────────────────────────────

  get hasRoom(): boolean {
    return this.#credit > 0;
  }

  /** Sends a message, even without room: the writer must check first. */
  push(bytes: Uint8Array): void {
    this.#credit--;
    this.#carrier.forward(bytes, this);
  }

  /** Ends the lane after all pushed messages. */
  finish(end: End): void {
    this.#carrier.forwardEnd(() => this.close(end));
  }

  // ── The reader's side ────────────────────────────────────────────────────────────────────────

  arrive(bytes: Uint8Array): void {
    if (this.#end !== undefined) return;
    this.#queue.push(bytes);
    this.#wake();
  }

  lost(): void {
    this.#returnCredit();
  }

  /**
   * Ends the lane for the reader. After `ended`, the reader can still read messages that have
   * arrived. After an error, it can read nothing.
   */
  close(end: End): void {
    if (this.#end !== undefined) return;
    this.#end = end;
    if (end !== "ended") this.#queue = [];
    this.#wake();
  }

  /** The decoded messages. Ends or throws like the lane. Only one reader is supported. */
  messages<T>(type: MessageType<T>): AsyncIterableIterator<T> {
    const iterator: AsyncIterableIterator<T> = {
      next: () => this.#next(type),
      [Symbol.asyncIterator]: () => iterator,
    };
    return iterator;
  }

  #next<T>(type: MessageType<T>): Promise<IteratorResult<T>> {
    const result = this.#take(type);
    if (result) return Promise.resolve(result);
    const end = this.#end;
    if (end !== undefined && end !== "ended") return Promise.reject(end.error);
    // Resolving with a promise would take two more turns of the microtask queue for every message.
    return new Promise((resolve, reject) => {
      this.#onArrival = () => {
        const arrived = this.#take(type);
        if (arrived) resolve(arrived);
        else this.#next(type).then(resolve, reject);
      };
    });
  }

  /** The next message. Undefined if there is none, or if the lane ended with an error. */
  #take<T>(type: MessageType<T>): IteratorResult<T> | undefined {
    const bytes = this.#queue.shift();
    if (bytes !== undefined) {
      this.#returnCredit();
      return { done: false, value: type.decode(bytes) };
    }
    return this.#end === "ended" ? { done: true, value: undefined } : undefined;
  }

  #returnCredit(): void {
    this.#taken++;
    if (this.#taken < CREDIT) return;
    const count = this.#taken;
    this.#taken = 0;
    this.#carrier.back(() => {
      const wasFull = this.#credit <= 0;
      this.#credit += count;
      if (wasFull && this.#credit > 0) this.onRoom?.();
    });
  }

  #wake(): void {
    const wake = this.#onArrival;
    this.#onArrival = undefined;
    wake?.();
  }
}
