/**
 * The page's connection, which carries all its data. The server sends a pulse every second, with the
 * state of the API server and the store. Without pulses, the page connects again.
 */
import { type ReadonlySignal, signal } from "@preact/signals";
import {
  type Outages,
  type PartRequest,
  type Pulse,
  STREAM_PROTOCOL,
  type StreamRequest,
  type StreamUpdate,
  TOKEN_PROTOCOL_PREFIX,
} from "../protocol/stream.ts";
import { pageClock, tick } from "./clock.ts";
import { call, CallFailure, currentToken } from "./session.ts";

interface Subscription {
  /** Called again after each interruption. */
  readonly request: () => PartRequest;
  readonly take: (update: StreamUpdate) => void;
}

export interface SubscriptionHandle {
  /** Sends the request again if it has changed. */
  sendChange(): void;
  /** Sends a request that is not repeated after an interruption. */
  sendOnce(request: PartRequest): void;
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

const parts = new Map<number, Subscription>();
let socket: WebSocket | undefined;
let lastId = 0;

/** Opens a part of the page. Pages use `useData()`, which adds the age and the retries. */
export function openSubscription(
  request: Subscription["request"],
  take: Subscription["take"],
): SubscriptionHandle {
  const id = ++lastId;
  let sentText = "";
  const remember = (): PartRequest => {
    const next = request();
    sentText = JSON.stringify(next);
    return next;
  };
  parts.set(id, { request: remember, take });
  send({ ...remember(), id });
  return {
    sendChange: () => {
      if (parts.has(id) && JSON.stringify(request()) !== sentText) send({ ...remember(), id });
    },
    sendOnce: (message) => send({ ...message, id }),
    close: () => {
      if (parts.delete(id)) send({ kind: "close", id });
    },
  };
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
  own.addEventListener("open", () => {
    for (const [id, { request }] of parts) send({ ...request(), id });
  });
  own.addEventListener("message", ({ data }: MessageEvent<string>) => {
    heardMs = pageClock.wallMs();
    silentTicks = 0;
    const update = JSON.parse(data) as StreamUpdate | Pulse; // The server's format.
    if (update.kind !== "pulse") return parts.get(update.id)?.take(update);
    if (JSON.stringify(update.outages) !== JSON.stringify(down.value)) down.value = update.outages;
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

function send(request: StreamRequest): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(request));
}
