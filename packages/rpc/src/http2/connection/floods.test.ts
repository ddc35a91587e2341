import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { ErrorCode } from "../frames/error-code.ts";
import { DEFAULT_FRAME_BYTES } from "../frames/frame.ts";
import type { FrameWriter } from "../frames/frame-writer.ts";
import { GET, RawClient } from "../testing/raw-client.ts";
import { fieldsOf, OK } from "../testing/raw-peer.ts";
import { DEFAULT_LIMITS, pingLimits } from "./limits.ts";

const PING = new Uint8Array(8);
const { resets, settings, idleFrames, fieldBlockBytesMax, continuationFramesMax } = DEFAULT_LIMITS;

/** Counts how many identical frames it takes until the connection answers ENHANCE_YOUR_CALM. */
function countFramesUntilLimit(client: RawClient, write: (writer: FrameWriter) => void): number {
  for (let frames = 1; frames < 100_000; frames++) {
    client.write(write);
    if (client.goaway === ErrorCode.enhanceYourCalm) return frames;
    client.clearReceived();
  }
  return Number.POSITIVE_INFINITY;
}

describe("ServerConnection under attack", () => {
  it("rapid reset (CVE-2023-44487): limits stream resets by the client", () => {
    const client = new RawClient().open();
    let streams = 0;
    while (client.goaway === undefined && streams < 10_000) {
      const streamId = 2 * streams++ + 1;
      client.request(streamId).write((writer) => writer.rstStream(streamId, ErrorCode.cancel));
    }
    expect(streams).toBe(resets.burst + 1);
    expect(client.goaway).toBe(ErrorCode.enhanceYourCalm);
  });

  it("MadeYouReset (CVE-2025-8671): limits stream resets that the client provokes", () => {
    const client = new RawClient().open();
    let streams = 0;
    while (client.goaway === undefined && streams < 10_000) {
      client.request(2 * streams++ + 1, { fields: fieldsOf({ bad: "1" }) });
    }
    expect(streams).toBe(resets.burst + 1);
  });

  it("allows a moderate rate of resets, because tokens refill over time", () => {
    const client = new RawClient().open();
    for (let streams = 0; streams < 3 * resets.burst; streams++) {
      const streamId = 2 * streams + 1;
      client.request(streamId).write((writer) => writer.rstStream(streamId, ErrorCode.cancel));
      client.clock.advance(1_000 / resets.perSecond);
    }
    expect(client.goaway).toBeUndefined();
  });

  it("PING flood (CVE-2019-9512) ends the connection", () => {
    const client = new RawClient().open();
    const frames = countFramesUntilLimit(client, (writer) => writer.ping(PING, { isAck: false }));
    expect(frames).toBeLessThanOrEqual(idleFrames.burst + 1);
  });

  it("tolerates two PINGs that arrive too soon, and resets the count after each request", () => {
    const ping = (writer: FrameWriter): void => writer.ping(PING, { isAck: false });
    const patient = new RawClient({ pings: pingLimits(5_000) }).open();
    for (let i = 0; i < 20; i++) {
      patient.write(ping);
      patient.clock.advance(5_000);
    }
    for (let streamId = 1; streamId < 40; streamId += 2) patient.write(ping).request(streamId);
    expect(patient.goaway).toBeUndefined();
    expect(countFramesUntilLimit(patient, ping)).toBe(4);
  });

  it("SETTINGS flood (CVE-2019-9515) ends the connection", () => {
    const client = new RawClient().open();
    expect(countFramesUntilLimit(client, (writer) => writer.settings([]))).toBe(settings.burst);
  });

  it("WINDOW_UPDATE, PRIORITY and empty DATA floods disconnect (CVE-2019-9511, -9513, -9518)", () => {
    const priority = Uint8Array.of(0, 0, 5, 2, 0, 0, 0, 0, 1, 0, 0, 0, 0, 16);
    const floods: ((writer: FrameWriter) => void)[] = [
      (writer) => writer.windowUpdate(0, 1),
      (writer) => writer.windowUpdate(1, 1),
      (writer) => writer.writeRaw(priority),
      (writer) => writer.data(1, new Uint8Array(0), { endStream: false }),
      (writer) => writer.writeRaw(Uint8Array.of(0, 0, 0, 0xfa, 0, 0, 0, 0, 0)),
    ];
    for (const flood of floods) {
      const client = new RawClient().open().request(1, { endStream: false });
      expect(countFramesUntilLimit(client, flood)).toBeLessThanOrEqual(idleFrames.burst + 1);
    }
  });

  it("does not limit window updates and PINGs from an active client", () => {
    const client = new RawClient().open().request(1, { endStream: false });
    for (let i = 0; i < 3 * idleFrames.burst; i++) {
      client.data(1, 1);
      client.connection.consume(1, 1);
      client.write((writer) => writer.windowUpdate(1, 1));
      client.write((writer) => writer.ping(PING, { isAck: false })).clearReceived();
    }
    expect(client.connection.isClosed).toBe(false);
  });

  it("CONTINUATION flood (CVE-2024-27316): frames and bytes of a field block are limited", () => {
    const block = new Uint8Array(10 * fieldBlockBytesMax);
    const flood = (frameBytesMax: number): RawClient =>
      new RawClient()
        .open()
        .write((writer) => writer.headers(1, block, { endStream: true, frameBytesMax }));
    expect(flood(1).goaway).toBe(ErrorCode.enhanceYourCalm);
    expect(flood(DEFAULT_FRAME_BYTES).goaway).toBe(ErrorCode.enhanceYourCalm);
    const empty = Uint8Array.of(0, 0, 0, 9, 0, 0, 0, 0, 1);
    const client = new RawClient().open().sendRaw(Uint8Array.of(0, 0, 0, 1, 0, 0, 0, 0, 1));
    for (let i = 0; i < continuationFramesMax; i++) client.sendRaw(empty);
    expect(client.goaway).toBeUndefined();
    expect(client.sendRaw(empty).goaway).toBe(ErrorCode.enhanceYourCalm);
  });

  it("keeps its invariants and never throws, for any input in any order", async () => {
    const id = fc.constantFrom(0, 1, 2, 3, 5, 7);
    const frame = fc.oneof(
      id.map((streamId) => (c: RawClient) => c.request(streamId, { endStream: false })),
      id.map((streamId) => (c: RawClient) => c.request(streamId, { fields: fieldsOf({ a: "b" }) })),
      fc.tuple(id, fc.nat(20_000), fc.boolean()).map(
        ([streamId, bytes, end]) =>
          (c: RawClient) =>
            c.data(streamId, bytes, end),
      ),
      fc.tuple(id, fc.nat(2 ** 31 - 1)).map(
        ([streamId, increment]) =>
          (c: RawClient) =>
            c.write((writer) => writer.windowUpdate(streamId, increment)),
      ),
      id.map(
        (streamId) => (c: RawClient) => c.write((w) => w.rstStream(streamId, ErrorCode.cancel)),
      ),
      fc
        .array(fc.record({ id: fc.nat(7), value: fc.nat(70_000) }))
        .map((list) => (c: RawClient) => c.write((writer) => writer.settings(list))),
      fc.uint8Array({ maxLength: 40 }).map((bytes) => (c: RawClient) => c.sendRaw(bytes)),
      id.map((streamId) => (c: RawClient) => {
        if (c.connection.isOpen(streamId))
          c.connection.sendResponseHead(streamId, OK, { endStream: true });
      }),
      fc.constant((c: RawClient) => c.connection.shutdown()),
    );
    await fc.assert(
      fc.property(fc.array(frame, { maxLength: 30 }), (steps) => {
        const client = new RawClient({ streamsMax: 3 }).open();
        const answered = new Set<number>();
        for (const step of steps) {
          step(client);
          client.read();
          expect(client.connection.openStreams).toBeLessThanOrEqual(3);
        }
        for (const event of client.events) {
          if (event.kind !== "request") continue;
          expect(answered.has(event.streamId)).toBe(false);
          answered.add(event.streamId);
        }
        const closed = client.eventKinds.indexOf("closed");
        expect([-1, client.events.length - 1]).toContain(closed);
        expect(client.connection.isClosed).toBe(closed >= 0);
      }),
      { numRuns: 400 },
    );
  });

  it("normal use of every feature stays within the limits", () => {
    const client = new RawClient().open();
    for (let i = 0; i < 5_000; i++) {
      client.request(2 * i + 1, { fields: GET }).clearReceived();
      client.connection.sendResponseHead(2 * i + 1, OK, { endStream: true });
    }
    expect(client.read().connection.isClosed).toBe(false);
  });
});
