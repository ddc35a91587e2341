import { createHttp2Server } from "./http2/server/http2-server.ts";
import type { RpcServer } from "./server.ts";
import { DEFAULT_TRANSPORT } from "./transport.ts";
import type { HttpServerOptions } from "./http/http-server-options.ts";
import { createNodeHttp2ServerOf } from "./http/node-http2-server.ts";

/** Creates a server for HTTP/1.1 and HTTP/2 on one port. */
export function createHttpServer(options: HttpServerOptions): RpcServer {
  const { handler, tls, transport, upgrades = false } = options;
  switch (transport ?? DEFAULT_TRANSPORT) {
    case "http2":
      return createHttp2Server({ services: [], http: handler, upgrades, ...(tls ? { tls } : {}) });
    case "grpc-js":
      return createNodeHttp2ServerOf(options);
  }
}
