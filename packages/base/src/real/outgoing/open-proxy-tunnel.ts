/** Asks a proxy for a TCP connection to a target, by HTTP CONNECT (RFC 9110) or SOCKS5 (RFC 1928). */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { connect, isIP, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { hostAndPort, untilAborted } from "@sagong/base";
import { CONNECT_OPTIONS } from "./connect-options.ts";
import { type OutgoingSettings, proxyCredentials } from "./outgoing-settings.ts";
import { addressOf, type HostAddress, isSocksProxy } from "./proxy-choice.ts";

export interface TunnelOptions {
  readonly settings: OutgoingSettings;
  /** One more authority that may have signed the certificate of an `https://` proxy. */
  readonly ca?: string | undefined;
  /** Timeout for the proxy to connect to the target. Default: 30 seconds. */
  readonly msMax?: number | undefined;
  /** Cancels the attempt. An open tunnel stays open. */
  readonly signal?: AbortSignal | undefined;
}

const PROXY_MS_MAX = 30_000;

export async function openProxyTunnel(
  proxy: URL,
  target: HostAddress,
  options: TunnelOptions,
): Promise<Socket> {
  const { msMax = PROXY_MS_MAX, signal } = options;
  const socket = connectToProxy(proxy, options).setTimeout(msMax).setNoDelay();
  const failure = once(socket, "timeout").then(() => {
    throw proxyError(proxy, `does not answer within ${msMax / 1000} s`);
  });
  const handshake = isSocksProxy(proxy) ? requestBySocks : requestByHttp;
  try {
    await untilAborted(Promise.race([failure, handshake(socket, proxy, target)]), signal);
    return socket.setTimeout(0);
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

function connectToProxy(proxy: URL, { settings, ca }: TunnelOptions): Socket {
  const options = { ...CONNECT_OPTIONS, ...addressOf(proxy) };
  if (proxy.protocol !== "https:") return connect(options);
  const trust = settings.withTrustedCas(ca ? { ca: [...settings.authorities, ca] } : {});
  return connectTls({ ...options, ...trust, servername: isIP(options.host) ? "" : options.host });
}

async function requestByHttp(socket: Socket, proxy: URL, target: HostAddress): Promise<void> {
  const path = hostAndPort(target.host, target.port);
  const headers = { host: path, ...proxyCredentials(proxy) };
  const call = request({ method: "CONNECT", path, headers, createConnection: () => socket });
  const [{ statusCode }] = (await once(call.end(), "connect")) as [IncomingMessage]; // Node's event.
  if (statusCode !== 200) throw proxyError(proxy, `answers status ${statusCode} for ${path}`);
}

async function requestBySocks(socket: Socket, proxy: URL, target: HostAddress): Promise<void> {
  await once(socket, "connect");
  const { SocksClient } = await import("./socks-client.ts"); // Few proxies need it.
  const userId = decodeURIComponent(proxy.username);
  const password = decodeURIComponent(proxy.password);
  await SocksClient.createConnection({
    command: "connect",
    proxy: { ...addressOf(proxy), type: 5, userId, password },
    destination: target,
    existing_socket: socket,
  }).catch(({ message }: Error) => {
    // The library's error has a field with the password, so it does not become the cause.
    throw proxyError(proxy, `fails for ${hostAndPort(target.host, target.port)}: ${message}`);
  });
}

/** Callers recognize a failure to connect by the name of the system call. */
function proxyError(proxy: URL, why: string): Error {
  return Object.assign(new Error(`the proxy ${proxy.host} ${why}`), { syscall: "connect" });
}
