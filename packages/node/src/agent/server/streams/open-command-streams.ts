/**
 * Opens the streams of exec and attach with every protocol of Kubernetes' clients: WebSocket
 * channels (preferably v5, which can signal the end of the input) and SPDY (kubelet,
 * pkg/cri/streaming/remotecommand).
 */
import type { Duplex } from "node:stream";
import type { Clock } from "@sagong/base";
import { waitUntilClosed } from "@sagong/base/real";
import {
  COMMAND_STREAMS,
  isWanted,
  openChannels,
  SessionKeepalive,
  SpdyConnection,
  type RequestedStreams,
} from "@sagong/client/streaming";
import type { CommandStreams } from "./command-streams.ts";
import {
  acceptSpdy,
  acceptWebSocket,
  chooseProtocol,
  isWebSocket,
  type UpgradeRequest,
} from "./upgrade.ts";

export interface OpenCommandStreams extends CommandStreams {
  /** Sends buffered data and closes the connection. */
  close(): void;
}

const WEBSOCKET_PROTOCOLS = [
  "v5.channel.k8s.io",
  "v4.channel.k8s.io",
  "v4.base64.channel.k8s.io",
  "channel.k8s.io",
  "base64.channel.k8s.io",
] as const;
const SPDY_PROTOCOLS = [
  "v4.channel.k8s.io",
  "v3.channel.k8s.io",
  "v2.channel.k8s.io",
  "channel.k8s.io",
] as const;

/** Maximum time for a client to open all requested streams, as in the kubelet. */
const OPEN_LIMIT_MS = 30_000;

/** Rejects with `UpgradeError`, or with another error if the client does not open its streams. */
export function openCommandStreams(
  upgrade: UpgradeRequest,
  wanted: RequestedStreams,
  clock: Clock,
): Promise<OpenCommandStreams> {
  return isWebSocket(upgrade.request)
    ? openOverWebSocket(upgrade, wanted, clock)
    : openOverSpdy(upgrade, wanted, clock);
}

async function openOverWebSocket(
  upgrade: UpgradeRequest,
  wanted: RequestedStreams,
  clock: Clock,
): Promise<OpenCommandStreams> {
  const ours = { ours: WEBSOCKET_PROTOCOLS, whenNone: "channel.k8s.io" } as const;
  const protocol = chooseProtocol(upgrade.request, ours);
  const socket = await acceptWebSocket(upgrade, protocol);
  const gone = new AbortController();
  const watch = new SessionKeepalive(clock);
  watch.start({ ping: () => socket.ping(), close: () => socket.close() });
  socket.once("close", () => {
    watch.stop();
    gone.abort(new Error("client gone"));
  });
  const encoding = protocol.includes("base64") ? "base64" : "binary";
  const options = { count: COMMAND_STREAMS.length, encoding, onActivity: watch.touch } as const;
  const channels = new Map(
    openChannels(socket, options).map((one, at) => [COMMAND_STREAMS[at], one]),
  );
  const [stdout, stderr, error] = [
    channels.get("stdout"),
    channels.get("stderr"),
    channels.get("error"),
  ];
  if (!error) throw new Error("there is no channel for the status"); // COMMAND_STREAMS contains this name.
  // Confirms the connection before there is any output.
  (wanted.stdout ? stdout : wanted.stderr ? stderr : error)?.write("");
  const stdin = channels.get("stdin");
  if (!wanted.stdin) stdin?.resume();
  return {
    stdin: wanted.stdin ? stdin : undefined,
    stdout: wanted.stdout ? stdout : undefined,
    stderr: wanted.stderr ? stderr : undefined,
    resize: channels.get("resize"),
    error,
    statusForm: /^v[45]/.test(protocol) ? "json" : "text",
    gone: gone.signal,
    close: () => socket.close(1000),
  };
}

async function openOverSpdy(
  upgrade: UpgradeRequest,
  wanted: RequestedStreams,
  clock: Clock,
): Promise<OpenCommandStreams> {
  const ours = { ours: SPDY_PROTOCOLS, whenNone: "channel.k8s.io" } as const;
  const protocol = chooseProtocol(upgrade.request, ours);
  const hasSizes = protocol.startsWith("v4") || protocol.startsWith("v3");
  const expected = COMMAND_STREAMS.filter(
    (name) => isWanted(name, wanted) && (name !== "resize" || hasSizes),
  );
  const carrier = acceptSpdy(upgrade, protocol);
  const gone = new AbortController();
  const watch = new SessionKeepalive(clock);
  const streams = new Map<string, Duplex>();
  const { promise: opened, resolve: complete } = Promise.withResolvers<void>();
  const connection = new SpdyConnection(carrier, {
    role: "server",
    onActivity: watch.touch,
    onStream: (stream) => {
      streams.set(stream.headers.get("streamtype") ?? "", stream);
      if (expected.every((name) => streams.has(name))) complete();
    },
  });
  watch.start({ ping: () => connection.ping(), close: () => connection.close() });
  const timer = clock.schedule(OPEN_LIMIT_MS, () => carrier.destroy());
  void waitUntilClosed(carrier).then(() => {
    watch.stop();
    gone.abort(new Error("client gone"));
    complete();
  });
  await opened;
  timer.cancel();
  const error = streams.get("error");
  if (!error) throw new Error("the client did not open its streams in time");
  return {
    stdin: streams.get("stdin"),
    stdout: streams.get("stdout"),
    stderr: streams.get("stderr"),
    resize: streams.get("resize"),
    error,
    statusForm: protocol.startsWith("v4") ? "json" : "text",
    gone: gone.signal,
    close: () => connection.close(),
  };
}
