import { describe, expect, it } from "vitest";
import { FrameWriter } from "./frame-writer.ts";

describe("FrameWriter", () => {
  it("reuses its memory, but keeps the bytes that were not taken", () => {
    const writer = new FrameWriter();
    writer.writeRaw(Uint8Array.of(1));
    const [first] = writer.take();
    writer.reuse();
    writer.writeRaw(Uint8Array.of(2));
    writer.reuse();
    writer.writeRaw(Uint8Array.of(3));
    expect(writer.take()).toEqual([Uint8Array.of(2, 3)]);
    expect(first).toEqual(Uint8Array.of(2));
  });
});
