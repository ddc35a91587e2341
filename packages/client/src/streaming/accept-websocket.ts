/** Accepts a WebSocket on the connection of an HTTP request, with methods to read and send messages. */
import type { HttpRequest } from "@sagong/rpc";
import type { WebSocket } from "ws";
import { completeHandshake, type HandshakeOptions } from "./websocket-handshake.ts";

export interface AcceptedSocket {
  /** Ends when the client disconnects. */
  readonly messages: AsyncIterable<Uint8Array>;
  /** Resolves when the message was sent, or immediately if the client has disconnected. */
  send(message: string | Uint8Array): Promise<void>;
  /** `reason` says what was wrong with the client's messages. */
  close(reason?: string): void;
}

/** Code for a message that the server does not accept (RFC 6455, 7.4.1). */
const POLICY_VIOLATION = 1_008;
/** Maximum length of a reason in a close frame. */
const REASON_BYTES_MAX = 123;

/** Number of messages buffered before the socket is paused. */
const WAITING_MESSAGES_MAX = 16;

/**
 * `request` must have a connection that can be taken over. If the handshake is invalid, sends the
 * error response and resolves with undefined.
 */
export async function acceptWebsocket(
  request: HttpRequest,
  options: HandshakeOptions,
): Promise<AcceptedSocket | undefined> {
  const connection = request.takeConnection?.();
  if (!connection) throw new Error("the request has no connection to take");
  const socket = await completeHandshake({ request, connection }, options);
  if (!socket) return undefined;
  socket.on("error", () => socket.terminate()); // `close` ends the messages.
  return {
    messages: messagesOf(socket),
    send: (message) => new Promise((resolve) => socket.send(message, () => resolve())),
    close: (reason) => {
      if (reason === undefined) return socket.close();
      const ascii = reason.replaceAll(/[^ -~]/g, "?"); // Each character has one byte.
      socket.close(POLICY_VIOLATION, ascii.slice(0, REASON_BYTES_MAX));
    },
  };
}

/** Starts to receive immediately, and buffers messages until they are read. */
function messagesOf(socket: WebSocket): AsyncIterable<Uint8Array> {
  const waiting: Uint8Array[] = [];
  let isOver = false;
  let wake: (() => void) | undefined;
  socket.on("message", (data: Buffer) => {
    waiting.push(data);
    if (waiting.length >= WAITING_MESSAGES_MAX) socket.pause();
    wake?.();
  });
  socket.on("close", () => {
    isOver = true;
    wake?.();
  });
  return (async function* () {
    for (;;) {
      const message = waiting.shift();
      if (message) {
        if (waiting.length === 0) socket.resume();
        yield message;
      } else if (isOver) {
        return;
      } else {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    }
  })();
}
