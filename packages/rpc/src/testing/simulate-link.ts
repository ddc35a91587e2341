/**
 * Runs a client's and a server's connection over a simulated link, in virtual time. The seed draws
 * delay, bandwidth, direction and the kind of calls. The run checks these promises:
 *
 *   throughput  a transfer takes the time that the link needs, and a few round trips
 *   windows     a window stays near bandwidth times delay
 *   memory      readers that stop hold at most their initial windows and the budget
 *   pings       a server with etcd's ping policy keeps the connection
 */
import { type Random, randomBelow, randomFraction, seededRandom, VirtualClock } from "@sagong/base";
import { ClientConnection } from "../http2/connection/client-connection.ts";
import { DEFAULT_LIMITS, pingLimits } from "../http2/connection/limits.ts";
import { ServerConnection } from "../http2/connection/server-connection.ts";
import { WindowBudget } from "../http2/connection/window-budget.ts";
import { Fifo } from "../http2/fifo.ts";
import { ErrorCode } from "../http2/frames/error-code.ts";

interface Conditions {
  roundTripMs: number;
  readonly bytesPerMs: number;
  readonly isUpload: boolean;
  /** Whether the data is one long stream, or unary calls that follow each other. */
  readonly isStream: boolean;
  /** Whether the connection has first carried data without delay. */
  readonly wasNear: boolean;
}

const MIB = 1024 * 1024;
const VALUE_BYTES = 1_500_000;
const CALLS = 12;
const STREAM_BYTES = 32 * MIB;
/** The round trips in which the windows may still be too small. */
const GROWING_ROUND_TRIPS = 8;
/** A transfer's allowed time, as a multiple of the time that the link needs. */
const SLOWDOWN_MAX = 1.1;
/** The same after the delay has changed, which a receiver notices when the rate has halved. */
const CHANGED_SLOWDOWN_MAX = 2;
/** A stream's allowed window, as a multiple of bandwidth times delay, or of the initial window. */
const WINDOW_FACTOR_MAX = 10;
const SMALL_BUDGET_BYTES = 4 * MIB;
const STALLED_CONNECTIONS = 4;
const CONTENT = new Uint8Array(STREAM_BYTES);
const REQUEST = Object.entries({ ":method": "POST", ":scheme": "http", ":path": "/" }).map(
  ([name, value]) => ({ name, value }),
);
const OK = [{ name: ":status", value: "200" }];

/** Returns the broken promise, or undefined if there is none. */
export function simulateLink(seed: number): string | undefined {
  const random = seededRandom(seed);
  const conditions: Conditions = {
    roundTripMs: drawBetween(random, 2, 200),
    bytesPerMs: 125 * drawBetween(random, 20, 400),
    isUpload: randomBelow(random, 2) === 0,
    isStream: randomBelow(random, 2) === 0,
    wasNear: randomBelow(random, 4) === 0,
  };
  const violation = checkThroughput(conditions) ?? checkMemory(conditions);
  return violation && `${violation}, with ${JSON.stringify(conditions)}`;
}

/** Draws evenly on a logarithmic scale. */
function drawBetween(random: Random, min: number, max: number): number {
  return Math.round(min * (max / min) ** randomFraction(random));
}

function checkThroughput(conditions: Conditions): string | undefined {
  const { roundTripMs, bytesPerMs, isStream, wasNear } = conditions;
  const link = { ...conditions, roundTripMs: wasNear ? 1 : roundTripMs };
  const pair = new Pair(link, new WindowBudget(128 * MIB));
  if (wasNear) pair.transfer(4 * MIB);
  link.roundTripMs = roundTripMs;
  const calls = isStream ? 1 : CALLS;
  const bytes = isStream ? STREAM_BYTES : VALUE_BYTES;
  let tookMs = 0;
  for (let i = 0; i < calls; i++) tookMs += pair.transfer(bytes);
  if (pair.failure) return pair.failure;
  const neededMs = calls * (bytes / bytesPerMs + roundTripMs);
  const allowedMs =
    (wasNear ? CHANGED_SLOWDOWN_MAX : SLOWDOWN_MAX) * neededMs + GROWING_ROUND_TRIPS * roundTripMs;
  if (tookMs > allowedMs) {
    return `the transfer took ${Math.round(tookMs)} ms, expected at most ${Math.round(allowedMs)}`;
  }
  const unreadBytes = pair.stall();
  const allowedBytes =
    WINDOW_FACTOR_MAX * Math.max(bytesPerMs * roundTripMs, DEFAULT_LIMITS.streamWindow);
  if (unreadBytes <= allowedBytes) return undefined;
  return `a stream holds ${unreadBytes} unread bytes, expected at most ${allowedBytes}`;
}

function checkMemory(conditions: Conditions): string | undefined {
  const budget = new WindowBudget(SMALL_BUDGET_BYTES);
  const pairs = Array.from({ length: STALLED_CONNECTIONS }, () => new Pair(conditions, budget));
  let unreadBytes = 0;
  for (const pair of pairs) unreadBytes += pair.stall() + pair.stall();
  const { connectionWindow, streamWindow } = DEFAULT_LIMITS;
  const initialBytes = conditions.isUpload ? connectionWindow : 2 * streamWindow;
  const allowedBytes = pairs.length * initialBytes + SMALL_BUDGET_BYTES;
  if (unreadBytes > allowedBytes) {
    return `readers that stop hold ${unreadBytes} bytes, expected at most ${allowedBytes}`;
  }
  for (const pair of pairs) pair.close();
  if (budget.takenBytes === 0) return undefined;
  return `closed connections keep ${budget.takenBytes} bytes of the budget`;
}

