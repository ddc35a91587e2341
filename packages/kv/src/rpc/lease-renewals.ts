/**
 * A stream of lease renewals. They are answered in the order of the requests. The leader answers
 * each one immediately. A follower forwards many renewals to the leader at the same time, and sends
 * several answers together.
 */
import { Outbox } from "@sagong/rpc";
import type { LeaseKeepAliveRequest, LeaseKeepAliveResponse } from "../gen/rpc.ts";

/** Renews one lease. Throws or rejects if the renewal is refused. */
export type Renew = (
  request: LeaseKeepAliveRequest,
) => LeaseKeepAliveResponse | Promise<LeaseKeepAliveResponse>;

/** Maximum number of unanswered renewals of one stream. Above it, no further request is read. */
const UNDER_WAY_MAX = 128;

/** The stream ends after the last request or the first refusal. */
export function streamRenewals(
  requests: AsyncIterable<LeaseKeepAliveRequest>,
  renew: Renew,
): Outbox<LeaseKeepAliveResponse> {
  return new RenewalStream(renew).start(requests);
}

type Answer = { readonly response: LeaseKeepAliveResponse } | { readonly error: unknown };

class RenewalStream {
  readonly #renew: Renew;
  readonly #outbox: Outbox<LeaseKeepAliveResponse>;
  /** The answers, oldest renewal first. An element is undefined until its answer has arrived. */
  #answers: (Answer | undefined)[] = [];
  /** Number of the first answer, counted from the beginning of the stream. */
  #first = 0;
  #onRoom: (() => void) | undefined;

  constructor(renew: Renew) {
    this.#renew = renew;
    this.#outbox = new Outbox({
      onRoom: () => this.#wake(),
      onClosed: () => this.#wake(),
    });
  }

  start(requests: AsyncIterable<LeaseKeepAliveRequest>): Outbox<LeaseKeepAliveResponse> {
    void this.#receive(requests);
    return this.#outbox;
  }

  /** Never rejects. */
  async #receive(requests: AsyncIterable<LeaseKeepAliveRequest>): Promise<void> {
    try {
      for await (const request of requests) {
        this.#startRenewal(request);
        while (this.#isFull && !this.#outbox.isClosed) await this.#waitForRoom();
        if (this.#outbox.isClosed) return;
      }
      while (this.#answers.length > 0 && !this.#outbox.isClosed) await this.#waitForRoom();
      this.#outbox.end();
    } catch (error) {
      this.#outbox.abandon(error);
    }
  }

  get #isFull(): boolean {
    return this.#answers.length + this.#outbox.waitingCount >= UNDER_WAY_MAX;
  }

  #startRenewal(request: LeaseKeepAliveRequest): void {
    const renewed = this.#tryRenew(request);
    if ("response" in renewed && this.#answers.length === 0) {
      this.#outbox.send([renewed.response]);
      return;
    }
    const number = this.#first + this.#answers.length;
    if (!("promise" in renewed)) {
      this.#answers.push(renewed);
      this.#sendReadyResponses();
      return;
    }
    this.#answers.push(undefined);
    renewed.promise.then(
      (response) => this.#setAnswer(number, { response }),
      (error: unknown) => this.#setAnswer(number, { error }),
    );
  }

  #tryRenew(
    request: LeaseKeepAliveRequest,
  ): Answer | { readonly promise: Promise<LeaseKeepAliveResponse> } {
    try {
      const renewed = this.#renew(request);
      return renewed instanceof Promise ? { promise: renewed } : { response: renewed };
    } catch (error) {
      return { error };
    }
  }

  #setAnswer(number: number, answer: Answer): void {
    this.#answers[number - this.#first] = answer;
    if (number === this.#first) this.#sendReadyResponses();
  }

  /** Sends all answers up to the first one that is missing. */
  #sendReadyResponses(): void {
    const responses: LeaseKeepAliveResponse[] = [];
    let count = 0;
    for (const answer of this.#answers) {
      if (!answer) break;
      count++;
      if ("error" in answer) {
        this.#outbox.send(responses);
        this.#outbox.fail(answer.error);
        return;
      }
      responses.push(answer.response);
    }
    this.#answers = this.#answers.slice(count);
    this.#first += count;
    this.#outbox.send(responses);
    this.#wake();
  }

  #waitForRoom(): Promise<void> {
    return new Promise((resolve) => {
      this.#onRoom = resolve;
    });
  }

  #wake(): void {
    this.#onRoom?.();
    this.#onRoom = undefined;
  }
}
