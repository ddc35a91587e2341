/**
 * The client's side of the simulated network: an rpc `Channel`. Like our channel over sockets it
 * has one connection, which is opened by the first call, and opened again if it is lost. If a
 * connection breaks, its open calls end as unavailable. A call without an answer waits for its own
 * timeout.
 */
import { type Clock, errorText, type Timer } from "@sagong/base";
import {
  type CallOptions,
  type Channel,
  type DuplexCall,
  type EncodedMessage,
  type MethodDescriptor,
  RpcError,
  StatusCode,
} from "@sagong/rpc";
import { encodeMessage } from "@sagong/rpc/message";
import type { AnyMethod } from "@sagong/rpc";
import type { ConnectionResource, Connection } from "./connection.ts";
import { HalfStream, type HalfStreamCarrier } from "./half-stream.ts";
import type { Host, Port, ServedMethod } from "./network-node.ts";
import { type OpenServerCall, serveStream, serveUnary } from "./server-call.ts";

export interface SimulatedChannelOptions {
  readonly port: Port;
  /** The client's clock, for timeouts. */
  readonly clock: Clock;
  /** Returns the current connection, or opens a new one. */
  readonly connect: () => Connection;
  readonly carrier: MessageInterceptor;
}

/**
 * Inspects messages, and decides how a faulty link may treat the messages that clients stream to a
 * server.
 */
export interface MessageInterceptor {
  /** Whether the link may lose, duplicate or reorder the messages of this method. */
  isLoose(method: AnyMethod): boolean;
  /** Whether a duplicate of this message is harmless. */
  isRepeatable(bytes: Uint8Array): boolean;
  /** Called for each message from a server. */
  onServerMessage(bytes: Uint8Array): void;
  /**
   * Called for each message to a server. The returned function is called with what happened to the
   * message.
   */
  onClientMessage(
    method: AnyMethod,
    connection: Connection,
    bytes: Uint8Array,
  ): ((isLost: boolean) => void) | undefined;
}

/** One call on the client's side. It ends once: by an answer, an error or a cancellation. */
class ClientCall implements ConnectionResource {
  readonly connection: Connection;
  server: OpenServerCall | undefined;
  readonly #fail: (error: RpcError) => void;
  #timer: Timer | undefined;
  #signal: AbortSignal | undefined;
  #isOver = false;

  constructor(
    connection: Connection,
    { clock }: Pick<SimulatedChannelOptions, "clock">,
    { timeoutMs, signal }: CallOptions,
    fail: (error: RpcError) => void,
  ) {
    this.connection = connection;
    this.#fail = fail;
    connection.clientCalls.add(this);
    if (timeoutMs !== undefined) {
      this.#timer = clock.schedule(timeoutMs, () =>
        this.cancel(new RpcError(StatusCode.deadlineExceeded, "Deadline exceeded")),
      );
    }
    if (signal?.aborted) this.#cancelled();
    else if (signal) {
      this.#signal = signal;
      signal.addEventListener("abort", this.#cancelled, { once: true });
    }
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Ends the call. Returns false if it was already over. */
  markDone(): boolean {
    if (this.#isOver) return false;
    this.#isOver = true;
    this.connection.clientCalls.delete(this);
    this.#timer?.cancel();
    this.#signal?.removeEventListener("abort", this.#cancelled);
    return true;
  }

  breakWith(error: RpcError): void {
    if (this.markDone()) this.#fail(error);
  }

  /** Cancels the call from the client's side. The server is told. */
  cancel(error: RpcError): void {
    if (!this.markDone()) return;
    this.connection.sendToServer(0, () => this.server?.breakWith(error));
    this.#fail(error);
  }

  readonly #cancelled = (): void =>
    this.cancel(new RpcError(StatusCode.cancelled, "the call was cancelled"));
}

export class SimulatedChannel implements Channel {
  readonly #options: SimulatedChannelOptions;
  #connection: Connection | undefined;
  #isClosed = false;

  constructor(options: SimulatedChannelOptions) {
    this.#options = options;
  }

  unary<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const connection = this.#ensureConnection();
      const bytes = encodeMessage(method.request, request);
      const call = new ClientCall(connection, this.#options, options, reject);
      if (call.isOver) return;
      const told = this.#options.carrier.onClientMessage(method, connection, bytes);
      const refuse = (error: RpcError): void =>
        connection.sendToClient(0, () => {
          if (call.markDone()) reject(error);
        });
      const answer = (response: Uint8Array): void => {
        this.#options.carrier.onServerMessage(response);
        connection.sendToClient(response.length, () => {
          if (call.markDone()) resolve(method.response.decode(response));
        });
      };
      connection.sendToServer(bytes.length, (host) => {
        told?.(false);
        const served = this.#findMethodOrRefuse(host, method, refuse);
        const metadata = options.metadata ?? {};
        if (!served) return;
        call.server = serveUnary(connection, served, { bytes, metadata }, { answer, refuse });
      });
    });
  }

