/** The page's connection for live updates. Reconnects after an interruption. */
import { type ReadonlySignal, signal } from "@preact/signals";
import {
  STREAM_PROTOCOL,
  type StreamRequest,
  type StreamUpdate,
  TOKEN_PROTOCOL_PREFIX,
} from "../protocol/stream.ts";
import { pageClock } from "./clock.ts";
import { call, CallFailure, currentToken } from "./session.ts";

export type ConnectionState = "connecting" | "open" | "lost" | "signed-out";

interface Subscription {
  request: StreamRequest;
  readonly take: (update: StreamUpdate) => void;
}

export interface SubscriptionHandle {
  /** Has no effect if the request is the same as before. */
  change(request: (id: number) => StreamRequest): void;
  /** Sets the request that is repeated after an interruption, without sending it now. */
  repeat(request: (id: number) => StreamRequest): void;
  /** Sends a request that is not repeated after an interruption. */
  sendOnce(request: (id: number) => StreamRequest): void;
  close(): void;
}

const RETRY_MS = 1_000;

const state = signal<ConnectionState>("connecting");
export const connectionState: ReadonlySignal<ConnectionState> = state;

const parts = new Map<number, Subscription>();
let socket: WebSocket | undefined;
let lastId = 0;

/** Opens a part of the page. `take` gets its updates. */
export function openSubscription(
  request: (id: number) => StreamRequest,
  take: Subscription["take"],
): SubscriptionHandle {
  const id = ++lastId;
  const part = { request: request(id), take };
  parts.set(id, part);
  send(part.request);
  return {
    change: (changed) => {
      const next = changed(id);
      if (JSON.stringify(next) === JSON.stringify(part.request)) return;
      part.request = next;
      send(next);
    },
    repeat: (changed) => {
      part.request = changed(id);
    },
    sendOnce: (message) => send(message(id)),
    close: () => {
      parts.delete(id);
      send({ kind: "close", id });
    },
  };
}

export function connect(): void {
  const protocols = [STREAM_PROTOCOL, `${TOKEN_PROTOCOL_PREFIX}${currentToken() ?? ""}`];
  socket = new WebSocket(`ws://${location.host}/stream`, protocols);
  socket.addEventListener("open", () => {
    state.value = "open";
    for (const { request } of parts.values()) send(request);
  });
  socket.addEventListener("message", ({ data }: MessageEvent<string>) => {
    const update = JSON.parse(data) as StreamUpdate; // The server's format.
    parts.get(update.id)?.take(update);
  });
  socket.addEventListener("close", () => {
    state.value = "lost";
    pageClock.schedule(RETRY_MS, () => void reconnect());
  });
}

/**
 * Browsers do not report why a WebSocket was refused, so an ordinary call is sent to find the
 * reason.
 */
async function reconnect(): Promise<void> {
  try {
    await call("cluster", {});
  } catch (error) {
    if (error instanceof CallFailure && error.status === 401) {
      state.value = "signed-out";
      return;
    }
  }
  connect();
}

function send(request: StreamRequest): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(request));
}
