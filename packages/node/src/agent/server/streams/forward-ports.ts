/**
 * Port-forward: many connections to ports of a pod over a single connection of the client (kubelet,
 * pkg/cri/streaming/portforward).
 *
 *   SPDY, directly or inside a WebSocket (kubectl)   two streams per connection: data and errors
 *   WebSocket channels (JavaScript's client)         two channels per port: data and errors
 */
import type { Duplex } from "node:stream";
import { type Clock, errorText } from "@sagong/base";
import { waitUntilClosed } from "@sagong/base/real";
import {
  openChannels,
  SessionKeepalive,
  SpdyConnection,
  type SpdyStream,
  TUNNEL_PROTOCOL,
  tunnelThrough,
} from "@sagong/client/streaming";
import { RuntimeError } from "../../runtime/runtime.ts";
import {
  acceptSpdy,
  acceptWebSocket,
  chooseProtocol,
  isWebSocket,
  UpgradeError,
  type UpgradeRequest,
} from "./upgrade.ts";

export interface PortForwardDependencies {
  readonly clock: Clock;
  /** Connects to a port of the pod. Rejects with the error for the client. */
  readonly connect: (port: number) => Promise<Duplex>;
  /** Name of the pod for error messages. */
  readonly podName: string;
}

const SPDY_PROTOCOL = "portforward.k8s.io";
const CHANNEL_PROTOCOLS = ["v4.channel.k8s.io", "v4.base64.channel.k8s.io"] as const;
/** Maximum time for opening both streams of a connection, as in the kubelet. */
const PAIR_LIMIT_MS = 30_000;
/** Maximum number of ports. A channel's number is one byte, and 255 has a special meaning. */
const CHANNEL_PORTS_MAX = 127;

/** Resolves when the client has disconnected. Rejects with `UpgradeError`. */
export async function forwardPorts(
  upgrade: UpgradeRequest,
  ports: readonly string[],
  dependencies: PortForwardDependencies,
): Promise<void> {
  if (!isWebSocket(upgrade.request)) {
    const ours = { ours: [SPDY_PROTOCOL], whenNone: SPDY_PROTOCOL } as const;
    const protocol = chooseProtocol(upgrade.request, ours);
    return forwardOverSpdy(acceptSpdy(upgrade, protocol), dependencies);
  }
  const protocol = chooseProtocol(upgrade.request, {
    ours: [TUNNEL_PROTOCOL, ...CHANNEL_PROTOCOLS],
    whenNone: CHANNEL_PROTOCOLS[0],
  });
  if (protocol === TUNNEL_PROTOCOL) {
    const socket = await acceptWebSocket(upgrade, protocol);
    return forwardOverSpdy(await tunnelThrough(socket), dependencies);
  }
  return forwardOverWebSocket(upgrade, { protocol, ports: ports.map(requirePort) }, dependencies);
}

/** The two streams of one connection to a port: its data, and its error message. */
interface StreamPair {
  data?: SpdyStream;
  error?: SpdyStream;
}

async function forwardOverSpdy(
  carrier: Duplex,
  dependencies: PortForwardDependencies,
): Promise<void> {
  const { clock } = dependencies;
  const watch = new SessionKeepalive(clock);
  const pairs = new Map<string, StreamPair>();
  const connection = new SpdyConnection(carrier, {
    role: "server",
    onActivity: watch.touch,
    accepts: (headers) =>
      isStreamType(headers.get("streamtype")) && parsePort(headers.get("port")) !== undefined,
    onStream: (stream) => {
      const id = requestId(stream);
      const pair = pairs.get(id) ?? {};
      if (!pairs.has(id)) {
        pairs.set(id, pair);
        const timer = clock.schedule(PAIR_LIMIT_MS, () => {
          if (pairs.get(id) === pair) for (const one of [pair.data, pair.error]) one?.destroy();
          pairs.delete(id);
        });
        carrier.once("close", () => timer.cancel());
      }
      pair[stream.headers.get("streamtype") === "data" ? "data" : "error"] = stream;
      const { data, error } = pair;
      if (!data || !error) return;
      pairs.delete(id);
      error.resume(); // The client sends nothing on this stream except its end.
      void forward({ data, error, port: parsePort(stream.headers.get("port")) ?? 0 }, dependencies);
    },
  });
  watch.start({ ping: () => connection.ping(), close: () => connection.close() });
  await waitUntilClosed(carrier);
  watch.stop();
}

