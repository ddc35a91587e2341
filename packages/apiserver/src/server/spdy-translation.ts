/**
 * Translates WebSocket streams to SPDY for kubelets that support these streams only over SPDY.
 * kube-apiserver does the same (apiserver, pkg/util/proxy). Older WebSocket protocols are not
 * translated, because all kubelets support them.
 *
 *   port-forward   the client's messages contain a SPDY connection, which is taken out
 *   exec, attach   each channel of the WebSocket becomes a SPDY stream
 */
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Clock } from "@sagong/base";
import type { AgentAddress } from "@sagong/client/agent";
import { headerValues } from "@sagong/client/rest";
import {
  COMMAND_HEADERS,
  COMMAND_STREAMS,
  completeHandshake,
  openChannels,
  PORT_FORWARD_HEADERS,
  requestCommandStreams,
  SessionKeepalive,
  SpdyConnection,
  STREAM_MESSAGE_BYTES_MAX,
  TUNNEL_PROTOCOL,
  tunnelThrough,
  type RequestedStreams,
} from "@sagong/client/streaming";
import type { HttpRequest } from "@sagong/rpc";
import type { WebSocket } from "ws";
import { joinConnections } from "./pipe-connections.ts";
import { isWebSocketRequest } from "./watch-websocket.ts";

export interface SpdyTranslation {
  /** Headers of the request to the kubelet. */
  readonly headers: Readonly<Record<string, string>>;
  /** `kubelet` is the SPDY connection. Resolves when the client has disconnected. */
  join(kubelet: Duplex): Promise<void>;
}

export interface TranslatedRequest {
  readonly request: HttpRequest;
  readonly clock: Clock;
  /** The streams of the command. Undefined for port-forward. */
  readonly command: RequestedStreams | undefined;
}

const COMMAND_PROTOCOL = "v5.channel.k8s.io";

/** Undefined if the agent understands the request itself. */
export function spdyTranslation(
  { request, clock, command }: TranslatedRequest,
  { hasNewProtocols }: AgentAddress,
): SpdyTranslation | undefined {
  const protocol = command ? COMMAND_PROTOCOL : TUNNEL_PROTOCOL;
  const offered = headerValues(request.headers["sec-websocket-protocol"]);
  if (hasNewProtocols || !isWebSocketRequest(request) || !offered.includes(protocol))
    return undefined;
  return {
    headers: command ? COMMAND_HEADERS : PORT_FORWARD_HEADERS,
    join: async (kubelet) => {
      const connection = request.takeConnection?.();
      const options = { protocol, maxMessageBytes: STREAM_MESSAGE_BYTES_MAX };
      const socket = connection && (await completeHandshake({ request, connection }, options));
      if (!socket) return void kubelet.destroy();
      if (command) return pipeCommandStreams(socket, kubelet, { wanted: command, clock });
      await joinConnections(await tunnelThrough(socket), kubelet, clock);
    },
  };
}

async function pipeCommandStreams(
  socket: WebSocket,
  kubelet: Duplex,
  { wanted, clock }: { readonly wanted: RequestedStreams; readonly clock: Clock },
): Promise<void> {
  const watch = new SessionKeepalive(clock);
  watch.start({ ping: () => socket.ping(), close: () => socket.close() });
  const count = COMMAND_STREAMS.length;
  const channels = openChannels(socket, { count, encoding: "binary", onActivity: watch.touch });
  const connection = new SpdyConnection(kubelet, { role: "client" });
  const streams = requestCommandStreams(connection, wanted);
  const outputs: Promise<void>[] = [];
  for (const [number, name] of COMMAND_STREAMS.entries()) {
    const [channel, stream] = [channels[number], streams.get(name)];
    if (!channel) continue;
    const isInput = name === "stdin" || name === "resize";
    if (!stream) channel.resume();
    else if (isInput) channel.pipe(stream);
    else {
      // The client waits for a first message, which tells it that the connection works.
      if (outputs.length === 0) channel.write("");
      outputs.push(pipeline(stream, channel));
    }
  }
  const closed = new Promise<void>((resolve) => void socket.once("close", () => resolve()));
  // An output fails if either side disconnects. The other outputs then end as well.
  void Promise.allSettled(outputs).then(() => socket.close(1000));
  await closed;
  watch.stop();
  await connection.waitForReplies(clock);
  kubelet.destroy();
}
