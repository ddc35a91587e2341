import { once } from "node:events";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { TLSSocket } from "node:tls";
import { describe, expect, it, onTestFinished } from "vitest";
import { shareReadBuffer } from "./share-read-buffer.ts";
import { patternBytes } from "./testing/pattern-bytes.ts";
import { socketPair } from "./testing/socket-pair.ts";

const MANY = Buffer.from(patternBytes(1, 8 * 1024 * 1024));

async function openSocketPair() {
  const pair = await socketPair();
  onTestFinished(() => {
    pair.accepted.destroy();
    pair.client.destroy();
  });
  return pair;
}

describe("shareReadBuffer()", () => {
  it("patches each accepted or connected socket once in this Node.js version", async () => {
    const { accepted, client } = await openSocketPair();
    expect([shareReadBuffer(accepted), shareReadBuffer(client)]).toEqual([true, true]);
    expect(shareReadBuffer(accepted)).toBe(false);
  });

  it("leaves TLS sockets and closed sockets unchanged", async () => {
    const { accepted, client } = await openSocketPair();
    expect(shareReadBuffer(new TLSSocket(accepted))).toBe(false);
    expect(shareReadBuffer(client.destroy())).toBe(false);
  });

  it("delivers buffers that later reads never overwrite, even reads on other sockets", async () => {
    const { accepted, client } = await openSocketPair();
    for (const socket of [accepted, client]) shareReadBuffer(socket);
    client.write("first");
    const [first] = await once(accepted, "data");
    accepted.write("other");
    const [other] = await once(client, "data");
    expect([String(first), String(other)]).toEqual(["first", "other"]);
  });

  it("keeps the order when bytes were put back, and when the reader pauses", async () => {
    const { accepted, client } = await openSocketPair();
    client.end(MANY);
    await once(accepted, "readable");
    accepted.unshift(accepted.read());
    shareReadBuffer(accepted);
    const parts: Buffer[] = [];
    accepted.on("data", (part: Buffer) => {
      if (parts.push(part) % 3 !== 0) return;
      accepted.pause();
      setImmediate(() => accepted.resume());
    });
    await once(accepted, "end");
    expect(Buffer.concat(parts).equals(MANY)).toBe(true);
  });

  it("stops reading while a pipe is full, and continues afterwards", async () => {
    const { accepted, client } = await openSocketPair();
    shareReadBuffer(accepted);
    const slow = accepted.pipe(new PassThrough());
    client.end(MANY);
    await once(accepted, "pause");
    for (let turn = 0; turn < 200; turn++) await new Promise(setImmediate);
    expect(accepted.bytesRead).toBeLessThan(1024 * 1024);
    expect((await buffer(slow)).equals(MANY)).toBe(true);
  });

  it("buffers bytes until a reader is attached", async () => {
    const { accepted, client } = await openSocketPair();
    shareReadBuffer(accepted);
    client.end(MANY);
    await expect.poll(() => accepted.readableLength).toBeGreaterThan(0);
    expect((await buffer(accepted)).equals(MANY)).toBe(true);
  });
});
