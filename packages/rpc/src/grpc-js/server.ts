/**
 * Serves `ServiceImplementation`s with @grpc/grpc-js, the reference implementation for our own
 * engine. The listener, TLS and connection limits are ours; grpc-js gets established connections.
 */
import { setMaxListeners } from "node:events";
import type {
  ConnectionInjector,
  handleClientStreamingCall,
  handleBidiStreamingCall,
  handleServerStreamingCall,
  handleUnaryCall,
  Server as GrpcServer,
  ServiceDefinition,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";
import { realClock } from "@sagong/base/real";
import type { ServiceImplementation } from "../handler.ts";
import { respondNotFound } from "../http/http-exchange.ts";
import { adaptHttpHandler, adaptUpgrades } from "../http/node-exchange.ts";
import { ConnectionListener, type Http2Socket } from "../listener/connection-listener.ts";
import { encodeMessage } from "../message/encoded-message.ts";
import type {
  ListenAddress,
  ListenRequest,
  RpcServer,
  RpcServerOptions,
  Traffic,
} from "../server.ts";
import { grpcJs } from "./library.ts";
import { adaptClientStream, adaptDuplex, adaptServerStream, adaptUnary } from "./server-calls.ts";

const DEFAULT_MAX_REQUEST_BYTES = 2 * 1024 * 1024;
const DEFAULT_GRACE_MS = 5_000;

export function createGrpcJsServer(options: RpcServerOptions): RpcServer {
  return new GrpcJsServer(options);
}

class GrpcJsServer implements RpcServer {
  readonly #grpc: GrpcServer;
  readonly #injector: ConnectionInjector;
  readonly #listener: ConnectionListener;
  readonly #closing = new AbortController();

  constructor(options: RpcServerOptions) {
    // Every open stream has a listener on this signal.
    setMaxListeners(0, this.#closing.signal);
    const { compressionAlgorithms, Server, ServerCredentials } = grpcJs();
    this.#grpc = new Server({
      "grpc.max_receive_message_length": options.maxRequestBytes ?? DEFAULT_MAX_REQUEST_BYTES,
      "grpc.max_send_message_length": -1,
      "grpc.max_concurrent_streams": options.streamsMax ?? 0xffffffff,
      ...(options.keepalive && options.keepalive.silenceMs > 0
        ? {
            "grpc.keepalive_time_ms": options.keepalive.silenceMs,
            "grpc.keepalive_timeout_ms": options.keepalive.answerMs,
          }
        : {}),
      "grpc-node.max_session_memory": 1024,
      // Disables call statistics that nobody reads.
      "grpc.enable_channelz": 0,
      ...(options.responseCompression === "gzip"
        ? { "grpc.default_compression_algorithm": compressionAlgorithms.gzip }
        : {}),
    });
    for (const service of options.services) this.#add(service);
    this.#injector = this.#grpc.createConnectionInjector(ServerCredentials.createInsecure());
    const clock = realClock();
    this.#listener = new ConnectionListener(
      {
        tls: options.tls,
        connectionsMax: options.connectionsMax,
        onFull: options.onFull,
        http1: options.http1 ?? adaptHttpHandler(options.http ?? respondNotFound, { clock }),
        upgrade:
          options.http && options.upgrades ? adaptUpgrades(options.http, { clock }) : undefined,
        ...(options.upgradeProtocols ? { upgradeProtocols: options.upgradeProtocols } : {}),
        http2: (connection) => this.#serve(connection),
      },
      { clock },
    );
  }

  listen(address: ListenRequest): Promise<ListenAddress> {
    return this.#listener.listen(address);
  }

  traffic(): Traffic {
    return this.#listener.traffic();
  }

  async close(graceMs: number = DEFAULT_GRACE_MS): Promise<void> {
    this.#closing.abort(new Error("server closed"));
    this.#injector.drain(graceMs);
    this.#grpc.tryShutdown(() => {}); // Refuses new calls. The listener limits the time.
    await this.#listener.close(graceMs);
    this.#grpc.forceShutdown();
  }

  #serve({ socket, first }: Http2Socket): void {
    if (first.length > 0) socket.unshift(first);
    this.#injector.injectConnection(socket);
  }

  #add({ descriptor, handlers }: ServiceImplementation): void {
    const definition: Record<string, ServiceDefinition[string]> = {};
    const implementation: Record<string, UntypedServiceImplementation[string]> = {};
    const closing = this.#closing.signal;
    for (const [name, method] of Object.entries(descriptor.methods)) {
      const handler = handlers[name];
      const requestStream = method.kind === "client-stream" || method.kind === "duplex";
      const responseStream = method.kind === "server-stream" || method.kind === "duplex";
      definition[name] = {
        path: method.path,
        requestStream,
        responseStream,
        requestSerialize: toBuffer((message: unknown) => encodeMessage(method.request, message)),
        // Decoded later, where errors are converted to statuses: grpc-js would hide the reason.
        requestDeserialize: (bytes: Buffer) => bytes,
        responseSerialize: toBuffer((message: unknown) => encodeMessage(method.response, message)),
        responseDeserialize: (bytes: Buffer) => method.response.decode(bytes),
      };
      if (typeof handler !== "function") continue; // grpc-js answers Unimplemented.
      const context = { method, handler, closing };
      switch (method.kind) {
        case "unary":
          implementation[name] = adaptUnary(context) as handleUnaryCall<unknown, unknown>;
          break;
        case "server-stream":
          implementation[name] = adaptServerStream(context) as handleServerStreamingCall<
            unknown,
            unknown
          >;
          break;
        case "duplex":
          implementation[name] = adaptDuplex(context) as handleBidiStreamingCall<unknown, unknown>;
          break;
        case "client-stream":
          implementation[name] = adaptClientStream(context) as handleClientStreamingCall<
            unknown,
            unknown
          >;
          break;
      }
    }
    this.#grpc.addService(definition, implementation);
  }
}

function toBuffer(encode: (message: unknown) => Uint8Array): (message: unknown) => Buffer {
  return (message) => {
    const bytes = encode(message);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  };
}
