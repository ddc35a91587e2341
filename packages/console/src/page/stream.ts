/**
 * The page's connection, which carries all its data. The server sends a pulse every second, with the
 * state of the API server and the store. Without pulses, the page connects again.
 */
import { type ReadonlySignal, signal } from "@preact/signals";
import type { Outages } from "../protocol/age.ts";
import {
  type PartKind,
  type PartMessage,
  type Requests,
  type Updates,
  STREAM_PROTOCOL,
  type StreamRequest,
  type StreamUpdate,
  TOKEN_PROTOCOL_PREFIX,
} from "../protocol/stream.ts";
import { pageClock, tick } from "./clock.ts";
import { call, CallFailure, currentToken } from "./session.ts";

interface Subscriber<K extends PartKind> {
  /** Revision of an earlier state. Default: now. */
  readonly at?: number | undefined;
  /** Called again after each interruption. */
  request(): Requests[K];
  take(update: Updates[K]): void;
  /** The part has ended. */
  fail(reason: string, isRefusal: boolean): void;
}

export interface Subscription<K extends PartKind> {
  /** The message is lost during an interruption. */
  send(message: PartMessage<K>): void;
  close(): void;
}

const RETRY_MS = 1_000;
const PING_TIMEOUT_MS = 3_000;
/** Counted in ticks and not in time, so that a busy page does not blame the connection. */
const MAX_SILENT_TICKS = 6;
const LOST = "the console does not answer. Is “sagong console” still running?";

const down = signal<Outages>({});
const signedOut = signal(false);
export const outages: ReadonlySignal<Outages> = down;
export const isSignedOut: ReadonlySignal<boolean> = signedOut;

const parts = new Map<number, Subscriber<PartKind> & { readonly kind: PartKind }>();
let socket: WebSocket | undefined;
let lastId = 0;

/** Opens a part of the page. Pages use `useData()`, which adds the age and the retries. */
export function openSubscription<K extends PartKind>(
  kind: K,
  subscriber: Subscriber<K>,
): Subscription<K> {
  const id = ++lastId;
  parts.set(id, { ...subscriber, kind });
  open(id);
  return { send: (message) => send({ kind: "message", id, message }), close: () => close(id) };
}

export function connect(): void {
  const protocols = [STREAM_PROTOCOL, `${TOKEN_PROTOCOL_PREFIX}${currentToken() ?? ""}`];
  const own = new WebSocket(`ws://${location.host}/stream`, protocols);
  socket = own;
  let heardMs = pageClock.wallMs();
  let silentTicks = 0;
  const lose = (): void => {
    own.removeEventListener("close", lose);
    own.close();
    stopCounting();
    const outage = { reason: LOST, sinceMs: heardMs };
    down.value = { cluster: outage, store: outage };
    pageClock.schedule(RETRY_MS, () => void reconnect());
  };
  const stopCounting = tick.subscribe(() => {
    if (silentTicks++ >= MAX_SILENT_TICKS) lose();
  });
  own.addEventListener("close", lose);
  own.addEventListener("open", () => parts.keys().forEach(open));
  own.addEventListener("message", ({ data }: MessageEvent<string>) => {
    heardMs = pageClock.wallMs();
    silentTicks = 0;
    take(JSON.parse(data) as StreamUpdate); // The server's format.
  });
}

/**
 * An ordinary call comes first. Browsers do not report why a WebSocket was refused, and they delay
 * new ones after many failures.
 */
async function reconnect(): Promise<void> {
  try {
    await call("ping", {}, { signal: AbortSignal.timeout(PING_TIMEOUT_MS) });
    connect();
  } catch (error) {
    if (error instanceof CallFailure && error.status === 401) signedOut.value = true;
    else pageClock.schedule(RETRY_MS, () => void reconnect());
  }
}

function take(message: StreamUpdate): void {
  if (message.kind === "pulse") {
    if (JSON.stringify(message.outages) !== JSON.stringify(down.value))
      down.value = message.outages;
    return;
  }
  const part = parts.get(message.id);
  if (message.kind === "update") return part?.take(message.update);
  close(message.id);
  part?.fail(message.reason, message.kind === "refused");
}

function open(id: number): void {
  const part = parts.get(id);
  if (part) send({ kind: part.kind, id, at: part.at, request: part.request() });
}

function close(id: number): void {
  if (parts.delete(id)) send({ kind: "close", id });
}

function send(request: StreamRequest): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(request));
}
