/**
 * Shares the main thread between clients. Requests run at once until they have used the budget of a
 * turn of the event loop. Further ones wait for a later turn, in fair order.
 */
import { Lane } from "./client.ts";
import { FairQueue } from "./fair-queue.ts";
import { MS_COST, REQUEST_COST } from "./load-table.ts";
import type { Ticket } from "./ticket.ts";

interface TurnsParts {
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly clients: { readonly hasLightClient: boolean };
}

/** The budget while a light client needs short waits. */
const SHORT_TURN_COST = MS_COST;
/** The budget otherwise. Long turns need fewer writes to sockets. */
const LONG_TURN_COST = 16 * MS_COST;
/** Gets of one connection run in groups. A write to the socket for each would cost more than the get. */
const GROUP_GETS_MAX = 32;

export class Turns {
  readonly #parts: TurnsParts;
  readonly #queue = new FairQueue<() => void>();
  /** Cost since the last pause. It spans several turns if there is little work, which saves a timer in each. */
  #spentCost = 0;
  #isPaused = false;

  constructor(parts: TurnsParts) {
    this.#parts = parts;
  }

  /** Runs the work now or later, and charges its time and its answer. Throws if too many requests wait. */
  run<T>(ticket: Ticket, work: () => T | Promise<T>): T | Promise<T> {
    if (!this.#isPaused) return this.#runNow(ticket, work);
    ticket.beginWait();
    return new Promise((resolve, reject) => {
      this.#groupOf(ticket).push(() => {
        try {
          ticket.endWait();
          resolve(this.#runNow(ticket, work));
        } catch (error) {
          reject(error);
        }
      });
    });
  }

  /** Returns a waiting group of the ticket's flow that has room. */
  #groupOf(ticket: Ticket): (() => void)[] {
    const { flow, lane } = ticket;
    if (flow.waitingGroup && flow.waitingGroup.length < GROUP_GETS_MAX) return flow.waitingGroup;
    const group: (() => void)[] = [];
    if (lane === Lane.get) flow.waitingGroup = group;
    this.#queue.push(ticket.path, () => {
      if (flow.waitingGroup === group) flow.waitingGroup = undefined;
      for (const start of group) start();
    });
    return group;
  }

  get #isSpent(): boolean {
    const budget = this.#parts.clients.hasLightClient ? SHORT_TURN_COST : LONG_TURN_COST;
    return this.#spentCost >= budget;
  }

  #runNow<T>(ticket: Ticket, work: () => T): T {
    const before = ticket.workCost;
    try {
      return ticket.measure(work);
    } finally {
      this.#spentCost += REQUEST_COST + ticket.workCost - before;
      if (!this.#isPaused && this.#isSpent) this.#pause();
    }
  }

  #pause(): void {
    this.#isPaused = true;
    this.#parts.defer(() => this.#runWaiting());
  }

  #runWaiting(): void {
    const serve = (start: () => void): number => {
      const before = this.#spentCost;
      start();
      return this.#spentCost - before;
    };
    this.#spentCost = 0;
    while (this.#queue.size > 0 && !this.#isSpent) this.#queue.serveNext(serve);
    if (this.#isSpent) return this.#pause();
    this.#queue.reset();
    this.#isPaused = false;
  }
}