function isStreamType(type: string | undefined): boolean {
  return type === "data" || type === "error";
}

function parsePort(text = ""): number | undefined {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port >= 1 && port <= 65_535 ? port : undefined;
}

/**
 * Returns the id that both streams of a connection share. Clients from before 2015 send no id. They
 * open the error stream first and the data stream next.
 */
function requestId({ headers, id }: SpdyStream): string {
  return headers.get("requestid") ?? String(headers.get("streamtype") === "data" ? id - 2 : id);
}

async function forwardOverWebSocket(
  upgrade: UpgradeRequest,
  asked: { readonly protocol: string; readonly ports: readonly number[] },
  dependencies: PortForwardDependencies,
): Promise<void> {
  const { protocol, ports } = asked;
  if (ports.length === 0 || ports.length > CHANNEL_PORTS_MAX) {
    throw new UpgradeError(
      400,
      `query parameter "port" is required: ${ports.length} ports, expected 1 to ${CHANNEL_PORTS_MAX}`,
    );
  }
  const socket = await acceptWebSocket(upgrade, protocol);
  const watch = new SessionKeepalive(dependencies.clock);
  watch.start({ ping: () => socket.ping(), close: () => socket.close() });
  const disconnected = waitUntilClosed(socket);
  // These clients cannot half-close. Close both directions when the pod closes.
  const connectFully = async (port: number): Promise<Duplex> => {
    const connection = await dependencies.connect(port);
    return connection.once("end", () => connection.end());
  };
  const channels = openChannels(socket, {
    count: ports.length * 2,
    encoding: protocol.includes("base64") ? "base64" : "binary",
    onActivity: watch.touch,
  });
  const forwarded = ports.map(async (port, index) => {
    const [data, error] = channels.slice(index * 2);
    if (!data || !error) return;
    // Each channel starts with its port number, low byte first.
    for (const channel of [data, error]) channel.write(Buffer.of(port & 0xff, port >> 8));
    await forward({ data, error, port }, { ...dependencies, connect: connectFully });
  });
  void Promise.all(forwarded).then(() => socket.close(1000));
  await disconnected;
  watch.stop();
}

/** Throws `UpgradeError`. */
function requirePort(text: string): number {
  const port = parsePort(text);
  if (port !== undefined) return port;
  throw new UpgradeError(400, `unable to parse "${text}" as a port: expected 1 to 65535`);
}

interface ForwardedStreams {
  readonly data: Duplex;
  readonly error: Duplex;
  readonly port: number;
}

/** Resolves when the pod has ended the connection and all data is sent. Never rejects. */
async function forward(
  { data, error, port }: ForwardedStreams,
  { connect, podName }: PortForwardDependencies,
): Promise<void> {
  const sendError = (cause: unknown): void =>
    void error.end(`error forwarding port ${port} to pod ${podName}, uid : ${errorText(cause)}`);
  let socket: Duplex;
  try {
    socket = await connect(port);
  } catch (cause) {
    sendError(cause);
    data.end();
    data.resume();
    await waitUntilWritten(error);
    return;
  }
  socket.on("error", (cause) => {
    // Some runtimes only detect after connecting that nothing answers on the port. A connection
    // that the pod has reset is treated as closed.
    if (cause instanceof RuntimeError) sendError(cause);
    socket.destroy();
  });
  // When both streams end, clients treat the connection as ended and close their own side.
  socket.once("end", () => error.end());
  socket.once("close", () => {
    error.end();
    data.end();
  });
  // The client has reset the stream or disconnected.
  void waitUntilClosed(data).then(() => socket.end(() => socket.destroy()));
  const sent = waitUntilWritten(data);
  data.pipe(socket);
  socket.pipe(data);
  await Promise.all([waitUntilClosed(socket), sent]);
}

/**
 * Resolves when everything is written and the stream's writable side has ended, or when the stream
 * is closed.
 */
function waitUntilWritten(stream: Duplex): Promise<void> {
  return new Promise((resolve) => {
    if (stream.writableFinished || stream.closed) return resolve();
    stream.once("finish", resolve);
    stream.once("close", resolve);
  });
}
