/**
 * HTTPS connections to other machines. They trust this machine's certificate authorities and use
 * its proxies.
 */
import { request as httpRequest } from "node:http";
import { Agent, type AgentOptions, request as httpsRequest, type RequestOptions } from "node:https";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect as connectTls, type ConnectionOptions } from "node:tls";
import { CONNECT_OPTIONS } from "./connect-options.js";
import { type OutgoingSettings, outgoingSettings, proxyCredentials } from "./outgoing-settings.js";

const PROXY_MS_MAX = 30_000;

type OnConnection = (error: Error | null, stream: Duplex) => void;

export interface OutgoingAgentOptions extends AgentOptions {
  /** Timeout for a proxy to connect to the target. Default: 30 seconds. */
  readonly proxyMsMax?: number | undefined;
}

export class OutgoingAgent extends Agent {
  readonly #settings: OutgoingSettings;
  readonly #proxyMsMax: number;

  constructor(
    { proxyMsMax = PROXY_MS_MAX, ...options }: OutgoingAgentOptions = {},
    settings: OutgoingSettings = outgoingSettings(),
  ) {
    super({ ...CONNECT_OPTIONS, ...options });
    this.#settings = settings;
    this.#proxyMsMax = proxyMsMax;
  }

  override createConnection(
    options: RequestOptions,
    callback?: OnConnection,
  ): Duplex | null | undefined {
    const settings = this.#settings;
    const { host, port = 443 } = options;
    const authority = `${host?.includes(":") ? `[${host}]` : host}:${port}`;
    try {
      const secured = settings.withTrustedCas(options);
      const proxy = settings.proxyFor(new URL(`https://${authority}`));
      if (!proxy) return super.createConnection(secured, callback);
      openTunnel(proxy, { authority, settings, msMax: this.#proxyMsMax }).then(
        // Node has prepared these options for `connectTls()`.
        (socket) => callback?.(null, connectTls({ ...(secured as ConnectionOptions), socket })),
        (error: Error) => failConnection(callback, error),
      );
    } catch (error) {
      failConnection(callback, error as Error); // `proxyFor()` throws errors.
    }
    return undefined;
  }
}

/** Node ignores the stream if there is an error. */
function failConnection(callback: OnConnection | undefined, error: Error): void {
  callback?.(error, undefined as unknown as Duplex);
}

/** Asks the proxy to connect to the target (RFC 9110, CONNECT). */
function openTunnel(
  proxy: URL,
  {
    authority,
    settings,
    msMax,
  }: {
    readonly authority: string;
    readonly settings: OutgoingSettings;
    readonly msMax: number;
  },
): Promise<Socket> {
  const isSecure = proxy.protocol === "https:";
  const options = {
    ...CONNECT_OPTIONS,
    method: "CONNECT",
    host: proxy.hostname.replace(/^\[|\]$/g, ""),
    port: proxy.port || (isSecure ? 443 : 80),
    path: authority,
    headers: { host: authority, ...proxyCredentials(proxy) },
    agent: false,
    timeout: msMax,
  } as const;
  return new Promise((resolve, reject) => {
    const request = isSecure
      ? httpsRequest({ ...options, ...settings.withTrustedCas({}) })
      : httpRequest(options);
    const refuse = (why: string): void => {
      // Callers recognize a failure to connect by the name of the system call.
      reject(Object.assign(new Error(`the proxy ${proxy.host} ${why}`), { syscall: "connect" }));
      request.destroy();
    };
    request.once("timeout", () => refuse(`does not answer within ${msMax / 1000} s`));
    request.once("error", reject);
    request.once("connect", ({ statusCode }, socket: Socket) => {
      if (statusCode !== 200) {
        socket.destroy();
        return refuse(`answers status ${statusCode} for ${authority}`);
      }
      socket.setTimeout(0);
      resolve(socket);
    });
    request.end();
  });
}
