/**
 * A future value for one consumer, which is notified synchronously: there is no microtask between
 * `resolve` and its effect. The value needs one object, while a promise and its reactions need
 * four. Intended for hot paths with thousands of waiting calls. All other code can `await` it like
 * a promise.
 *
 * Invariant: settled once, consumed once. A rejection without a consumer is silent, so the code
 * that creates a deferred must pass it on.
 */
import { assert } from "./assert.ts";

export interface Consumer<T> {
  resolved(value: T): void;
  rejected(error: unknown): void;
}

/** Sees the result before the consumer does. `context` is the value that was passed to `tap`. */
export interface Tap {
  recordSuccess(context: number): void;
  /** Returns the error that the consumer gets. */
  recordError(error: unknown, context: number): unknown;
}

const PENDING = 0;
const RESOLVED = 1;
const REJECTED = 2;

export class Deferred<T> implements PromiseLike<T> {
  #state: typeof PENDING | typeof RESOLVED | typeof REJECTED = PENDING;
  #outcome: unknown;
  #consumer: Consumer<T> | undefined;
  #tap: Tap | undefined;
  #context = 0;

  get isSettled(): boolean {
    return this.#state !== PENDING;
  }

  /** Resolves the value. Has no effect if it is already settled. */
  resolve(value: T): void {
    if (this.#state !== PENDING) return;
    this.#state = RESOLVED;
    this.#outcome = value;
    this.#tap?.recordSuccess(this.#context);
    this.#consumer?.resolved(value);
  }

  /** Rejects the value. Has no effect if it is already settled. */
  reject(error: unknown): void {
    if (this.#state !== PENDING) return;
    this.#state = REJECTED;
    this.#outcome = this.#tap ? this.#tap.recordError(error, this.#context) : error;
    this.#consumer?.rejected(this.#outcome);
  }

  /** Adds the tap. Must be called before the value is consumed, and at most once. */
  tap(tap: Tap, context: number): void {
    assert(this.#tap === undefined, "a deferred is tapped twice");
    if (this.#state === RESOLVED) tap.recordSuccess(context);
    else if (this.#state === REJECTED) this.#outcome = tap.recordError(this.#outcome, context);
    this.#tap = tap;
    this.#context = context;
  }

  consume(consumer: Consumer<T>): void {
    assert(this.#consumer === undefined, "a deferred is consumed twice");
    this.#consumer = consumer;
    if (this.#state === RESOLVED) consumer.resolved(this.#outcome as T); // Guaranteed by the state.
    else if (this.#state === REJECTED) consumer.rejected(this.#outcome);
  }

  // oxlint-disable-next-line unicorn/no-thenable -- It is one: `await` is how others wait for it.
  then<A = T, B = never>(
    onResolved?: ((value: T) => A | PromiseLike<A>) | null,
    onRejected?: ((error: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    const promise = new Promise<T>((resolve, reject) => {
      this.consume({ resolved: resolve, rejected: reject });
    });
    return promise.then(onResolved, onRejected);
  }
}
