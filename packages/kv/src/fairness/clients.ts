/**
 * Finds the client of each request, and records the load by client and by key prefix. It also notices
 * a light client. Only then are turns and batches kept short, because that costs
 * a heavy client throughput.
 */
import type { Clock, Counter } from "@sagong/base";
import type { Authenticator, Caller } from "../authentication/authenticator.ts";
import { Client, Connection, type Flow, type Lane, type Owner } from "./client.ts";
import { KeyPrefixes } from "./key-prefixes.ts";
import { type Load, LoadTable } from "./load-table.ts";
import { type Ledger, Ticket } from "./ticket.ts";

interface ClientsParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly authenticator: Pick<Authenticator, "userOf">;
  /** Counts the requests that had to wait. */
  readonly delayed: Counter;
}

export interface RecentLoad {
  readonly seconds: number;
  readonly clients: readonly (readonly [name: string, Load])[];
  /** The prefixes are binary strings. */
  readonly prefixes: readonly (readonly [prefix: string, Load])[];
}

/** Costs are compared over periods of this length. */
const PERIOD_MS = 100;
/** A client or flow is light if another one has cost this many times as much in a period. */
const LIGHT_FACTOR = 8;
/** All clients and flows are light in a period that has cost less than this. */
const CALM_COST = 256 * 1024;
/** A light client or flow counts after this many periods, so single calls and a flood's stragglers do not. */
const LIGHT_PERIODS = 4;
/** A light client or flow counts for this long after its last request. */
const LIGHT_MS = 1_000;
/** A connection is forgotten after one or two such times without a request. */
const IDLE_MS = 1_000;
/** The recent load covers one or two such times. */
const LOAD_MS = 60_000;
const MEMBER = "member";

export class Clients implements Ledger {
  readonly byClient: LoadTable = new LoadTable();
  readonly byPrefix: LoadTable = new LoadTable();
  readonly delayed: Counter;
  readonly clock: ClientsParts["clock"];
  readonly #parts: ClientsParts;
  readonly #prefixes = new KeyPrefixes();
  readonly #clients = new Map<string, Client>();
  /** The owners with a cost in the current period. */
  readonly #active = { clients: new Array<Client>(), flows: new Array<Flow>() };
  /** Consecutive requests usually have the same origin. */
  #last: { origin: unknown; user: string | undefined; connection: Connection } | undefined;
  #light: { readonly owner: Owner; readonly seenMs: number } | undefined;
  #hasLightClient = false;
  #periodMs: number;
  #sweptMs: number;
  #rotatedMs: number;
  #loadSinceMs: number;

  constructor(parts: ClientsParts) {
    this.#parts = parts;
    this.delayed = parts.delayed;
    this.clock = parts.clock;
    const nowMs = parts.clock.monotonicMs();
    this.#periodMs = this.#sweptMs = this.#rotatedMs = this.#loadSinceMs = nowMs;
  }

  get hasLightClient(): boolean {
    return this.#hasLightClient;
  }

  /** Counts a request. An undefined caller is the member itself. */
  admit(caller: Caller | undefined, lane: Lane, key?: Uint8Array): Ticket {
    const ticket = this.ticketOf(caller, lane, key);
    ticket.countRequest();
    return ticket;
  }

  /** Like `admit`, for a request that is already counted. */
  ticketOf(caller: Caller | undefined, lane: Lane, key?: Uint8Array): Ticket {
    this.#advance();
    const connection = this.#connectionOf(caller);
    connection.isUsed = true;
    return new Ticket(this, { caller, connection, lane, prefix: key && this.#prefixes.of(key) });
  }

  addCost(client: Client, flow: Flow, cost: number): void {
    if (cost <= 0) return;
    if (client.cost === 0) this.#active.clients.push(client);
    if (flow.cost === 0) this.#active.flows.push(flow);
    client.cost += cost;
    flow.cost += cost;
  }

  /** Returns the `count` heaviest clients and prefixes. */
  recentLoad(count: number): RecentLoad {
    const seconds = (this.#advance() - this.#loadSinceMs) / 1_000;
    const [clients, prefixes] = [this.byClient.heaviest(count), this.byPrefix.heaviest(count)];
    return { seconds, clients, prefixes };
  }

  #connectionOf(caller: Caller | undefined): Connection {
    const user = caller && this.#parts.authenticator.userOf(caller);
    const origin = caller?.connection ?? caller?.peer;
    const last = this.#last;
    if (last && last.origin === origin && last.user === user) return last.connection;
    const name = user === undefined ? anonymousNameOf(caller) : `user:${user}`;
    const client = this.#clients.get(name) ?? new Client(name);
    if (client.connections.size === 0) this.#clients.set(name, client);
    const connection = client.connections.get(origin) ?? new Connection(client);
    client.connections.set(origin, connection);
    this.#last = { origin, user, connection };
    return connection;
  }

  /** Does the periodic work that is due, and returns the time. An idle member needs no timer for it. */
  #advance(): number {
    const nowMs = this.clock.monotonicMs();
    if (nowMs - this.#periodMs < PERIOD_MS) return nowMs;
    this.#endPeriod(nowMs);
    if (nowMs - this.#sweptMs >= IDLE_MS) this.#forgetIdle(nowMs);
    if (nowMs - this.#rotatedMs >= 2 * LOAD_MS) this.#rotateLoad(nowMs - LOAD_MS);
    if (nowMs - this.#rotatedMs >= LOAD_MS) this.#rotateLoad(nowMs);
    return nowMs;
  }

  #endPeriod(nowMs: number): void {
    const { clients, flows } = this.#active;
    for (const owners of [clients, flows]) {
      const light = judgeOwners(owners.splice(0));
      if (light) this.#light = { owner: light, seenMs: this.#periodMs };
    }
    const { owner, seenMs = 0 } = this.#light ?? {};
    this.#hasLightClient = (owner?.lightPeriods ?? 0) >= LIGHT_PERIODS && nowMs - seenMs < LIGHT_MS;
    this.#periodMs = nowMs;
  }

  #forgetIdle(nowMs: number): void {
    for (const { name, connections } of this.#clients.values()) {
      for (const [origin, connection] of connections) {
        if (!connection.isUsed && connection.holdsNothing) connections.delete(origin);
        connection.isUsed = false;
      }
      if (connections.size === 0) this.#clients.delete(name);
    }
    this.#last = undefined;
    this.#sweptMs = nowMs;
  }

  #rotateLoad(nowMs: number): void {
    this.byClient.rotate();
    this.byPrefix.rotate();
    this.#loadSinceMs = this.#rotatedMs;
    this.#rotatedMs = nowMs;
  }
}

function anonymousNameOf(caller: Caller | undefined): string {
  if (caller?.peer === undefined || caller.isInProcess) return MEMBER;
  return `address:${caller.peer.replaceAll(/^::ffff:(?=\d+\.)|:\d+$/g, "")}`;
}

/** Ends the period of the owners that were active in it. Returns one that has been light for long enough. */
function judgeOwners(owners: readonly Owner[]): Owner | undefined {
  const highest = owners.reduce((most, { cost }) => Math.max(most, cost), 0);
  const isCalm = owners.reduce((sum, { cost }) => sum + cost, 0) < CALM_COST;
  for (const owner of owners) {
    const isLight = isCalm || owner.cost * LIGHT_FACTOR < highest;
    owner.lightPeriods = isLight ? owner.lightPeriods + 1 : 0;
    owner.cost = 0;
  }
  return owners.find(({ lightPeriods }) => lightPeriods >= LIGHT_PERIODS);
}
