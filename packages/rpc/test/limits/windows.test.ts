/** Windows of a few bytes, and thousands of streams that wait for them. */
import { describe, expect, it } from "vitest";
import { RawClient } from "../../src/http2/testing/raw-client.ts";
import { OK } from "../../src/http2/testing/raw-peer.ts";
import { settings, windowUpdate } from "../support/frame-bytes.ts";

/** Opens streams that have more data to send than the connection's window allows. */
function openBlockedStreams(streams: number): RawClient {
  const client = new RawClient().open().sendRaw(settings([4, 1_000_000]));
  for (let i = 0; i < streams; i++) {
    client.request(2 * i + 1);
    client.connection.sendResponseHead(2 * i + 1, OK, { endStream: false, isShared: true });
    client.connection.send(2 * i + 1, new Uint8Array(20_000));
    client.read().clearReceived();
  }
  return client;
}

/** Returns the streams that got data, in order. */
function servedStreamIds(client: RawClient): number[] {
  return client.frames.flatMap((frame) => (frame.kind === "data" ? [frame.streamId] : []));
}

describe("a connection's window that opens byte by byte", () => {
  it("serves all streams round-robin", () => {
    const client = openBlockedStreams(20);
    for (let i = 0; i < 60; i++) client.sendRaw(windowUpdate(0, 1));
    const turns = servedStreamIds(client);
    const streams = new Set(turns);
    expect(streams.size).toBeGreaterThanOrEqual(16); // Some had all their data sent before.
    // Each round serves every stream once.
    for (let i = streams.size; i < turns.length; i++) {
      expect(turns[i]).toBe(turns[i - streams.size]);
    }
  });

  it("takes about the same time per update, however many streams wait", () => {
    const [few, many] = [openBlockedStreams(100), openBlockedStreams(10_000)];
    const batchMs = (client: RawClient): number => {
      const before = performance.now();
      for (let i = 0; i < 100; i++) client.clearReceived().sendRaw(windowUpdate(0, 1));
      return performance.now() - before;
    };
    let [fewMs, manyMs] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
    for (let i = 0; i < 8; i++) {
      fewMs = Math.min(fewMs, batchMs(few));
      manyMs = Math.min(manyMs, batchMs(many));
    }
    // Scanning all streams at each update would make this ratio about 100.
    expect(manyMs / fewMs).toBeLessThan(25);
  });

  it("does not delay the end of a stream that has no data to send", () => {
    const client = openBlockedStreams(10).request(101);
    client.connection.sendResponseHead(101, OK, { endStream: false });
    client.connection.endWithTrailers(101, [{ name: "a", value: "b" }], { isShared: false });
    expect(client.read().frames.at(-1)).toMatchObject({ streamId: 101, endStream: true });
    expect(client.connection.isOpen(101)).toBe(false);
  });

  it("removes a reset stream from the queue, and keeps the other streams in order", () => {
    const client = openBlockedStreams(12);
    for (const id of [15, 17, 19]) client.connection.reset(id, 8);
    client.read().clearReceived();
    for (let i = 0; i < 20; i++) client.sendRaw(windowUpdate(0, 1));
    for (const id of [15, 17, 19]) expect(servedStreamIds(client)).not.toContain(id);
    expect(new Set(servedStreamIds(client)).size).toBeGreaterThanOrEqual(5);
  });
});

describe("a stream's window that opens byte by byte", () => {
  it("sends each byte, and ends the stream after the last one", () => {
    const client = new RawClient().open([{ id: 4, value: 0 }]).request(1);
    client.connection.sendResponseHead(1, OK, { endStream: false });
    client.connection.send(
      1,
      Uint8Array.from({ length: 300 }, (_, i) => i),
    );
    client.connection.endWithTrailers(1, [{ name: "a", value: "b" }], { isShared: false });
    client.read().clearReceived();
    for (let i = 0; i < 300; i++) client.sendRaw(windowUpdate(1, 1));
    const bytes = client.frames.flatMap((frame) => (frame.kind === "data" ? [...frame.data] : []));
    expect(bytes).toEqual(Array.from({ length: 300 }, (_, i) => i & 0xff));
    expect(client.frames.at(-1)).toMatchObject({ kind: "headers", endStream: true });
  });
});