  async *serverStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): AsyncGenerator<Response> {
    const call = this.#stream(method, options);
    call.up.push(encodeMessage(method.request, request));
    call.up.finish("ended");
    yield* call.responses;
  }

  /** Not supported: neither etcd's API nor ours has client streams. */
  clientStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "client-stream">,
  ): Promise<Response> {
    return Promise.reject(
      new RpcError(
        StatusCode.unimplemented,
        `Cannot call ${method.path}: the simulated network carries no client streams`,
      ),
    );
  }

  duplex<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    options: CallOptions = {},
  ): DuplexCall<Request, Response> {
    const { up, call, responses } = this.#stream(method, options);
    const waiting: (() => void)[] = [];
    up.onRoom = () => {
      for (const wake of waiting.splice(0)) wake();
    };
    return {
      send: async (request) => {
        const bytes = encodeMessage(method.request, request);
        while (!up.hasRoom && !call.isOver) {
          await new Promise<void>((resolve) => waiting.push(resolve));
        }
        if (call.isOver) throw new RpcError(StatusCode.unavailable, "the call has ended");
        up.push(bytes);
      },
      end: () => up.finish("ended"),
      cancel: () => {
        // Callers cancel even calls that they have read to the end. The check avoids creating
        // thousands of errors that nobody sees.
        if (!call.isOver) call.cancel(new RpcError(StatusCode.cancelled, "the call was cancelled"));
      },
      responses,
    };
  }

  close(): Promise<void> {
    this.#isClosed = true;
    this.#connection?.closeAtClient("the channel was closed");
    return Promise.resolve();
  }

  #ensureConnection(): Connection {
    if (this.#isClosed) throw new RpcError(StatusCode.unavailable, "the channel was closed");
    if (!this.#connection?.isUsable) this.#connection = this.#options.connect();
    return this.#connection;
  }

  #findMethodOrRefuse(
    host: Host,
    method: AnyMethod,
    refuse: (error: RpcError) => void,
  ): ServedMethod | undefined {
    const { port } = this.#options;
    const served = host.findMethod(port, method.path);
    if (served) return served;
    const what = `The server does not implement the method ${method.path}`;
    refuse(
      host.listensOn(port)
        ? new RpcError(StatusCode.unimplemented, what)
        : new RpcError(StatusCode.unavailable, "the server is closing"),
    );
    return undefined;
  }

  #stream<Request, Response>(
    method: MethodDescriptor<Request, Response>,
    options: CallOptions,
  ): {
    readonly up: HalfStream;
    readonly call: ClientCall;
    readonly responses: AsyncIterable<Response>;
  } {
    const connection = this.#ensureConnection();
    const down = new HalfStream(this.#responseCarrier(connection));
    const over: { wake?: () => void } = {};
    const call = new ClientCall(connection, this.#options, options, (error) => {
      down.close({ error });
      over.wake?.();
    });
    const up = new HalfStream(this.#requestCarrier(method, call));
    over.wake = () => up.onRoom?.();
    if (!call.isOver) {
      const refuse = (error: RpcError): void =>
        connection.sendToClient(0, () => call.breakWith(error));
      connection.sendToServer(0, (host) => {
        const served = this.#findMethodOrRefuse(host, method, refuse);
        if (!served) return;
        call.server = serveStream(connection, served, { up, down }, options.metadata ?? {});
      });
    }
    return { up, call, responses: responsesOf(method, call, down) };
  }

  #requestCarrier(method: AnyMethod, call: ClientCall): HalfStreamCarrier {
    const { connection } = call;
    const { carrier } = this.#options;
    const isLoose = carrier.isLoose(method);
    let isFirst = true;
    return {
      forward: (bytes, reader) => {
        if (call.isOver) return;
        const told = carrier.onClientMessage(method, connection, bytes);
        const arrive = (): void => {
          told?.(false);
          reader.arrive(bytes);
        };
        // The first message of a stream identifies the sender, and must not be lost.
        if (!isLoose || isFirst || !connection.isLossyToServer) {
          connection.sendToServer(bytes.length, arrive);
        } else {
          connection.sendLossyToServer(bytes.length, arrive, {
            lost: () => {
              told?.(true);
              reader.lost();
            },
            isRepeatable: () => carrier.isRepeatable(bytes),
          });
        }
        isFirst = false;
      },
      forwardEnd: (deliver) => {
        if (!call.isOver) connection.sendToServer(0, deliver);
      },
      back: (deliver) => connection.sendToClient(0, deliver),
    };
  }

  #responseCarrier(connection: Connection): HalfStreamCarrier {
    return {
      forward: (bytes, reader) => {
        this.#options.carrier.onServerMessage(bytes);
        connection.sendToClient(bytes.length, () => reader.arrive(bytes));
      },
      forwardEnd: (deliver) => connection.sendToClient(0, deliver),
      back: (deliver) => connection.sendToServer(0, deliver),
    };
  }
}

async function* responsesOf<Response>(
  { response }: MethodDescriptor<unknown, Response> | AnyMethod,
  call: ClientCall,
  down: HalfStream,
): AsyncGenerator<Response> {
  try {
    yield* down.messages<Response>(response);
    call.markDone();
  } catch (error) {
    call.markDone();
    throw error instanceof RpcError ? error : new RpcError(StatusCode.internal, errorText(error));
  } finally {
    if (!call.isOver)
      call.cancel(new RpcError(StatusCode.cancelled, "the client cancelled the call"));
  }
}