/** A client and a server that run one call at a time. */
class Pair {
  failure: string | undefined;
  readonly #clock = new VirtualClock();
  readonly #link: Conditions;
  readonly #client: ClientConnection;
  readonly #server: ServerConnection;
  readonly #pipes: readonly Pipe[];
  #content: Uint8Array = CONTENT;
  #receivedBytes = 0;
  /** The reader stops after this many bytes. */
  #readBytesMax = 0;
  #endedMs: number | undefined;

  constructor(link: Conditions, windowBudget: WindowBudget) {
    const clock = this.#clock;
    this.#link = link;
    this.#client = new ClientConnection(DEFAULT_LIMITS, { clock, windowBudget });
    const limits = { ...DEFAULT_LIMITS, pings: pingLimits(5_000) };
    this.#server = new ServerConnection(limits, { clock, windowBudget });
    this.#pipes = [
      new Pipe(this.#client, { to: this.#server, link, clock }),
      new Pipe(this.#server, { to: this.#client, link, clock }),
    ];
    this.#run();
  }

  /** Runs one call with `bytes` of content, and returns its duration. */
  transfer(bytes: number): number {
    const startedMs = this.#clock.monotonicMs();
    this.#call(bytes, { readBytesMax: bytes, isReadAtOnce: !this.#link.isStream });
    return (this.#endedMs ?? Number.POSITIVE_INFINITY) - startedMs;
  }

  /** Starts a stream whose reader stops halfway. Returns the bytes that arrive after that. */
  stall(): number {
    this.#call(STREAM_BYTES, { readBytesMax: STREAM_BYTES / 4, isReadAtOnce: false });
    return this.#receivedBytes - this.#readBytesMax;
  }

  close(): void {
    this.#client.close(ErrorCode.noError, "");
    this.#server.close(ErrorCode.noError, "");
  }

  #call(bytes: number, reader: { readBytesMax: number; isReadAtOnce: boolean }): void {
    this.#content = CONTENT.subarray(0, bytes);
    this.#readBytesMax = reader.readBytesMax;
    this.#receivedBytes = 0;
    this.#endedMs = undefined;
    const { isUpload } = this.#link;
    const { isReadAtOnce } = reader;
    const streamId = this.#client.request(REQUEST, { endStream: !isUpload, isReadAtOnce });
    if (isUpload) this.#client.sendAndEnd(streamId, this.#content);
    this.#run();
  }

  /** Runs until nothing is on its way. */
  #run(): void {
    for (;;) {
      this.#handleEvents();
      for (const pipe of this.#pipes) pipe.fill();
      const nextMs = Math.min(...this.#pipes.map((pipe) => pipe.nextArrivalMs));
      if (nextMs === Number.POSITIVE_INFINITY) return;
      this.#clock.advance(nextMs - this.#clock.monotonicMs());
      this.#pipes.find((pipe) => pipe.nextArrivalMs === nextMs)?.deliver();
    }
  }

  #handleEvents(): void {
    const server = this.#server;
    for (const event of server.takeEvents()) {
      if (event.kind === "closed") this.failure ??= `the server closed: ${event.message}`;
      if (event.kind === "data") this.#read(server, event);
      if ((event.kind !== "request" && event.kind !== "data") || !event.endStream) continue;
      server.sendResponseHead(event.streamId, OK, { endStream: false });
      server.sendAndEnd(
        event.streamId,
        this.#content.subarray(0, this.#link.isUpload ? 0 : undefined),
      );
    }
    for (const event of this.#client.takeEvents()) {
      if (event.kind === "closed") this.failure ??= `the client closed: ${event.message}`;
      if (event.kind === "reset") this.failure ??= `a stream was reset with ${event.errorCode}`;
      if (event.kind !== "data") continue;
      this.#read(this.#client, event);
      if (event.endStream) this.#endedMs = this.#clock.monotonicMs();
    }
  }

  #read(reader: Side, { streamId, data }: { streamId: number; data: Uint8Array }): void {
    this.#receivedBytes += data.length;
    if (this.#receivedBytes <= this.#readBytesMax) reader.consume(streamId, data.length);
  }
}

type Side = ClientConnection | ServerConnection;

interface PipeEnds {
  readonly to: Side;
  readonly link: Conditions;
  readonly clock: VirtualClock;
}

/** One direction of the link, with a socket buffer that takes everything. */
class Pipe {
  readonly #from: Side;
  readonly #ends: PipeEnds;
  readonly #parts = new Fifo<{ readonly bytes: Uint8Array; readonly arrivalMs: number }>();
  #first: { readonly bytes: Uint8Array; readonly arrivalMs: number } | undefined;
  #busyUntilMs = 0;

  constructor(from: Side, ends: PipeEnds) {
    this.#from = from;
    this.#ends = ends;
  }

  get nextArrivalMs(): number {
    this.#first ??= this.#parts.shift();
    return this.#first?.arrivalMs ?? Number.POSITIVE_INFINITY;
  }

  fill(): void {
    const { link, clock } = this.#ends;
    while (this.#from.hasOutput) {
      for (const bytes of this.#from.takeOutput()) {
        const startMs = Math.max(this.#busyUntilMs, clock.monotonicMs());
        this.#busyUntilMs = startMs + bytes.length / link.bytesPerMs;
        this.#parts.push({ bytes, arrivalMs: this.#busyUntilMs + link.roundTripMs / 2 });
      }
    }
  }

  deliver(): void {
    if (this.#first) this.#ends.to.receive(this.#first.bytes);
    this.#first = undefined;
  }
}
