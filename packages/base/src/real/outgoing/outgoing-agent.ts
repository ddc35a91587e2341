/**
 * HTTPS connections to other machines. They trust this machine's certificate authorities and use
 * its proxies.
 */
import { Agent, type AgentOptions, type RequestOptions } from "node:https";
import type { Duplex } from "node:stream";
import type { ConnectionOptions } from "node:tls";
import { CONNECT_OPTIONS } from "./connect-options.ts";
import { openProxyTunnel } from "./open-proxy-tunnel.ts";
import { type OutgoingSettings, outgoingSettings } from "./outgoing-settings.ts";
import { addressOf } from "./proxy-choice.ts";
import { startTls } from "./start-tls.ts";

type OnConnection = (error: Error | null, stream: Duplex) => void;

export interface OutgoingAgentOptions extends AgentOptions {
  /** Timeout for a proxy to connect to the target. Default: 30 seconds. */
  readonly proxyMsMax?: number | undefined;
}

export class OutgoingAgent extends Agent {
  readonly #settings: OutgoingSettings;
  readonly #proxyMsMax: number | undefined;

  constructor(
    { proxyMsMax, ...options }: OutgoingAgentOptions = {},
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
      const url = new URL(`https://${authority}`);
      const proxy = settings.proxyFor(url);
      if (!proxy) return super.createConnection(secured, callback);
      openProxyTunnel(proxy, addressOf(url), { settings, msMax: this.#proxyMsMax }).then(
        // Node has prepared these options for `tls.connect()`.
        (socket) => callback?.(null, startTls(socket, secured as ConnectionOptions)),
        (error: Error) => failConnection(callback, error),
      );
    } catch (error) {
      failConnection(callback, error as Error); // `proxyFor()` throws errors.
    }
    return undefined;
  }
}

/** Node ignores the stream if there is an error. */
export function failConnection(callback: OnConnection | undefined, error: Error): void {
  callback?.(error, undefined as unknown as Duplex);
}
