// @ts-check
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { FRAME_HEAD_BYTES, FrameReader, FrameWriter, settingsPayload } from "./frames.mjs";
import { MessageSplitter, withPrefix } from "./message-cutter.mjs";

/** @param {Buffer} bytes @param {readonly number[]} sizes sizes of the pieces, repeated */
function* splitIntoPieces(bytes, sizes) {
  for (let at = 0, i = 0; at < bytes.length; i++) {
    const size = sizes[i % sizes.length] ?? 1;
    yield bytes.subarray(at, at + size);
    at += size;
  }
}

const SIZES = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1, maxLength: 5 });

describe("FrameReader", () => {
  it("reads the frames that FrameWriter wrote, however they are split", async () => {
    const frame = fc.record({
      type: fc.nat(9),
      flags: fc.nat(255),
      stream: fc.nat(0x7fffffff),
      payload: fc.uint8Array({ maxLength: 60 }),
    });
    await fc.assert(
      fc.property(fc.array(frame), SIZES, (frames, sizes) => {
        const writer = new FrameWriter();
        for (const { type, flags, stream, payload } of frames) {
          writer.frame(type, flags, stream, payload);
        }
        /** @type {unknown[]} */
        const found = [];
        const reader = new FrameReader((type, flags, stream, bytes, start, end) => {
          found.push({ type, flags, stream, payload: Uint8Array.from(bytes.subarray(start, end)) });
        });
        for (const piece of splitIntoPieces(writer.written, sizes)) reader.read(piece);
        expect(found).toEqual(
          frames.map((one) => ({ ...one, payload: Uint8Array.from(one.payload) })),
        );
      }),
    );
  });
});

describe("FrameWriter", () => {
  it("grows beyond its initial size, and can be reset", () => {
    const writer = new FrameWriter();
    const payload = new Uint8Array(50_000).fill(7);
    for (let i = 0; i < 5; i++) writer.frame(0, 0, 1, payload);
    expect(writer.length).toBe(5 * (FRAME_HEAD_BYTES + payload.length));
    expect(writer.written.at(-1)).toBe(7);
    writer.clear({ keepMemory: false });
    writer.frame(4, 0, 0, settingsPayload({ 4: 65_536 }));
    expect([...writer.written]).toEqual([0, 0, 6, 4, 0, 0, 0, 0, 0, 0, 4, 0, 1, 0, 0]);
  });
});

describe("MessageSplitter", () => {
  it("finds the messages, however the stream is split", async () => {
    const messages = fc.array(fc.uint8Array({ maxLength: 80 }));
    await fc.assert(
      fc.property(messages, SIZES, (sent, sizes) => {
        const cutter = new MessageSplitter();
        /** @type {Uint8Array[]} */
        const found = [];
        const handler = {
          /** @type {(bytes: Buffer, start: number, end: number) => void} */
          onMessage: (bytes, start, end) =>
            void found.push(Uint8Array.from(bytes.subarray(start, end))),
        };
        const bytes = Buffer.concat(sent.map(withPrefix));
        for (const piece of splitIntoPieces(bytes, sizes))
          cutter.split(piece, 0, piece.length, handler);
        expect(found).toEqual(sent.map((one) => Uint8Array.from(one)));
        expect(cutter.isBetweenMessages).toBe(true);
      }),
    );
  });

  it("rejects compressed messages, and detects a truncated message", () => {
    const handler = { onMessage: () => {} };
    const compressed = Buffer.of(1, 0, 0, 0, 0);
    expect(() => new MessageSplitter().split(compressed, 0, 5, handler)).toThrow("flag 1, 0 bytes");
    const cutter = new MessageSplitter();
    cutter.split(withPrefix(Uint8Array.of(1, 2, 3)), 0, 7, handler);
    expect(cutter.isBetweenMessages).toBe(false);
  });
});
