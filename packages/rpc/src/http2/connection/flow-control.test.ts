import { describe, expect, it } from "vitest";
import { ErrorCode } from "../frames/error-code.ts";
import { DEFAULT_WINDOW, SettingId, WINDOW_MAX } from "../frames/frame.ts";
import { RawClient } from "../testing/raw-client.ts";
import { OK } from "../testing/raw-peer.ts";
import { DEFAULT_LIMITS } from "./limits.ts";

const { streamWindow, queuedBytesMax } = DEFAULT_LIMITS;

/** A stream whose answer has begun. */
function beginAnswer(client: RawClient, streamId = 1): RawClient {
  client.request(streamId);
  client.connection.sendResponseHead(streamId, OK, { endStream: false });
  return client.read().clearReceived();
}

function dataBytes(client: RawClient, streamId?: number): number {
  let bytes = 0;
  for (const frame of client.frames) {
    const isIt = frame.kind === "data" && (streamId === undefined || frame.streamId === streamId);
    if (isIt) bytes += frame.flowBytes;
  }
  return bytes;
}

describe("ServerConnection: sending", () => {
  it("§6.9.1: MUST NOT send more than the stream's window, and resumes when it widens", () => {
    const client = beginAnswer(
      new RawClient().open([{ id: SettingId.initialWindowSize, value: 10 }]),
    );
    client.connection.send(1, new Uint8Array(25));
    expect(dataBytes(client.read())).toBe(10);
    client.write((writer) => writer.windowUpdate(1, 4));
    expect(dataBytes(client)).toBe(14);
    client.write((writer) => writer.windowUpdate(1, 100));
    expect(dataBytes(client)).toBe(25);
  });

  it("§6.9.1: MUST NOT exceed the connection's window, which streams share round-robin", () => {
    const client = new RawClient().open([{ id: SettingId.initialWindowSize, value: WINDOW_MAX }]);
    beginAnswer(client, 1);
    beginAnswer(client, 3);
    client.connection.send(1, new Uint8Array(200_000));
    client.connection.send(3, new Uint8Array(200_000));
    expect(dataBytes(client.read())).toBe(DEFAULT_WINDOW);
    client.clearReceived().write((writer) => writer.windowUpdate(0, 4 * 16_384));
    expect([dataBytes(client, 1), dataBytes(client, 3)]).toEqual([2 * 16_384, 2 * 16_384]);
    client.write((writer) => writer.windowUpdate(0, 1_000_000));
    expect([dataBytes(client, 1) + DEFAULT_WINDOW, dataBytes(client, 3)]).toEqual([
      200_000, 200_000,
    ]);
  });

  it("§6.9.1: sends END_STREAM even if the window is exhausted", () => {
    const client = beginAnswer(
      new RawClient().open([{ id: SettingId.initialWindowSize, value: 0 }]),
    );
    client.connection.end(1);
    expect(client.read().frames).toMatchObject([{ kind: "data", flowBytes: 0, endStream: true }]);
  });

  it("§6.9.2: SETTINGS MUST move the windows of open streams, even below zero", () => {
    const client = beginAnswer(new RawClient().open());
    client.connection.send(1, new Uint8Array(70_000));
    expect(dataBytes(client.read())).toBe(65_535);
    client.write((writer) => writer.windowUpdate(0, 100_000));
    client.write((writer) => writer.settings([{ id: SettingId.initialWindowSize, value: 1_000 }]));
    client.clearReceived().write((writer) => writer.windowUpdate(1, 65_535 - 1_000));
    expect(dataBytes(client)).toBe(0);
    client.write((writer) => writer.settings([{ id: SettingId.initialWindowSize, value: 1_010 }]));
    expect(dataBytes(client)).toBe(10);
  });

  it("§6.9.1: a window above 2^31-1 MUST end the stream or the connection", () => {
    const client = beginAnswer(new RawClient().open());
    client.write((writer) => writer.windowUpdate(1, WINDOW_MAX));
    expect(client.resetCodeOf(1)).toBe(ErrorCode.flowControlError);
    expect(client.goaway).toBeUndefined();
    client.write((writer) => writer.windowUpdate(0, WINDOW_MAX));
    expect(client.goaway).toBe(ErrorCode.flowControlError);
  });

  it("§6.9.2: SETTINGS that overflow a stream's window MUST be a FLOW_CONTROL_ERROR", () => {
    const client = beginAnswer(new RawClient().open());
    client.write((writer) => writer.windowUpdate(1, 1));
    client.write((writer) =>
      writer.settings([{ id: SettingId.initialWindowSize, value: WINDOW_MAX }]),
    );
    expect(client.goaway).toBe(ErrorCode.flowControlError);
  });

  it("still emits `writable` if send() is called during backpressure", () => {
    const client = beginAnswer(
      new RawClient().open([{ id: SettingId.initialWindowSize, value: 0 }]),
    );
    expect(client.connection.send(1, new Uint8Array(queuedBytesMax))).toBe(false);
    // The queue is now below the threshold that starts backpressure, but above the threshold that
    // ends it.
    client.write((writer) => writer.windowUpdate(1, queuedBytesMax / 4));
    expect(client.eventKinds).toEqual([]);
    expect(client.connection.send(1, new Uint8Array(1))).toBe(false);
    client.write((writer) => writer.windowUpdate(1, queuedBytesMax));
    expect(client.eventKinds).toEqual(["writable"]);
  });

  it("send() signals backpressure, and the `writable` event signals that sending can resume", () => {
    const client = beginAnswer(
      new RawClient().open([{ id: SettingId.initialWindowSize, value: 0 }]),
    );
    expect(client.connection.send(1, new Uint8Array(queuedBytesMax - 1))).toBe(true);
    expect(client.connection.send(1, new Uint8Array(1))).toBe(false);
    client.write((writer) => writer.windowUpdate(1, queuedBytesMax / 2));
    expect(client.eventKinds).toEqual([]);
    client.write((writer) => writer.windowUpdate(1, 1));
    expect(client.eventKinds).toEqual(["writable"]);
  });

  it("discards the queued data of a reset stream", () => {
    const client = beginAnswer(
      new RawClient().open([{ id: SettingId.initialWindowSize, value: 1 }]),
    );
    client.connection.send(1, new Uint8Array(100));
    client.connection.endWithTrailers(1, OK, { isShared: false });
    client.read().write((writer) => writer.rstStream(1, ErrorCode.cancel));
    client.clearReceived().write((writer) => writer.windowUpdate(0, 1_000));
    client.write((writer) => writer.windowUpdate(1, 1_000));
    expect(client.kinds).toEqual([]);
  });
});

