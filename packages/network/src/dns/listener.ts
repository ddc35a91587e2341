/** Listens for DNS queries at one address, over UDP and TCP. */
import { createSocket, type Socket as DatagramSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import type { SocketAddress } from "@sagong/api/meta";
import { errorText, hasCode, hostAndPort, type Logger, TaskGroup } from "@sagong/base";
import { addLengthPrefix, MessageFrameDecoder } from "./message-frames.ts";
import type { Protocol } from "./query.ts";

/** Answers a message. Resolves with undefined if no response must be sent. */
type Answer = (
  message: Buffer,
  protocol: Protocol,
  from: string | undefined,
) => Promise<Buffer | undefined>;

/**
 * Maximum number of datagrams that are answered at the same time. Clients repeat queries that were
 * dropped.
 */
const DATAGRAMS_MAX = 1_000;
const CONNECTIONS_MAX = 256;
/** Idle timeout of TCP connections. RFC 7766 §6.2.3 recommends a few seconds. */
const IDLE_MS = 10_000;
/**
 * Number of attempts to find a free port. A port that the system selects for TCP may be in use for
 * UDP.
 */
const PORT_TRIES = 10;

export class DnsListener {
  readonly address: SocketAddress;
  readonly #datagrams: DatagramSocket;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #answer: Answer;
  readonly #tasks: TaskGroup;

  private constructor(
    { address, datagrams, server }: BoundSockets,
    answer: Answer,
    { logger }: { readonly logger: Logger },
  ) {
    this.address = address;
    this.#datagrams = datagrams;
    this.#server = server;
    this.#answer = answer;
    this.#tasks = new TaskGroup((error, name) => {
      logger.warn("a DNS query was not answered", { over: name, error: errorText(error) });
    });
    datagrams.on("error", (error) => logger.warn("socket failed", { error: errorText(error) }));
    datagrams.on("message", (message, from) => {
      if (this.#tasks.size < DATAGRAMS_MAX) {
        this.#tasks.run("udp", () => this.#answerDatagram(message, from));
      }
    });
    server.maxConnections = CONNECTIONS_MAX;
    server.on("connection", (socket) => this.#tasks.run("tcp", () => this.#serve(socket)));
  }

  /** Starts to listen. Rejects if the address is in use. */
  static async open(
    wanted: SocketAddress,
    answer: Answer,
    dependencies: { readonly logger: Logger },
  ): Promise<DnsListener> {
    return new DnsListener(await bind(wanted), answer, dependencies);
  }

  async close(): Promise<void> {
    const closed = [once(this.#server, "close"), once(this.#datagrams, "close")];
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
    await this.#tasks.settled();
    this.#datagrams.close();
    await Promise.all(closed);
  }

  async #answerDatagram(message: Buffer, { port, address }: AddressInfo): Promise<void> {
    const answer = await this.#answer(message, "udp", address);
    // Errors are ignored: the client is gone.
    if (answer) this.#datagrams.send(answer, port, address, () => {});
  }

  /**
   * Answers the queries of a connection one after the other. Further queries wait in the socket.
   */
  async #serve(socket: Socket): Promise<void> {
    this.#sockets.add(socket);
    socket.setTimeout(IDLE_MS, () => socket.destroy());
    try {
      await pipeline(socket, (chunks) => this.#answerStream(chunks, socket.remoteAddress), socket);
    } catch (error) {
      if (!GONE.some((code) => hasCode(error, code))) throw error;
    } finally {
      this.#sockets.delete(socket);
    }
  }

  async *#answerStream(
    chunks: AsyncIterable<Buffer>,
    from: string | undefined,
  ): AsyncGenerator<Buffer> {
    const frames = new MessageFrameDecoder();
    for await (const chunk of chunks) {
      for (const message of frames.take(chunk)) {
        const answer = await this.#answer(message, "tcp", from);
        if (answer === undefined) return;
        yield addLengthPrefix(answer);
      }
    }
  }
}

/** Error codes for a client that disconnected or was idle for too long. */
const GONE: readonly string[] = ["ECONNRESET", "EPIPE", "ERR_STREAM_PREMATURE_CLOSE", "ABORT_ERR"];

interface BoundSockets {
  readonly address: SocketAddress;
  readonly datagrams: DatagramSocket;
  readonly server: Server;
}

async function bind(wanted: SocketAddress): Promise<BoundSockets> {
  for (let tries = 1; ; tries++) {
    const server = createServer({ allowHalfOpen: true });
    const datagrams = createSocket(wanted.host.includes(":") ? "udp6" : "udp4");
    let isListening = false;
    try {
      server.listen({ ...wanted, exclusive: true });
      await once(server, "listening");
      isListening = true;
      const { port } = server.address() as AddressInfo; // The address of a TCP server is always an object.
      datagrams.bind({ port, address: wanted.host, exclusive: true });
      await once(datagrams, "listening");
      return { address: { host: wanted.host, port }, datagrams, server };
    } catch (error) {
      if (isListening) server.close();
      datagrams.close();
      if (wanted.port === 0 && tries < PORT_TRIES && hasCode(error, "EADDRINUSE")) continue;
      throw new Error(
        `Cannot answer DNS at ${hostAndPort(wanted.host, wanted.port)}: ${errorText(error)}; choose another address`,
        { cause: error },
      );
    }
  }
}
