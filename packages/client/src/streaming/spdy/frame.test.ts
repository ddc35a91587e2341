import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  dataFrame,
  type Frame,
  FrameReader,
  goawayFrame,
  openFrame,
  pingFrame,
  replyFrame,
  resetFrame,
} from "./frame.ts";

const id = fc.integer({ min: 1, max: 2 ** 31 - 1 });
const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const sent = fc.oneof(
  fc.tuple(id, bytes).map(([streamId, headers]) => ({
    wire: openFrame(streamId, headers),
    frame: { type: "open", streamId, headers, isLast: false },
  })),
  fc.tuple(id, bytes).map(([streamId, headers]) => ({
    wire: replyFrame(streamId, headers),
    frame: { type: "reply", streamId, headers, isLast: false },
  })),
  fc.tuple(id, bytes, fc.boolean()).map(([streamId, data, isLast]) => ({
    wire: dataFrame(streamId, data, isLast),
    frame: { type: "data", streamId, bytes: data, isLast },
  })),
  id.map((streamId) => ({
    wire: resetFrame(streamId, "cancelled"),
    frame: { type: "reset", streamId },
  })),
  id.map((ping) => ({ wire: pingFrame(ping), frame: { type: "ping", id: ping } })),
  id.map((last) => ({ wire: goawayFrame(last), frame: { type: "goaway" } })),
);

describe("FrameReader", () => {
  it("reads the same frames however their bytes are split", async () => {
    await fc.assert(
      fc.property(
        fc.array(sent, { maxLength: 10 }),
        fc.integer({ min: 1, max: 400 }),
        (all, size) => {
          const wire = Buffer.concat(all.map((one) => one.wire));
          const reader = new FrameReader();
          const frames: Frame[] = [];
          for (let at = 0; at < wire.length; at += size) {
            frames.push(...reader.read(wire.subarray(at, at + size)));
          }
          expect(joinDataFrames(frames)).toEqual(
            joinDataFrames(all.map(({ frame }) => frame as Frame)),
          );
        },
      ),
      { numRuns: 200 },
    );
  });

  it("rejects other versions and oversized control frames", () => {
    const read = (hex: string): Frame[] => [...new FrameReader().read(Buffer.from(hex, "hex"))];
    expect(() => read("8002000100000000")).toThrow("its version is 2, expected 3");
    expect(() => read("8003000100ffffff")).toThrow("it has 16777215 bytes, expected 65536 at most");
    expect(() => read("800300030000000200ff")).toThrow("it has 2 bytes");
    // Settings frames, which Kubernetes ignores, too.
    expect(read("800300040000000400000000")).toEqual([]);
  });
});

/** Combines the parts of each data frame. */
function joinDataFrames(frames: readonly Frame[]): Frame[] {
  const all: Frame[] = [];
  let open = false;
  for (const frame of frames) {
    const last = all.at(-1);
    if (
      open &&
      frame.type === "data" &&
      last?.type === "data" &&
      last.streamId === frame.streamId
    ) {
      all[all.length - 1] = { ...frame, bytes: Buffer.concat([last.bytes, frame.bytes]) };
    } else {
      all.push(frame);
    }
    open = frame.type === "data" && !frame.isLast;
  }
  return all;
}