describe("ServerConnection: receiving", () => {
  it("§6.9: DATA beyond the stream's window is a FLOW_CONTROL_ERROR", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    for (let sent = 0; sent < streamWindow; sent += 16_384) client.data(1, 16_384);
    expect(client.resetCodeOf(1)).toBeUndefined();
    expect(client.data(1, 1).resetCodeOf(1)).toBe(ErrorCode.flowControlError);
  });

  it("§6.9: DATA beyond the connection's window is a FLOW_CONTROL_ERROR", () => {
    const client = new RawClient({ connectionWindow: DEFAULT_WINDOW }).open();
    client.request(1, { endStream: false });
    for (let i = 0; i < 4; i++) client.data(1, 16_383);
    expect(client.goaway).toBeUndefined();
    expect(client.data(1, 16_384).goaway).toBe(ErrorCode.flowControlError);
  });

  it("expectBulk() lets an open stream fill half of the connection's window", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    const value = DEFAULT_LIMITS.connectionWindow / 2;
    client.connection.expectBulk();
    expect(client.read().frames.at(-1)).toMatchObject({ settings: [{ id: 4, value }] });
    for (let sent = 0; sent < value; sent += 16_384) client.data(1, 16_384);
    expect(client.connection.isOpen(1)).toBe(true);
    client.data(1, 1);
    expect(client.connection.isOpen(1)).toBe(false);
  });

  it("§6.9.1: reading content grows the stream and connection windows in large steps", () => {
    const client = new RawClient({ connectionWindow: streamWindow }).open();
    client.request(1, { endStream: false });
    for (let sent = 0; sent < streamWindow; sent += 16_384) client.data(1, 16_384);
    client.connection.consume(1, streamWindow / 2 - 1);
    expect(client.read().kinds).toEqual([]);
    client.connection.consume(1, 1);
    expect(client.read().frames).toEqual([
      { kind: "window-update", streamId: 0, increment: streamWindow / 2 },
      { kind: "window-update", streamId: 1, increment: streamWindow / 2 },
    ]);
    expect(client.data(1, 16_384).resetCodeOf(1)).toBeUndefined();
  });

  it("§6.9: returns window credit for padding, ended streams and closed streams", () => {
    const client = new RawClient({ connectionWindow: 65_536, streamWindow: 65_536 }).open();
    for (let streamId = 1; streamId < 200; streamId += 2) {
      client.request(streamId, { endStream: false }).data(streamId, 10_000);
      client.write((writer) => writer.rstStream(streamId, ErrorCode.cancel));
    }
    client.request(201, { endStream: false });
    client.connection.reset(201, ErrorCode.cancel);
    for (let i = 0; i < 100; i++) client.data(201, 10_000);
    client.request(203, { endStream: false });
    const padded = new Uint8Array(9 + 256);
    padded.set([0, 1, 0, 0, 0x08, 0, 0, 0, 203, 255]);
    for (let i = 0; i < 1_000; i++) client.sendRaw(padded);
    expect(client.goaway).toBeUndefined();
  });
});

describe("ServerConnection: a client that does not read", () => {
  it("stops writing frames and reading input at outputBytesMax (CVE-2019-9517)", () => {
    const client = new RawClient({ outputBytesMax: 50_000 });
    client.open([{ id: SettingId.initialWindowSize, value: WINDOW_MAX }]);
    client.write((writer) => writer.windowUpdate(0, WINDOW_MAX - DEFAULT_WINDOW));
    beginAnswer(client);
    client.connection.send(1, new Uint8Array(1_000_000));
    expect(client.connection.wantsInput).toBe(false);
    const parts = client.connection.takeOutput();
    const bytes = parts.reduce((sum, part) => sum + part.length, 0);
    expect(bytes).toBeGreaterThanOrEqual(50_000);
    expect(bytes).toBeLessThan(50_000 + 16_384 + 100);
  });

  it("keeps a finished stream open until its output is sent", () => {
    const client = new RawClient({ outputBytesMax: 10 });
    client.open();
    client.request(1);
    client.connection.sendResponseHead(1, OK, { endStream: false });
    client.connection.ping(new Uint8Array(8));
    client.connection.endWithTrailers(1, OK, { isShared: true });
    expect(client.connection.openStreams).toBe(1);
    client.connection.takeOutput();
    expect(client.connection.openStreams).toBe(0);
  });
});
