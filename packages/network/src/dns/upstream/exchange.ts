/** Sends one query to one server, over UDP or TCP. Rejects if there is no response in time. */
import { createSocket } from "node:dgram";
import { connect } from "node:net";
import type { SocketAddress } from "@sagong/api/meta";
import { type Clock, hostAndPort } from "@sagong/base";
import { addLengthPrefix, MessageFrameDecoder } from "../message-frames.ts";
import type { Protocol } from "../query.ts";

/**
 * Timeout of a query. The resolvers of our clients give up after 5 s, and there may be another
 * server to try.
 */
const LIMIT_MS = 2_000;

export interface UpstreamQuery {
  readonly server: SocketAddress;
  readonly protocol: Protocol;
  /** Query with the ID that the response must have. */
  readonly query: Buffer;
}

/** Sends a query. Only the sender and the ID of the response are checked, not its content. */
export async function sendQuery(
  { server, protocol, query }: UpstreamQuery,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<Buffer> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const abort = (): void => fail(signal.reason as Error); // All abort reasons in this project are Errors.
    const end = (settle: () => void): void => {
      timer.cancel();
      signal.removeEventListener("abort", abort);
      stop();
      settle();
    };
    const fail = (error: Error): void => end(() => reject(error));
    const take = (message: Buffer): void => {
      if (message.length >= 2 && message.readUInt16BE(0) === query.readUInt16BE(0)) {
        end(() => resolve(message));
      }
    };
    const timer = clock.schedule(LIMIT_MS, () =>
      fail(
        new Error(
          `no answer from ${hostAndPort(server.host, server.port)} in ${LIMIT_MS / 1000} s`,
        ),
      ),
    );
    const stop = (protocol === "udp" ? queryOverUdp : queryOverTcp)({ server, query, take, fail });
    signal.addEventListener("abort", abort);
  });
}

interface PendingQuery extends Pick<UpstreamQuery, "server" | "query"> {
  readonly take: (message: Buffer) => void;
  readonly fail: (error: Error) => void;
}

/**
 * Sends the query over UDP. Returns a function that closes the socket. Each query gets its own
 * random port, which helps to protect against forged responses.
 */
function queryOverUdp({ server, query, take, fail }: PendingQuery): () => void {
  const socket = createSocket(server.host.includes(":") ? "udp6" : "udp4");
  let isOpen = true;
  socket.on("message", take);
  socket.on("error", fail);
  socket.on("connect", () => {
    if (isOpen) socket.send(query);
  });
  // A connected socket only receives datagrams from this server, and reports if nothing listens
  // there. No callback is passed, so that a "no route" error goes to the error listener above.
  socket.connect(server.port, server.host);
  return () => {
    if (isOpen) socket.close();
    isOpen = false;
  };
}

function queryOverTcp({ server, query, take, fail }: PendingQuery): () => void {
  const frames = new MessageFrameDecoder();
  const socket = connect(server);
  socket.on("data", (chunk: Buffer) => {
    for (const message of frames.take(chunk)) take(message);
  });
  socket.on("error", fail);
  socket.on("end", () =>
    fail(new Error(`${hostAndPort(server.host, server.port)} ended without an answer`)),
  );
  socket.write(addLengthPrefix(query));
  return () => socket.destroy();
}
