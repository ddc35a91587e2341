import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterEach, describe, expect, it, vi } from "vitest";
import { SpdyConnection, type SpdyOptions, type SpdyStream } from "./spdy-connection.ts";

const open: { destroy(): unknown }[] = [];
afterEach(() => {
  for (const socket of open.splice(0)) socket.destroy();
});

async function connectPair(
  server: Partial<SpdyOptions>,
): Promise<{ readonly client: SpdyConnection; readonly sockets: readonly [Socket, Socket] }> {
  const listener = createServer({ allowHalfOpen: true, noDelay: true }).listen(0, "127.0.0.1");
  await once(listener, "listening");
  const { port } = listener.address() as AddressInfo; // A listening TCP server has this type of address.
  const near = connect({ port, host: "127.0.0.1", allowHalfOpen: true, noDelay: true });
  const [far] = (await once(listener, "connection")) as [Socket]; // The server emits the event with this type.
  listener.close();
  open.push(near, far);
  const connection = new SpdyConnection(far, { role: "server", ...server });
  expect(connection).toBeDefined();
  return { client: new SpdyConnection(near, { role: "client" }), sockets: [near, far] };
}

async function textOf(stream: SpdyStream): Promise<string> {
  let text = "";
  stream.setEncoding("utf8").on("data", (part: string) => {
    text += part;
  });
  await once(stream, "end");
  return text;
}

describe("SpdyConnection", () => {
  it("carries many concurrent streams, each with its own half-close", async () => {
    const { client } = await connectPair({
      onStream: (stream) => {
        void textOf(stream).then((text) => stream.end(`${stream.headers.get("name")}:${text}`));
      },
    });
    const texts = Array.from({ length: 50 }, async (_none, index) => {
      const stream = client.open(new Map([["name", `s${index}`]]));
      stream.end("x".repeat(index * 5_000));
      return textOf(stream);
    });
    const lengths = (await Promise.all(texts)).map((text) => text.length);
    expect(lengths).toEqual(texts.map((_none, index) => `s${index}:`.length + index * 5_000));
  });

  it("blocks a writer until the peer reads, and loses no data", async () => {
    let theirs: SpdyStream | undefined;
    const { client } = await connectPair({
      onStream: (stream) => {
        theirs = stream;
      },
    });
    const stream = client.open(new Map());
    const part = Buffer.alloc(256 * 1024, "y");
    let sent = 0;
    while (stream.write(part)) sent += part.length;
    for (let waits = 0; waits < 200; waits++) {
      const hasRoom = await Promise.race([
        once(stream, "drain").then(() => true),
        new Promise<boolean>((resolve) => void setTimeout(() => resolve(false), 200)),
      ]);
      if (!hasRoom) break;
      sent += part.length;
      stream.write(part);
    }
    expect(sent).toBeLessThan(40_000_000);
    sent += part.length;
    stream.end();
    let received = 0;
    for await (const chunk of theirs ?? []) received += (chunk as Buffer).length;
    expect(received).toBe(sent);
  });

  it("refuses streams that are not accepted, and reports cancelled streams", async () => {
    const streams: SpdyStream[] = [];
    const { client } = await connectPair({
      accepts: (headers) => headers.has("good"),
      onStream: (stream) => streams.push(stream.resume()),
    });
    const bad = client.open(new Map([["bad", ""]])).resume();
    await once(bad, "close");
    const good = client.open(new Map([["good", ""]])).resume();
    await vi.waitFor(() => expect(streams).toHaveLength(1));
    good.destroy();
    await vi.waitFor(() => expect(streams[0]?.destroyed).toBe(true));
  });

  it("a paused reader still gets the end of its stream after the connection has closed", async () => {
    const { client, sockets } = await connectPair({
      onStream: (stream) => stream.end("all of it"),
    });
    const stream = client.open(new Map());
    const text = await new Promise((resolve) => {
      stream.once("data", (part) => resolve(String(part))).on("data", () => stream.pause());
    });
    expect(text).toBe("all of it");
    sockets[1].end();
    await once(sockets[0], "close");
    const ended = once(stream, "end");
    stream.resume();
    await ended;
  });

  it("ends all streams when the connection ends, and closes the connection on invalid SPDY", async () => {
    const streams: SpdyStream[] = [];
    const { client, sockets } = await connectPair({
      onStream: (stream) => streams.push(stream.resume()),
    });
    const mine = client.open(new Map()).resume();
    await vi.waitFor(() => expect(streams).toHaveLength(1));
    sockets[0].write("GET / HTTP/1.1\r\n\r\n".repeat(20_000));
    sockets[0].write(Buffer.from("8002000100000000", "hex"));
    sockets[0].end();
    await vi.waitFor(() => expect([mine.destroyed, streams[0]?.destroyed]).toEqual([true, true]));
  });
});
