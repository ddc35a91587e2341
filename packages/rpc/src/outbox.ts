/**
 * The responses of a handler that sends when something happens, not when it is asked: a watch, or
 * keepalives. A handler returns it in place of an async generator, and other code can iterate it
 * like one. A transport that supports it attaches itself. It then gets messages at once, several in
 * one call, without a promise for each.
 *
 *     handler ──send──▶ outbox ──port.send──▶ transport          while the transport keeps up
 *                          └── waits here ──resume──▶ transport  while it does not
 *
 * The outbox accepts every message. A handler that may be faster than its client must check
 * `isBlocked` and `waitingBytes`, and pause.
 *
 * O1 messages are delivered in order, followed by the end or the failure.
 * O2 `onClosed` is called once, however the call ends. Nothing is sent after it.
 */
import { EncodedMessage } from "./message/encoded-message.ts";
import { RpcError, StatusCode } from "./status.ts";

/** The interface of a transport that accepts responses. */
export interface OutboxPort {
  /** Sends all messages, in order. Returns false if the outbox must wait for `resume`. */
  send(messages: readonly unknown[]): boolean;
  end(): void;
  fail(error: unknown): void;
}

/** Sees the result of the call before the client does. */
export interface OutboxObserver {
  /** Called with the number of messages that the handler has sent, and the size of the encoded ones. */
  sent?(count: number, encodedBytes: number): void;
  ended(): void;
  /** Returns the error that the client gets. */
  failed(error: unknown): unknown;
}

export interface OutboxListeners {
  /** The transport accepts messages again, and the outbox is empty. */
  onRoom?(): void;
  /** The call is over, for any reason. */
  onClosed?(): void;
}

/** Maximum number of messages that are passed directly to a transport that keeps up. More are sent in portions. */
const DIRECT_MESSAGES_MAX = 16;
/**
 * Size of a portion in bytes. A transport copies messages that it cannot send yet. Messages that
 * stay in the outbox can be shared between streams.
 */
const PORTION_BYTES = 64 * 1024;
/** Overhead per message. Also the assumed size of a message that is not encoded yet. */
const MESSAGE_OVERHEAD_BYTES = 128;

export class Outbox<T> implements AsyncIterable<T | EncodedMessage> {
  readonly #listeners: OutboxListeners;
  #observer: OutboxObserver | undefined;
  #port: OutboxPort | undefined;
  #waiting: unknown[] = [];
  /** Position of the first message that was not passed on. */
  #head = 0;
  #waitingBytes = 0;
  #isBlocked = true;
  #ending: { readonly error: unknown } | "ended" | undefined;
  #isClosed = false;

  constructor(listeners: OutboxListeners = {}) {
    this.#listeners = listeners;
  }

