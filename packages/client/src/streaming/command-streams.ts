/** The streams of a command in a container: exec and attach (kubelet, pkg/cri/streaming/remotecommand). */
import type { Duplex } from "node:stream";
import { PORT_FORWARD_HEADERS } from "./forwarded-port.ts";
import type { SpdyConnection } from "./spdy/spdy-connection.ts";

/** Names of the streams. Over WebSockets, the index is the number of the channel. */
export const COMMAND_STREAMS = ["stdin", "stdout", "stderr", "error", "resize"] as const;

export type CommandStream = (typeof COMMAND_STREAMS)[number];

/** Streams that a client requests for a command, and whether it wants a terminal. */
export interface RequestedStreams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

/** Headers that request a SPDY connection with these streams. */
export const COMMAND_HEADERS: Readonly<Record<string, string>> = {
  ...PORT_FORWARD_HEADERS,
  "x-stream-protocol-version": "v4.channel.k8s.io",
};

/** The stream `error` carries the result, and is always there. */
export function isWanted(name: CommandStream, wanted: RequestedStreams): boolean {
  return name === "error" || wanted[name === "resize" ? "tty" : name];
}

/** Opens the wanted streams as a client. */
export function requestCommandStreams(
  connection: SpdyConnection,
  wanted: RequestedStreams,
): ReadonlyMap<CommandStream, Duplex> {
  const names = COMMAND_STREAMS.filter((name) => isWanted(name, wanted));
  return new Map(
    names.map((name) => {
      const stream = connection.open(new Map([["streamtype", name]]));
      // Half-closes output streams at once. Closing them later could lose the last data, because
      // the server may have closed the connection by then.
      return [name, name === "stdin" || name === "resize" ? stream : stream.end()];
    }),
  );
}
