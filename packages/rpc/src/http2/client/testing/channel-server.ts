/** Scripted servers for channel tests, and channels that connect to them. */
import { once } from "node:events";
import {
  createServer as createNodeServer,
  type Http2Server,
  type Http2Session,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import { type AddressInfo, createServer as createTcpServer, type Socket } from "node:net";
import type { Channel } from "../../../channel.ts";
import { HealthCheckRequest, HealthCheckResponse, HealthService } from "../../../gen/health.ts";
import { prefixMessage } from "../../grpc/message-writer.ts";
import { type ChannelDependencies, createHttp2Channel } from "../http2-channel.ts";

export const check: typeof HealthService.methods.check = HealthService.methods.check;
export const watch: typeof HealthService.methods.watch = HealthService.methods.watch;
export const REQUEST: HealthCheckRequest = HealthCheckRequest.create({ service: "a" });
export const HEAD = { ":status": 200, "content-type": "application/grpc" };
export const MESSAGE: Uint8Array = HealthCheckResponse.encode(
  HealthCheckResponse.create({ status: 7 }),
);

export type Answer = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;

const closers: (() => Promise<void>)[] = [];

/** Closes everything that was opened, for `afterEach()`. */
export async function closeAll(): Promise<void> {
  for (const close of closers.splice(0).reverse()) await close();
}

export interface NodeServer {
  readonly server: Http2Server;
  readonly sessions: Http2Session[];
  readonly sockets: Socket[];
  readonly endpoint: string;
}

/** Starts a node:http2 server that responds by calling `answer`. */
export async function serve(answer: Answer, settings: object = {}): Promise<NodeServer> {
  const server = createNodeServer({ settings });
  const sessions: Http2Session[] = [];
  const sockets: Socket[] = [];
  server.on("connection", (socket: Socket) => sockets.push(socket));
  server.on("session", (session) => sessions.push(session));
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    stream.on("error", () => {}); // Streams that the client, or the test, resets.
    answer(stream, headers);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  closers.push(async () => {
    for (const session of sessions) session.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  const { port } = server.address() as AddressInfo; // A listening TCP server has this type of address.
  return { server, sessions, sockets, endpoint: `http://127.0.0.1:${port}` };
}

export function open(
  endpoint: string,
  options: { readonly maxResponseBytes?: number } = {},
  dependencies: ChannelDependencies = {},
): Channel {
  const channel = createHttp2Channel({ endpoint, ...options }, dependencies);
  closers.push(() => channel.close());
  return channel;
}

export function respondOk(
  stream: ServerHttp2Stream,
  content: Uint8Array = prefixMessage(MESSAGE),
): void {
  stream.respond(HEAD, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
  stream.end(content);
}

/** A TCP server that does not speak HTTP/2. Returns its URL. */
export async function listen(onSocket: (socket: Socket) => void): Promise<string> {
  const sockets: Socket[] = [];
  const server = createTcpServer((socket) => {
    sockets.push(socket);
    socket.on("error", () => {});
    onSocket(socket);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  closers.push(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  });
  // A TCP server, like the one in serve().
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
