import { describe, expect, it } from "vitest";
import { EncodeBuffer } from "./encode-buffer.ts";

describe("EncodeBuffer", () => {
  it("reuses its memory, and grows on demand up to its limit", () => {
    const buffer = new EncodeBuffer(1_000);
    const small = buffer.reserve(100);
    expect(small?.length).toBe(200);
    expect(buffer.reserve(200)).toBe(small);
    expect(buffer.reserve(600)?.length).toBe(1_000);
    expect(buffer.reserve(1_000)?.length).toBe(1_000);
    expect(buffer.reserve(1_001)).toBeUndefined();
  });
});
