/**
 * Admits clients' writes to the log. Writes enter at once while the window has room (write-window.ts).
 * Further ones wait here, in fair order, because nothing can overtake within the log.
 *
 * A1 the writes of one flow enter in their order.
 * A2 the only write of a flow passes a full window if it is small.
 * A3 a write that has waited is not proposed after its caller has left.
 * A4 a lost write leaves the window when a later one ends, or when a new leader is known.
 * A5 a backlog never stops the reading of a connection, which also carries renewals and cancellations.
 */
import { type Clock, type Consumer, Deferred } from "@sagong/base";
import { StoreError } from "../errors/store-error.ts";
import { Lane } from "./client.ts";
import { FairQueue } from "./fair-queue.ts";
import type { Ticket } from "./ticket.ts";
import { WriteWindow } from "./write-window.ts";

interface WriteAdmissionParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  /** Runs a callback after the work of the current turn of the event loop. */
  readonly afterCurrent: (callback: () => void) => void;
  readonly clients: { readonly hasLightClient: boolean };
  /** A waiting write fails if no write has succeeded for this long. */
  readonly timeoutMs: number;
}

/** Maximum number of a client's writes that have passed a full window. More connections gain nothing. */
const PASSING_MAX = 16;
/** Large requests wait at the client while it has this share of the backlog at which requests are refused. */
const HOLDING_SHARE = 1 / 2;

class Write<T> extends Deferred<T> implements Consumer<T> {
  readonly ticket: Ticket;
  readonly cost: number;
  readonly propose: () => PromiseLike<T>;
  readonly #onEnd: (write: Write<T>, isApplied: boolean) => void;
  /** The time at which the write was queued, and later the time at which it was proposed. */
  sinceMs = 0;
  costAhead = 0;
  /** The cost of all proposed writes up to this one. */
  position = 0;
  isPassing = false;

  constructor(
    { ticket, cost, propose }: Pick<Write<T>, "ticket" | "cost" | "propose">,
    onEnd: (write: Write<T>, isApplied: boolean) => void,
  ) {
    super();
    this.ticket = ticket;
    this.cost = cost;
    this.propose = propose;
    this.#onEnd = onEnd;
  }

  resolved(response: T): void {
    this.#onEnd(this, true);
    this.resolve(response);
  }

  rejected(error: unknown): void {
    this.#onEnd(this, false);
    this.reject(error);
  }
}

export class WriteAdmission {
  readonly #parts: WriteAdmissionParts;
  readonly #window = new WriteWindow();
  readonly #queue = new FairQueue<Write<unknown>>();
  /** The cost of all proposed writes, and of those that have left the window. */
  #proposedCost = 0;
  #endedCost = 0;
  #appliedMs = Number.NEGATIVE_INFINITY;
  #isAdmitting = false;

  constructor(parts: WriteAdmissionParts) {
    this.#parts = parts;
  }

  /** Calls `propose` now or later. Throws if too many requests wait, or if `propose` throws now. */
  run<T>(ticket: Ticket, cost: number, propose: () => PromiseLike<T>): PromiseLike<T> {
    const write = new Write<unknown>({ ticket, cost, propose }, this.#onEnd);
    const { client, flow, lane } = ticket;
    const isOpen = this.#queue.size === 0 && this.#hasRoom;
    write.isPassing =
      !isOpen && lane === Lane.write && flow.writes === 0 && client.passingWrites < PASSING_MAX;
    if (write.isPassing && client.waitingBytes > 0) client.passedCost += cost;
    if (isOpen || write.isPassing) this.#start(write);
    else this.#enqueue(write);
    return write as PromiseLike<T>; // The write gets the result of `propose`.
  }

  /** The writes in flight may be lost, and their timeouts must not hold up the others. */
  onNewLeader(): void {
    this.#endUpTo(this.#proposedCost);
  }

  get #hasRoom(): boolean {
    return (
      this.#proposedCost - this.#endedCost < this.#window.limit(this.#parts.clients.hasLightClient)
    );
  }

  #start(write: Write<unknown>): void {
    const proposed = write.propose();
    write.sinceMs = this.#parts.clock.monotonicMs();
    write.costAhead = this.#proposedCost - this.#endedCost;
    this.#proposedCost += write.cost;
    write.position = this.#proposedCost;
    this.#count(write, 1);
    if (proposed instanceof Deferred) return proposed.consume(write);
    void proposed.then(
      (response) => write.resolved(response),
      (error: unknown) => write.rejected(error),
    );
  }

  #count({ ticket, isPassing }: Write<unknown>, change: 1 | -1): void {
    ticket.flow.writes += change;
    if (isPassing) ticket.client.passingWrites += change;
  }

  readonly #onEnd = (write: Write<unknown>, isApplied: boolean): void => {
    this.#count(write, -1);
    if (isApplied) {
      this.#appliedMs = this.#parts.clock.monotonicMs();
      const { cost, costAhead, position, sinceMs } = write;
      const costBehind = this.#proposedCost - position;
      this.#window.record({ cost, costAhead, costBehind, latencyMs: this.#appliedMs - sinceMs });
    }
    this.#endUpTo(write.position);
  };

  #endUpTo(position: number): void {
    this.#endedCost = Math.max(this.#endedCost, position);
    if (this.#queue.size === 0 || this.#isAdmitting) return;
    // Results arrive in the middle of a batch's apply, and the next writes should form one batch.
    this.#isAdmitting = true;
    this.#parts.afterCurrent(() => this.#admitWaiting());
  }

  #enqueue(write: Write<unknown>): void {
    const { ticket } = write;
    ticket.beginWait();
    ticket.flow.writes++;
    write.sinceMs = this.#parts.clock.monotonicMs();
    this.#queue.push(ticket.path, write);
    if (!ticket.isBacklogAbove(HOLDING_SHARE)) return;
    ticket.flow.endHold ??= ticket.caller?.connection?.holdLargeRequests();
  }

  #admitWaiting(): void {
    this.#isAdmitting = false;
    while (this.#queue.size > 0 && this.#hasRoom) this.#queue.serveNext(this.#startWaiting);
    if (this.#queue.size === 0) this.#queue.reset();
  }

  readonly #startWaiting = (write: Write<unknown>): number => {
    const { clock, timeoutMs } = this.#parts;
    const { ticket } = write;
    const { client, flow } = ticket;
    const cost = write.cost + client.passedCost;
    client.passedCost = 0;
    flow.writes--;
    try {
      ticket.endWait();
      const stalledMs = clock.monotonicMs() - Math.max(write.sinceMs, this.#appliedMs);
      if (stalledMs >= timeoutMs) throw new StoreError("timeout");
      this.#start(write);
    } catch (error) {
      write.reject(error);
    }
    if (!ticket.isBacklogAbove(HOLDING_SHARE)) {
      flow.endHold?.();
      flow.endHold = undefined;
    }
    return cost;
  };
}
