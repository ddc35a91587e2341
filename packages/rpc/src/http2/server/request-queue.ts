/**
 * The requests of a stream, between the connection and the handler that reads them. If the handler
 * is waiting, it gets a request at once. Other requests wait as a copy of their bytes, so that they
 * do not keep the received chunk in memory.
 *
 * Q1. Requests are delivered in order, followed once by the end or the failure.
 * Q2. A handler that has stopped reading gets nothing more. Later requests count as unread.
 */
import type { MessageType } from "../../message/message-type.ts";
import { Fifo } from "../fifo.ts";

/** Overhead per waiting request. Without it, any number of empty requests could wait. */
const REQUEST_OVERHEAD_BYTES = 128;

interface PendingRead<T> {
  readonly resolve: (result: IteratorResult<T>) => void;
  readonly reject: (error: unknown) => void;
}

export class RequestQueue<T> implements AsyncIterableIterator<T> {
  readonly #type: MessageType<T>;
  readonly #onTaken: () => void;
  readonly #unread = new Fifo<Uint8Array>();
  #unreadBytes = 0;
  #readers: PendingRead<T>[] = [];
  #ending: { readonly error: unknown } | "ended" | undefined;
  #hasLeft = false;

  /** `onTaken` is called when the number of unread bytes has decreased. */
  constructor(type: MessageType<T>, onTaken: () => void) {
    this.#type = type;
    this.#onTaken = onTaken;
  }

  /** Bytes of unread requests, including the overhead per request. */
  get unreadBytes(): number {
    return this.#unreadBytes;
  }

  /** `message` may be a view of memory that changes after this returns. */
  push(message: Uint8Array): void {
    if (this.#ending !== undefined) return;
    const reader = this.#unread.length === 0 ? this.#readers.shift() : undefined;
    if (reader !== undefined) return this.#deliver(reader, message);
    this.#unread.push(new Uint8Array(message));
    this.#unreadBytes += message.length + REQUEST_OVERHEAD_BYTES;
  }

  /** The client has sent all requests. */
  end(): void {
    this.#finish("ended");
  }

  /** Ends the queue because the call is over. Unread requests are dropped. */
  fail(error: unknown): void {
    this.#unread.clear();
    this.#unreadBytes = 0;
    this.#finish({ error });
  }

  next(): Promise<IteratorResult<T>> {
    return new Promise((resolve, reject) => {
      const reader = { resolve, reject };
      const message = this.#hasLeft ? undefined : this.#unread.shift();
      if (message !== undefined) {
        this.#unreadBytes -= message.length + REQUEST_OVERHEAD_BYTES;
        this.#deliver(reader, message);
        this.#onTaken();
      } else if (this.#hasLeft) {
        resolve({ done: true, value: undefined });
      } else if (this.#ending !== undefined) {
        this.#settlePendingRead(reader);
      } else {
        this.#readers.push(reader);
      }
    });
  }

  return(): Promise<IteratorResult<T>> {
    this.#hasLeft = true;
    const readers = this.#readers;
    this.#readers = [];
    for (const { resolve } of readers) resolve({ done: true, value: undefined });
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #deliver(reader: PendingRead<T>, message: Uint8Array): void {
    try {
      reader.resolve({ done: false, value: this.#type.decode(message) });
    } catch (error) {
      this.#hasLeft = true; // Like an iterator that has thrown, this one is done.
      reader.reject(error);
    }
  }

  #finish(ending: { readonly error: unknown } | "ended"): void {
    if (this.#ending !== undefined && ending === "ended") return;
    this.#ending = ending;
    const readers = this.#readers;
    this.#readers = [];
    for (const reader of readers) this.#settlePendingRead(reader);
  }

  #settlePendingRead({ resolve, reject }: PendingRead<T>): void {
    if (this.#ending === undefined || this.#ending === "ended") {
      resolve({ done: true, value: undefined });
    } else {
      reject(this.#ending.error);
    }
  }
}
