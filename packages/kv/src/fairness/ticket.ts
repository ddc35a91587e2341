/** One request or stream of a client: its place in the queues, and the account for its work. */
import type { Clock, Counter } from "@sagong/base";
import { EncodedMessage } from "@sagong/rpc";
import type { Caller } from "../authentication/authenticator.ts";
import { StoreError } from "../errors/store-error.ts";
import { type Client, type Connection, type Flow, Lane } from "./client.ts";
import { type LoadTable, MS_COST, REQUEST_COST } from "./load-table.ts";

/** The accounts of all clients. */
export interface Ledger {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly byClient: LoadTable;
  readonly byPrefix: LoadTable;
  readonly delayed: Counter;
  readonly hasLightClient: boolean;
  addCost(client: Client, flow: Flow, cost: number): void;
}

interface TicketFields {
  readonly caller: Caller | undefined;
  readonly connection: Connection;
  readonly lane: Lane;
  readonly prefix: string | undefined;
}

/** Memory of a waiting request, without its bytes. */
const WAITING_OVERHEAD_BYTES = 1_024;
/** Maximum size of a client's waiting requests. Further ones fail with "too many requests". */
const CLIENT_WAITING_BYTES_MAX = 128 * 1024 * 1024;
/** A flow may always queue this much, so that a flood causes no refusal in the client's other flows. */
const FLOW_WAITING_BYTES = 256 * 1024;

export class Ticket {
  readonly caller: Caller | undefined;
  readonly connection: Connection;
  readonly client: Client;
  readonly lane: Lane;
  readonly flow: Flow;
  /** The size of the request, if the transport tells it. */
  bytes: number;
  /** The cost of the work so far. */
  workCost = 0;
  readonly #ledger: Ledger;
  readonly #prefix: string | undefined;

  constructor(ledger: Ledger, { caller, connection, lane, prefix }: TicketFields) {
    this.caller = caller;
    this.connection = connection;
    this.client = connection.client;
    this.lane = lane;
    this.flow = connection.flowOf(lane);
    this.bytes = caller?.encodedRequest?.length ?? 0;
    this.#ledger = ledger;
    this.#prefix = prefix;
  }

  /** The owners of the request, for a `FairQueue`. */
  get path(): readonly unknown[] {
    return [this.client, this.lane, this.flow];
  }

  /** Whether work must be done in short turns. */
  get hasLightClient(): boolean {
    return this.#ledger.hasLightClient;
  }

  /** Whether the client's waiting requests have reached this share of their limit, and this flow adds to them. */
  isBacklogAbove(share: number): boolean {
    const isClientFull = this.client.waitingBytes >= share * CLIENT_WAITING_BYTES_MAX;
    return isClientFull && this.flow.waitingBytes >= FLOW_WAITING_BYTES;
  }

  countRequest(): void {
    const { byClient, byPrefix } = this.#ledger;
    const own = byClient.of(this.client.name);
    own.requests++;
    own.receivedBytes += this.bytes;
    this.#ledger.addCost(this.client, this.flow, REQUEST_COST + this.bytes);
    if (this.#prefix === undefined) return;
    const keys = byPrefix.of(this.#prefix);
    keys.requests++;
    keys.receivedBytes += this.bytes;
  }

  /** Runs work for the request. Charges its time, and its result if that is an encoded answer. */
  measure<T>(work: () => T): T {
    const { clock } = this.#ledger;
    const startedMs = clock.monotonicMs();
    let result: T | undefined;
    try {
      result = work();
      return result;
    } finally {
      this.charge(result, clock.monotonicMs() - startedMs);
    }
  }

  charge(answer: unknown, busyMs = 0): void {
    const sentBytes = answer instanceof EncodedMessage ? answer.byteLength : 0;
    const { byClient, byPrefix } = this.#ledger;
    const own = byClient.of(this.client.name);
    own.busyMs += busyMs;
    own.sentBytes += sentBytes;
    if (this.#prefix !== undefined) {
      const keys = byPrefix.of(this.#prefix);
      keys.busyMs += busyMs;
      keys.sentBytes += sentBytes;
    }
    const cost = busyMs * MS_COST + sentBytes;
    // A rare request runs on cold caches. Its time would make a light client look heavy.
    this.#ledger.addCost(this.client, this.flow, this.lane === Lane.range ? cost : sentBytes);
    this.workCost += cost;
  }

  /** Records watch events. Their receiver sends no requests, so it is neither light nor heavy. */
  countEvents(bytes: number): void {
    this.#ledger.byClient.of(this.client.name).sentBytes += bytes;
  }

  /** Throws `StoreError` if too many of the client's requests wait. */
  beginWait(): void {
    if (this.isBacklogAbove(1)) throw new StoreError("tooManyRequests");
    this.#ledger.delayed.increment();
    this.#addWaiting(this.bytes + WAITING_OVERHEAD_BYTES);
  }

  /** Throws if the caller has left meanwhile. */
  endWait(): void {
    this.#addWaiting(-this.bytes - WAITING_OVERHEAD_BYTES);
    this.throwIfOver();
  }

  throwIfOver(): void {
    // Our own transport creates the signal on its first use, which is slow.
    if (this.caller?.isOver !== false) this.caller?.signal?.throwIfAborted();
  }

  #addWaiting(bytes: number): void {
    this.client.waitingBytes += bytes;
    this.flow.waitingBytes += bytes;
  }
}
