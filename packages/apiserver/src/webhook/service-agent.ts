/**
 * HTTPS connections to the cluster's services. This machine's DNS cannot resolve their URLs, such
 * as `https://name.namespace.svc:port`. Connections are reused for requests with the same
 * certificates and CAs.
 */
import { Agent, type RequestOptions } from "node:https";
import type { Duplex } from "node:stream";
import { outgoingSettings, startTls } from "@sagong/base/real";

export interface ServicePort {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

/** Connects to a port of the service, without TLS. Rejects if there is no endpoint. */
export type ConnectToService = (service: ServicePort, signal: AbortSignal) => Promise<Duplex>;

const IDLE_CONNECTIONS = 8;
const SERVICE_PORT = 443;

export class ServiceAgent extends Agent {
  readonly #connect: ConnectToService;
  readonly #closing = new AbortController();

  constructor(connect: ConnectToService) {
    super({ keepAlive: true, maxFreeSockets: IDLE_CONNECTIONS });
    this.#connect = connect;
  }

  override createConnection(
    options: RequestOptions,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    const servername = options.host ?? "";
    const [name = "", namespace = ""] = servername.split(".");
    const port = Number(options.port ?? SERVICE_PORT);
    const { ca, cert, key, rejectUnauthorized = true } = options;
    const tls = outgoingSettings().withTrustedCas({
      servername,
      rejectUnauthorized,
      ...(ca ? { ca } : {}),
      ...(cert && key ? { cert, key } : {}),
    });
    this.#connect({ name, namespace, port }, this.#closing.signal).then(
      (socket) => {
        const secured = startTls(socket, tls);
        // Without this, the connection would remain half open, and the next request on it would never arrive.
        socket.once("end", () => setImmediate(() => secured.destroy()));
        callback?.(null, secured);
      },
      // Node.js ignores the stream if there is an error.
      (error: Error) => callback?.(error, undefined as unknown as Duplex),
    );
  }

  override destroy(): void {
    this.#closing.abort();
    super.destroy();
  }
}
