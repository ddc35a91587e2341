import { createGrpcJsServer } from "./grpc-js/server.ts";
import { createHttp2Server } from "./http2/server/http2-server.ts";
import type { RpcServer, RpcServerOptions } from "./server.ts";
import { DEFAULT_TRANSPORT } from "./transport.ts";

/** Creates a server on the transport that the options select. */
export function createServer(options: RpcServerOptions): RpcServer {
  switch (options.transport ?? DEFAULT_TRANSPORT) {
    case "http2":
      return createHttp2Server(options);
    case "grpc-js":
      return createGrpcJsServer(options);
  }
}
