/**
 * Callers that wait for a read index (thesis §6.4). All callers of one turn share one request to
 * the leader. The request has a number, its context, which the leader's answer repeats.
 *
 * W1 numbers start at a random value: a late answer to a request from this member's former run must
 * not match a new request, whose reads may have to see more.
 * W2 a reader only joins a request that has not been sent yet.
 */
import { ReadIndexRefusedError } from "../core/errors.ts";
import type { ReadAnswer } from "../core/leader-reads.ts";
import type { LogIndex } from "../core/types.ts";

interface Waiter {
  resolve(index: LogIndex): void;
  reject(error: unknown): void;
}

/** Maximum number of unanswered requests. Beyond this limit, the oldest requests are rejected. */
const MAX_OPEN = 1_000;

export class ReadWaiters {
  readonly #open = new Map<number, Waiter[]>();
  #new: Waiter[] = [];
  #lastContext: number;

  constructor(runId: number) {
    this.#lastContext = runId;
  }

  /** Resolves with the index in the answer to the next request. */
  wait(): Promise<LogIndex> {
    return new Promise((resolve, reject) => {
      this.#new.push({ resolve, reject });
    });
  }

  /**
   * Sends one request for all callers that arrived since the last request. `question` may throw to
   * refuse the request.
   */
  sendRequest(question: (context: number) => void): void {
    if (this.#new.length === 0) return;
    const waiters = this.#new;
    this.#new = [];
    const context = ++this.#lastContext;
    try {
      question(context);
      this.#open.set(context, waiters);
      this.#rejectOldest();
    } catch (error) {
      for (const waiter of waiters) waiter.reject(error);
    }
  }

  answer(answers: readonly ReadAnswer[]): void {
    for (const { context, index } of answers) {
      const waiters = this.#open.get(context) ?? [];
      this.#open.delete(context);
      for (const waiter of waiters) {
        if (index !== undefined) waiter.resolve(index);
        else waiter.reject(new ReadIndexRefusedError("leadership was lost"));
      }
    }
  }

  /** Rejects the requests that were sent to a former leader: they may never be answered. */
  rejectSent(error: ReadIndexRefusedError): void {
    for (const waiter of [...this.#open.values()].flat()) waiter.reject(error);
    this.#open.clear();
  }

  rejectAll(error: ReadIndexRefusedError): void {
    this.rejectSent(error);
    for (const waiter of this.#new) waiter.reject(error);
    this.#new = [];
  }

  /**
   * Rejects the oldest requests. A request that was lost on its way to the leader is never
   * answered, so the caller must retry.
   */
  #rejectOldest(): void {
    for (const [context, waiters] of this.#open) {
      if (this.#open.size <= MAX_OPEN) return;
      this.#open.delete(context);
      for (const waiter of waiters) waiter.reject(new ReadIndexRefusedError("no answer came"));
    }
  }
}
