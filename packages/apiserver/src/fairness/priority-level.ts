/**
 * One priority level, with seats for running requests and queues for waiting requests. If no
 * request is waiting and a seat is free, admitting a request costs only two additions.
 *
 * F1 The next request comes from the queue that has received the fewest seats since it began to wait.
 * F2 A level can always use its nominal seats. In addition it may borrow unused lendable seats of other
 *    levels. A lender gets its seats back immediately, so more seats than exist may be in use until the
 *    borrowing requests end.
 */
import type { PriorityLevelConfiguration } from "@sagong/api/gen/flowcontrol-v1";
import { pickQueuesForFlow } from "./shuffle-sharding.ts";

export interface QueuedRequest {
  readonly flowSchema: string;
  readonly distinguisher: string;
  readonly seats: number;
  readonly arrivedMs: number;
  readonly go: () => void;
}

interface Queue {
  readonly requests: QueuedRequest[];
  /**
   * The number of seats that this queue has received. When a queue starts waiting, its count is set
   * to match the other queues.
   */
  given: number;
}

export type Refusal = "concurrency-limit" | "queue-full";

export class PriorityLevel {
  readonly name: string;
  configuration: PriorityLevelConfiguration;
  nominalSeats = 0;
  seatsInUse = 0;
  executing = 0;
  waiting = 0;
  dispatched = 0;
  rejected = 0;
  timedOut = 0;
  cancelled = 0;
  #queues: Queue[] = [];
  #given = 0;

  constructor(configuration: PriorityLevelConfiguration) {
    this.name = configuration.metadata.name ?? "";
    this.configuration = configuration;
  }

  get isExempt(): boolean {
    return this.configuration.spec?.type === "Exempt";
  }

  get shares(): number {
    const { exempt, limited } = this.configuration.spec ?? {};
    return (exempt ?? limited)?.nominalConcurrencyShares ?? 0;
  }

  /** Seats that other levels may borrow now. */
  get unusedLendable(): number {
    const { exempt, limited } = this.configuration.spec ?? {};
    const percent = (exempt ?? limited)?.lendablePercent ?? 0;
    const lendable = Math.round((this.nominalSeats * percent) / 100);
    return Math.max(0, Math.min(lendable, this.nominalSeats - this.seatsInUse));
  }

  get borrowed(): number {
    return this.isExempt ? 0 : Math.max(0, this.seatsInUse - this.nominalSeats);
  }

  get borrowingLimit(): number {
    const percent = this.configuration.spec?.limited?.borrowingLimitPercent;
    return percent === undefined ? Infinity : Math.round((this.nominalSeats * percent) / 100);
  }

  get queues(): readonly { readonly requests: readonly QueuedRequest[] }[] {
    return this.#queues;
  }

  /** Adds the request to the shortest of the queues that are assigned to its flow. */
  enqueue(request: QueuedRequest): Refusal | undefined {
    const queuing = this.configuration.spec?.limited?.limitResponse?.queuing;
    if (!queuing) return "concurrency-limit";
    const { queues = 64, handSize = 8, queueLengthLimit = 50 } = queuing;
    while (this.#queues.length < queues) this.#queues.push({ requests: [], given: 0 });
    const flow = `${request.flowSchema}\0${request.distinguisher}`;
    let shortest: Queue | undefined;
    for (const index of pickQueuesForFlow(flow, handSize, queues)) {
      const queue = this.#queues[index];
      if (queue && queue.requests.length < (shortest?.requests.length ?? Infinity))
        shortest = queue;
    }
    if (!shortest || shortest.requests.length >= queueLengthLimit) return "queue-full";
    if (shortest.requests.length === 0) shortest.given = Math.max(shortest.given, this.#given);
    shortest.requests.push(request);
    this.waiting++;
    return undefined;
  }

  /** The next request to start, without removing it. */
  peek(): QueuedRequest | undefined {
    return this.#nextQueue()?.requests[0];
  }

  dequeue(): QueuedRequest | undefined {
    const queue = this.#nextQueue();
    const request = queue?.requests.shift();
    if (!queue || !request) return undefined;
    this.waiting--;
    this.#given = queue.given;
    queue.given += request.seats;
    return request;
  }

  /** Returns false if the request is no longer waiting. */
  removeRequest(request: QueuedRequest): boolean {
    for (const { requests } of this.#queues) {
      const at = requests.indexOf(request);
      if (at < 0) continue;
      requests.splice(at, 1);
      this.waiting--;
      return true;
    }
    return false;
  }

  #nextQueue(): Queue | undefined {
    let next: Queue | undefined;
    for (const queue of this.#queues)
      if (queue.requests.length > 0 && queue.given < (next?.given ?? Infinity)) next = queue;
    return next;
  }
}
