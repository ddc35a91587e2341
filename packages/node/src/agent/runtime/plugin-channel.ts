import { type Channel, createChannel } from "@sagong/rpc";

/**
 * Interval between keepalive pings. Go's servers close connections that send pings more often than
 * every 5 minutes.
 */
const SILENCE_MS = 3_600_000;

/** Opens a channel to a plug-in of this node, which listens on a socket. */
export function pluginChannel(path: string): Channel {
  const patience = { connectMs: 5_000, silenceMs: SILENCE_MS, answerMs: 20_000 };
  return createChannel({ endpoint: `unix:${path}`, patience });
}
