/**
 * The sockets of a member: for clients (gRPC and plain HTTP on one port), for peers, and for
 * metrics. Opens either all sockets or none, and closes them in the order of a graceful shutdown.
 */
import { once } from "node:events";
import { lstat, unlink } from "node:fs/promises";
import { connect } from "node:net";
import { errorText, hasCode, hostAndPort, ifExists } from "@sagong/base";
import {
  createServer,
  type HttpHandler,
  type RpcServer,
  type ServerKeepalive,
  type ServerTls,
  type ServiceImplementation,
  type UnauthenticatedLimits,
  type Traffic,
  type Transport,
} from "@sagong/rpc";
import { isHttps, type StoreUrl } from "../config/store-url.ts";

export interface ListenerOptions {
  /** Two URLs with the same address, one with http and one with https, share a port. */
  readonly urls: readonly StoreUrl[];
  /** The TLS settings for https URLs. */
  readonly tls?: ServerTls | undefined;
  /** The flag with the URLs, for error messages. */
  readonly flag: string;
  readonly services: readonly ServiceImplementation[];
  readonly http?: HttpHandler;
  readonly maxRequestBytes: number;
  readonly transport?: Transport | undefined;
  readonly streamsMax?: number | undefined;
  readonly keepalive?: ServerKeepalive | undefined;
  readonly reusesPort?: boolean | undefined;
  /** Whether only this process's user and root may connect to loopback addresses without TLS. */
  readonly isPrivate?: boolean | undefined;
  /** Default: as many connections as the process may have. */
  readonly connectionsMax?: number | undefined;
  readonly strangers?: UnauthenticatedLimits | undefined;
  /** Called for each connection that is refused because there are too many. */
  readonly onFull?: (connections: number) => void;
}

/** The member cannot listen on a URL. The message names the flag and the solution. */
export class ListenError extends Error {
  override readonly name: string = "ListenError";
}

export interface Listener {
  /** Contains the actual port if the flag's port was 0. */
  readonly urls: readonly string[];
  traffic(): Traffic;
  close(graceMs: number): Promise<void>;
}

const LOOPBACK = /^(?:127\.[\d.]+|::1|localhost)$/;

/**
 * Hosts that Go binds otherwise than Node. Without a host, Node listens on both families if the
 * machine has IPv6. It would bind `localhost` to whichever address the resolver names first.
 */
const BOUND_HOSTS: ReadonlyMap<string, string> = new Map([
  ["0.0.0.0", ""],
  ["localhost", "127.0.0.1"],
]);

export const NO_TRAFFIC: Traffic = { receivedBytes: 0, sentBytes: 0 };

export async function listen(options: ListenerOptions): Promise<Listener> {
  const server = createServer({
    services: options.services,
    maxRequestBytes: options.maxRequestBytes,
    transport: options.transport,
    streamsMax: options.streamsMax,
    keepalive: options.keepalive,
    onFull: options.onFull,
    connectionsMax: options.connectionsMax,
    strangers: options.strangers,
    ...(options.http
      ? { http: options.http, upgrades: true, upgradeProtocols: ["websocket"] }
      : {}),
    ...(options.tls ? { tls: options.tls } : {}),
  });
  try {
    const urls: string[] = [];
    for (const sameAddress of groupByAddress(options.urls)) {
      urls.push(...(await listenOn(server, sameAddress, options)));
    }
    return {
      urls,
      traffic: () => server.traffic(),
      close: (graceMs) => server.close(graceMs),
    };
  } catch (error) {
    await server.close(0);
    throw error;
  }
}

function groupByAddress(urls: readonly StoreUrl[]): readonly (readonly StoreUrl[])[] {
  const found = Map.groupBy(urls, (url) => url.path ?? `${url.host} ${url.port}`);
  return [...found.values()];
}

async function listenOn(
  server: RpcServer,
  urls: readonly StoreUrl[],
  { flag, reusesPort = false, isPrivate = false }: ListenerOptions,
): Promise<readonly string[]> {
  const [url] = urls;
  if (!url) return [];
  const { host, path } = url;
  const secure = urls.filter(isHttps).length;
  const security = secure === 0 ? "plain" : secure === urls.length ? "tls" : "either";
  try {
    if (path !== undefined) {
      await removeStaleSocket(path);
      await server.listen({ host, port: 0, path, security });
      return urls.map(({ text }) => text);
    }
    const { port } = await server.listen({
      host: BOUND_HOSTS.get(host) ?? host,
      port: url.port,
      security,
      reusesPort,
      isPrivate: isPrivate && LOOPBACK.test(host),
    });
    const authority = hostAndPort(host, port);
    return urls.map((each) => `${isHttps(each) ? "https" : "http"}://${authority}`);
  } catch (error) {
    const inUse = hasCode(error, "EADDRINUSE");
    const what = path === undefined ? "port" : "socket";
    const why = inUse
      ? `the ${what} is in use; stop the process that holds it, or choose another ${what}`
      : errorText(error);
    throw new ListenError(`Cannot listen on ${url.text} (--${flag}): ${why}`, { cause: error });
  }
}

/** Removes a stale socket file left by a killed member, if no process answers on it. */
async function removeStaleSocket(path: string): Promise<void> {
  const stats = await ifExists(lstat(path));
  if (stats?.isSocket() && !(await isSocketInUse(path))) await unlink(path);
}

async function isSocketInUse(path: string): Promise<boolean> {
  const socket = connect({ path });
  try {
    await once(socket, "connect");
    return true;
  } catch (error) {
    if (hasCode(error, "ECONNREFUSED", "ENOENT")) return false;
    throw error;
  } finally {
    socket.destroy();
  }
}