  /** Whether the transport is behind or not attached yet. New messages then wait here. */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  get waitingCount(): number {
    return this.#waiting.length - this.#head;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  // ── For the handler ──────────────────────────────────────────────────────────────────────────

  /** Sends all messages at once. The list itself is not kept, but the messages must not change any more. */
  send(messages: readonly (T | EncodedMessage)[]): void {
    if (this.#isClosed || this.#ending !== undefined || messages.length === 0) return;
    this.#observer?.sent?.(messages.length, messages.reduce(addEncodedBytes, 0));
    if (this.#port && !this.#isBlocked && messages.length <= DIRECT_MESSAGES_MAX) {
      if (!this.#port.send(messages)) this.#isBlocked = true;
      return;
    }
    for (const message of messages) {
      this.#waiting.push(message);
      this.#waitingBytes += bytesOf(message);
    }
    this.#drain();
  }

  /** Ends the call with ok, after the waiting messages. */
  end(): void {
    this.#finish("ended");
  }

  /** Ends the call with `error`, after the waiting messages. */
  fail(error: unknown): void {
    this.#finish({ error });
  }

  /** Ends the call with `error` at once. Waiting messages are dropped. */
  abandon(error: unknown): void {
    this.#forgetWaiting();
    this.#isBlocked = false;
    this.fail(error);
  }

  /** Adds an observer between the handler and the transport. Only one is supported. */
  observe(observer: OutboxObserver): void {
    this.#observer = observer;
  }

  // ── For the transport ────────────────────────────────────────────────────────────────────────

  /** Attaches the transport. Can be called once. Waiting messages are passed on at once. */
  attach(port: OutboxPort): void {
    this.#port = port;
    this.resume();
  }

  /** Must be called when the port accepts messages again. */
  resume(): void {
    if (!this.#port || this.#isClosed) return;
    this.#isBlocked = false;
    this.#drain();
    if (this.#isBlocked) return;
    if (this.#ending === undefined) this.#listeners.onRoom?.();
    else this.#finishIfDrained();
  }

  /** Closes the outbox because something other than the handler has ended the call. */
  close(error: unknown): void {
    if (this.#isClosed) return;
    this.#observer?.failed(error);
    this.#markClosed();
  }

  [Symbol.asyncIterator](): AsyncIterator<T | EncodedMessage> {
    return new OutboxIterator<T>(this);
  }

  /** Passes on waiting messages in portions, until the port is full. */
  #drain(): void {
    while (this.#port && !this.#isBlocked && this.#head < this.#waiting.length) {
      const begin = this.#head;
      let bytes = 0;
      while (this.#head < this.#waiting.length && bytes < PORTION_BYTES) {
        bytes += bytesOf(this.#waiting[this.#head++]);
      }
      const isWhole = begin === 0 && this.#head === this.#waiting.length;
      const portion = isWhole ? this.#waiting : this.#waiting.slice(begin, this.#head);
      this.#waitingBytes -= bytes;
      if (this.#head === this.#waiting.length) this.#forgetWaiting();
      else if (this.#head > this.#waiting.length / 2) this.#dropHead();
      if (!this.#port.send(portion)) this.#isBlocked = true;
    }
  }

  #dropHead(): void {
    this.#waiting = this.#waiting.slice(this.#head);
    this.#head = 0;
  }

  #forgetWaiting(): void {
    this.#waiting = [];
    this.#head = 0;
    this.#waitingBytes = 0;
  }

  #finish(ending: { readonly error: unknown } | "ended"): void {
    if (this.#isClosed || this.#ending !== undefined) return;
    this.#ending = ending;
    if (!this.#isBlocked) this.#finishIfDrained();
  }

  #finishIfDrained(): void {
    const ending = this.#ending;
    const port = this.#port;
    if (!port || this.#isClosed || ending === undefined) return;
    this.#markClosed();
    if (ending === "ended") {
      this.#observer?.ended();
      port.end();
    } else {
      port.fail(this.#observer ? this.#observer.failed(ending.error) : ending.error);
    }
  }

  #markClosed(): void {
    this.#isClosed = true;
    this.#forgetWaiting();
    this.#listeners.onClosed?.();
  }
}

/**
 * Returns one message per call of `next`. The outbox is blocked while an unrequested message is
 * waiting.
 */
class OutboxIterator<T> implements AsyncIterator<T | EncodedMessage>, OutboxPort {
  readonly #outbox: Outbox<T>;
  #messages: (T | EncodedMessage)[] = [];
  #position = 0;
  #ending: { readonly error: unknown } | "ended" | undefined;
  #asked: PromiseWithResolvers<IteratorResult<T | EncodedMessage>> | undefined;

  constructor(outbox: Outbox<T>) {
    this.#outbox = outbox;
    outbox.attach(this);
  }

  next(): Promise<IteratorResult<T | EncodedMessage>> {
    if (this.#position === this.#messages.length && this.#messages.length > 0) {
      this.#messages = [];
      this.#position = 0;
      this.#outbox.resume();
    }
    const asked = Promise.withResolvers<IteratorResult<T | EncodedMessage>>();
    this.#asked = asked;
    this.#settlePendingNext();
    return asked.promise;
  }

  return(): Promise<IteratorResult<T | EncodedMessage>> {
    this.#outbox.close(new RpcError(StatusCode.cancelled, "the client cancelled the call"));
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }

  send(messages: readonly unknown[]): boolean {
    // The outbox only contains messages that were passed to its `send`.
    this.#messages.push(...(messages as readonly (T | EncodedMessage)[]));
    this.#settlePendingNext();
    return false;
  }

  end(): void {
    this.#ending ??= "ended";
    this.#settlePendingNext();
  }

  fail(error: unknown): void {
    this.#ending ??= { error };
    this.#settlePendingNext();
  }

  #settlePendingNext(): void {
    const asked = this.#asked;
    if (!asked) return;
    if (this.#position < this.#messages.length) {
      this.#asked = undefined;
      // The condition above keeps the position in range.
      const value = this.#messages[this.#position++] as T | EncodedMessage;
      asked.resolve({ done: false, value });
    } else if (this.#ending !== undefined) {
      this.#asked = undefined;
      if (this.#ending === "ended") asked.resolve({ done: true, value: undefined });
      else asked.reject(this.#ending.error);
    }
  }
}

function bytesOf(message: unknown): number {
  return addEncodedBytes(MESSAGE_OVERHEAD_BYTES, message);
}

function addEncodedBytes(bytes: number, message: unknown): number {
  return bytes + (message instanceof EncodedMessage ? message.byteLength : 0);
}
