/**
 * Kubernetes' channels over a WebSocket. The first byte of each message is the number of its
 * channel (apimachinery, pkg/util/httpstream/wsstream). Each channel is a `Duplex`.
 *
 * Only version 5 of the protocol can close a single channel, with a message that contains 255 and the
 * channel's number. In the base64 formats, which old browsers needed, the number is a digit and the rest
 * is encoded.
 */
import { Duplex } from "node:stream";
import type { RawData, WebSocket } from "ws";

export interface ChannelOptions {
  /** Number of channels. Like in Kubernetes, messages for other channels are dropped. */
  readonly count: number;
  readonly encoding: "binary" | "base64";
  /** Whether to tell the other side when a channel is closed. Only for clients with version 5. */
  readonly tellsEnds?: boolean;
  /** Called for each message with data in either direction. */
  readonly onActivity?: () => void;
}

/** First byte of the message that closes a channel (version 5). */
const CLOSE_CHANNEL = 255;
/** Buffer size of a channel. When it is full, the other channels wait for its reader. */
const CHANNEL_BYTES = 256 * 1024;
/** Maximum size of a message, equal to the read size of kubectl. */
const MESSAGE_BYTES = 32 * 1024;

export function openChannels(socket: WebSocket, options: ChannelOptions): readonly Duplex[] {
  const { count, encoding, tellsEnds = false, onActivity } = options;
  const full = new Set<Duplex>();
  const emptied = (channel: Duplex): void => {
    if (full.delete(channel) && full.size === 0) socket.resume();
  };
  const channels = Array.from({ length: count }, (_none, number) => {
    const channel: Duplex = new Duplex({
      readableHighWaterMark: CHANNEL_BYTES,
      read: () => emptied(channel),
      write: (chunk: Buffer, _encoding, done) => {
        onActivity?.();
        send(socket, { number, encoding, chunk }, done);
      },
      final: (done) => {
        if (tellsEnds) socket.send(Buffer.of(CLOSE_CHANNEL, number), () => done());
        else done();
      },
      destroy: (error, done) => {
        emptied(channel);
        done(error);
      },
    });
    return channel.on("error", () => {}); // `close` follows.
  });
  socket.on("message", (data: RawData) => {
    const message = decode(data as Buffer, encoding); // `ws` uses the type `nodebuffer`.
    if (!message) return;
    const { number, bytes } = message;
    if (number === CLOSE_CHANNEL) return endChannel(channels[bytes[0] ?? count]);
    const channel = channels[number];
    if (!channel || channel.readableEnded || channel.destroyed || bytes.length === 0) return;
    onActivity?.();
    if (channel.push(bytes)) return;
    full.add(channel);
    socket.pause();
  });
  socket.on("error", () => socket.terminate()); // An invalid message: `close` follows.
  socket.once("close", () => {
    for (const channel of channels) {
      if (channel.readableLength === 0) channel.destroy();
      else endChannel(channel);
    }
  });
  return channels;
}

function endChannel(channel: Duplex | undefined): void {
  if (channel && !channel.destroyed && !channel.readableEnded) channel.push(null);
}

interface ChannelMessage {
  readonly number: number;
  readonly encoding: ChannelOptions["encoding"];
  readonly chunk: Buffer;
}

/** Calls `done` when the system has accepted all data, or if the other side has disconnected. */
function send(
  socket: WebSocket,
  { number, encoding, chunk }: ChannelMessage,
  done: () => void,
): void {
  const part = encode(number, chunk.subarray(0, MESSAGE_BYTES), encoding);
  if (chunk.length <= MESSAGE_BYTES) return socket.send(part, () => done());
  socket.send(part, () => {}); // The callback of the last message is sufficient, because they are sent in order.
  send(socket, { number, encoding, chunk: chunk.subarray(MESSAGE_BYTES) }, done);
}

function encode(
  number: number,
  bytes: Buffer,
  encoding: ChannelOptions["encoding"],
): Buffer | string {
  if (encoding === "base64") return String(number) + bytes.toString("base64");
  return Buffer.concat([Buffer.of(number), bytes]);
}

function decode(
  data: Buffer,
  encoding: ChannelOptions["encoding"],
): { readonly number: number; readonly bytes: Buffer } | undefined {
  const [first] = data;
  if (first === undefined) return undefined;
  if (encoding === "binary") return { number: first, bytes: data.subarray(1) };
  const number = first - "0".charCodeAt(0);
  return { number, bytes: Buffer.from(data.toString("latin1", 1), "base64") };
}
