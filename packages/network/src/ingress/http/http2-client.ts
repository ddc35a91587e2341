/**
 * Sends requests to endpoints over HTTP/2, for example for gRPC. Each endpoint has one
 * connection with many streams.
 */
import { type ClientHttp2Session, connect, constants, type OutgoingHttpHeaders } from "node:http2";
import { Readable } from "node:stream";
import type { Clock } from "@sagong/base";
import type { SocketEndpoint } from "../routes/service-endpoints.ts";
import { tlsOptionsOf } from "./endpoint-connection.ts";
import {
  ANSWER_MS,
  type SendRequest,
  AttemptError,
  CONNECT_MS,
  STREAM_MS,
  type UpstreamRequest,
} from "./endpoint-response.ts";
import { RESPONSE_ROLES } from "../http1/message/field-roles.ts";
import { headersOf, scanHeaders } from "./http2-headers.ts";

const IDLE_MS = 60_000;

export class Http2Client {
  readonly #sessions = new Map<string, ClientHttp2Session>();
  /** Sessions that have connected successfully at least once. */
  readonly #connected = new WeakSet<ClientHttp2Session>();
  readonly #clock: Clock;

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  readonly ask: SendRequest = (endpoint, request, receiver) => {
    const session = this.#sessionTo(endpoint, request.timeouts?.connectMs);
    const { body, cancellation } = request;
    const { sendMs, readMs } = request.timeouts ?? {};
    // `close` ends the body before it resets the stream. The server would take a part for the whole.
    const upload = body instanceof Readable ? new AbortController() : undefined;
    const cancel = (): void =>
      upload && !sent.writableEnded ? upload.abort() : sent.close(constants.NGHTTP2_CANCEL);
    const sent = session.request(requestHeadersOf(request), {
      endStream: body === undefined,
      ...(upload && { signal: upload.signal }),
    });
    let isLate = false;
    let hasAnswered = false;
    let trailers = "";
    cancellation.onCancel = cancel;
    const defaultMs = isGrpcCall(request) ? STREAM_MS : ANSWER_MS;
    // One timer serves both directions. It has the longer timeout until the request is sent.
    sent.once("finish", () => hasAnswered || sent.setTimeout(readMs ?? defaultMs));
    sent.setTimeout(Math.max((body && sendMs) ?? 0, readMs ?? defaultMs), () => {
      isLate = true;
      cancel();
    });
    if (Buffer.isBuffer(body)) sent.end(body);
    else if (body && this.#connected.has(session)) body.pipe(sent);
    else if (body) session.once("connect", () => body.pipe(sent));
    sent.once("response", ({ ":status": status = 502, ...given }, flags) => {
      sent.setTimeout(readMs ?? STREAM_MS);
      const { lines: received, hasDate, length: announced } = scanHeaders(given, RESPONSE_ROLES);
      hasAnswered = true;
      // gRPC sends an error as headers that end the stream. Clients need them in the same form.
      const isEmpty = (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0;
      if (isEmpty) sent.resume();
      receiver.onAnswer({
        status,
        lines: received,
        hasDate,
        length: announced,
        body: isEmpty ? Buffer.alloc(0) : sent,
        trailers: () => trailers,
      });
    });
    sent.once("trailers", (given) => {
      trailers = scanHeaders(given, RESPONSE_ROLES).lines;
    });
    let error: Error | undefined;
    sent.on("error", (cause) => {
      error = cause;
    });
    sent.once("close", () => {
      if (body && !Buffer.isBuffer(body)) body.unpipe(sent);
      if (hasAnswered) return;
      // The request did not reach the server: there was no connection, or the server reports that
      // it has not processed the request. In the second case a body has already been read and
      // cannot be sent again.
      const isUntouched =
        !this.#connected.has(session) ||
        (sent.rstCode === constants.NGHTTP2_REFUSED_STREAM && !(body instanceof Readable));
      const wasTaken = isUntouched ? "no" : "maybe";
      const cause = error ?? new Error("the stream was closed");
      receiver.onFailure(endpoint, new AttemptError(cause, { wasTaken, isLate }));
    });
  };

  close(): void {
    for (const session of this.#sessions.values()) session.destroy();
  }

  #sessionTo(
    { key, address, port, tls }: SocketEndpoint,
    connectMs = CONNECT_MS,
  ): ClientHttp2Session {
    const there = this.#sessions.get(key);
    if (there && !there.closed && !there.destroyed) return there;
    const host = address.includes(":") ? `[${address}]` : address;
    const session = connect(`${tls ? "https" : "http"}://${host}:${port}`, {
      ...(tls && tlsOptionsOf(tls, "h2")),
      settings: { enablePush: false },
    });
    this.#sessions.set(key, session);
    const timer = this.#clock.schedule(connectMs, () => {
      session.destroy(new Error("no connection in time"));
    });
    session.once("connect", () => {
      this.#connected.add(session);
      timer.cancel();
    });
    session.setTimeout(IDLE_MS, () => session.close());
    const forget = (): void => {
      if (this.#sessions.get(key) === session) this.#sessions.delete(key);
    };
    session.on("goaway", forget);
    session.on("error", forget); // Each stream reports the error.
    session.once("close", () => {
      timer.cancel();
      forget();
    });
    return session;
  }
}

function requestHeadersOf({ method, path, lines, length }: UpstreamRequest): OutgoingHttpHeaders {
  const { host, ...headers } = headersOf(lines);
  return {
    ...headers,
    ...(length === undefined ? {} : { "content-length": length }),
    ":method": method,
    ":path": path,
    ":authority": String(host),
    ...(method === "POST" ? { te: "trailers" } : {}), // gRPC requires this header.
  };
}

/**
 * Whether the request is a gRPC call. A gRPC server may send nothing until it has its first
 * message.
 */
function isGrpcCall({ lines }: UpstreamRequest): boolean {
  return String(headersOf(lines)["content-type"] ?? "").startsWith("application/grpc");
}
