import type { ServerTls } from "../server.ts";
import type { Transport } from "../transport.ts";
import type { HttpHandler } from "./http-exchange.ts";

export interface HttpServerOptions {
  readonly handler: HttpHandler;
  readonly tls?: ServerTls;
  /** Default: `DEFAULT_TRANSPORT`. Here `grpc-js` means node:http2. */
  readonly transport?: Transport | undefined;
  /** Whether handlers may take over connections for other protocols. */
  readonly upgrades?: boolean;
}
