import { once } from "node:events";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { afterEach, describe, expect, it, vi } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { type ChannelOptions, openChannels } from "./websocket-channels.ts";

const open: WebSocketServer[] = [];
afterEach(() => {
  for (const server of open.splice(0)) {
    for (const client of server.clients) client.terminate();
    server.close();
  }
});

async function connectPair(
  encoding: ChannelOptions["encoding"],
): Promise<{ readonly client: WebSocket; readonly channels: readonly Duplex[] }> {
  const server = new WebSocketServer({ port: 0, host: "127.0.0.1" });
  open.push(server);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo; // The server listens on a port.
  const client = new WebSocket(`ws://127.0.0.1:${port}`);
  const opened = once(client, "open");
  const [socket] = (await once(server, "connection")) as [WebSocket]; // The server emits the event with this type.
  await opened;
  return { client, channels: openChannels(socket, { count: 3, encoding }) };
}

function collectText(channel: Duplex | undefined): () => string {
  let text = "";
  channel?.setEncoding("utf8").on("data", (part: string) => {
    text += part;
  });
  return () => text;
}

describe("openChannels()", () => {
  it("routes messages by their first byte, and drops messages for unknown channels", async () => {
    const { client, channels } = await connectPair("binary");
    const texts = channels.map((channel) => collectText(channel));
    for (const message of ["\u0000a", "\u0002c", "\u0007x", "", "\u0000b"]) {
      client.send(Buffer.from(message));
    }
    await vi.waitFor(() => expect(texts.map((text) => text())).toEqual(["ab", "", "c"]));
    channels[1]?.write("out");
    expect(String((await once(client, "message"))[0])).toBe("\u0001out");
  });

  it("closes one channel on the client's request, and all channels when the connection closes", async () => {
    const { client, channels } = await connectPair("binary");
    const ended = channels.map(() => vi.fn<() => void>());
    for (const [index, channel] of channels.entries())
      channel.resume().once("close", ended[index]!);
    const stdin = once(channels[0]!, "end");
    client.send(Buffer.of(255, 0));
    await stdin;
    expect(channels[1]?.readableEnded).toBe(false);
    client.close();
    await vi.waitFor(() => expect(channels.every((one) => one.destroyed)).toBe(true));
  });

  it("supports base64 with a digit as the channel prefix", async () => {
    const { client, channels } = await connectPair("base64");
    const text = collectText(channels[0]);
    client.send(`0${Buffer.from("höre").toString("base64")}`);
    await vi.waitFor(() => expect(text()).toBe("höre"));
    channels[2]?.write("ja");
    expect(String((await once(client, "message"))[0])).toBe(
      `2${Buffer.from("ja").toString("base64")}`,
    );
  });

  it("applies backpressure while a client's messages are unread, and loses no message", async () => {
    const { client, channels } = await connectPair("binary");
    const part = Buffer.alloc(64 * 1024);
    for (let i = 0; i < 400; i++) client.send(part);
    await vi.waitFor(() => expect(channels[0]?.readableLength).toBeGreaterThan(200_000));
    await new Promise((resolve) => setImmediate(resolve));
    expect(channels[0]?.readableLength).toBeLessThan(2_000_000);
    let bytes = 0;
    channels[0]?.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
    });
    await vi.waitFor(() => expect(bytes).toBe(400 * (part.length - 1)));
  });
});
