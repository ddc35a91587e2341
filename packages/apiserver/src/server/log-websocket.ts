/** Sends a byte stream over a WebSocket, one message per part (apiserver, pkg/util/wsstream/stream.go). */
import type { Readable } from "node:stream";
import { ApiError } from "@sagong/api";
import { headerValues } from "@sagong/client/rest";
import { acceptWebsocket } from "@sagong/client/streaming";
import type { HttpRequest } from "@sagong/rpc";
import { protocolsWithoutToken } from "../authentication/bearer-tokens.ts";

const BINARY = "binary.k8s.io";
/** Messages contain base64 text, for clients that cannot read binary data. */
const BASE64 = "base64.binary.k8s.io";
const PROTOCOLS: readonly string[] = [BINARY, BASE64];
/** Clients have nothing to send, so their messages are ignored. */
const MAX_MESSAGE_BYTES = 1_024;

/**
 * The protocol that the client requests. Undefined if the client names none, which means binary.
 * Throws `ApiError` if no requested protocol is supported.
 */
export function protocolOfStream({ headers }: HttpRequest): string | undefined {
  const wanted = headerValues(protocolsWithoutToken(headers["sec-websocket-protocol"] ?? ""));
  if (wanted.length === 0) return undefined;
  const protocol = wanted.find((one) => PROTOCOLS.includes(one));
  if (protocol !== undefined) return protocol;
  const why = `requested protocol(s) are not supported: [${wanted.join(" ")}]; supports [${PROTOCOLS.join(" ")}]`;
  throw new ApiError("Forbidden", why);
}

/** Resolves when the body has ended or the client has disconnected. `protocol` comes from `protocolOfStream()`. */
export async function sendOverSocket(
  body: Readable,
  request: HttpRequest,
  protocol: string | undefined,
): Promise<void> {
  const socket = await acceptWebsocket(request, { protocol, maxMessageBytes: MAX_MESSAGE_BYTES });
  if (!socket) return void body.destroy();
  const over = discardMessages(socket.messages).then(() => body.destroy());
  const parts = body.iterator({ destroyOnReturn: true });
  await socket.send(Buffer.alloc(0)); // Tells the client that the stream has begun.
  try {
    for await (const part of parts as AsyncIterable<Buffer>)
      await socket.send(protocol === BASE64 ? part.toString("base64") : part);
  } catch {
    // The client or the source has disconnected. The stream ends incomplete.
  }
  socket.close();
  await over;
}

async function discardMessages(messages: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const _message of messages);
}
