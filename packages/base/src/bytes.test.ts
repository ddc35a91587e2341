import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  compareBytes,
  concatBytes,
  decodeUtf8,
  encodeUtf8,
  prefixEnd,
  startsWithBytes,
  uninitializedBytes,
} from "./bytes.ts";

const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

describe("bytes", () => {
  it("compareBytes() orders as Buffer.compare does", async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), fc.uint8Array(), (a, b) => {
        expect(Math.sign(compareBytes(a, b))).toBe(Buffer.compare(a, b));
      }),
    );
  });

  it("prefixEnd() returns the end of the range that holds exactly the keys with the prefix", () => {
    expect(prefixEnd(bytes(1, 2))).toEqual(bytes(1, 3));
    expect(prefixEnd(bytes(1, 0xff))).toEqual(bytes(2));
    expect(prefixEnd(bytes(0xff))).toEqual(bytes(0));
    expect(prefixEnd(bytes())).toEqual(bytes(0));
    const buffer = Buffer.from("ab");
    expect(prefixEnd(buffer)).toEqual(bytes(0x61, 0x63));
    expect(buffer.toString()).toBe("ab");
  });

  it("encodeUtf8() matches Buffer, including for lone surrogates", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        expect(encodeUtf8(text)).toEqual(Uint8Array.from(Buffer.from(text)));
      }),
    );
    expect(encodeUtf8("\ud800x")).toEqual(bytes(0xef, 0xbf, 0xbd, 0x78));
  });

  it("decodeUtf8() inverts encodeUtf8()", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (text) => {
        expect(decodeUtf8(encodeUtf8(text))).toBe(text);
      }),
    );
    expect(decodeUtf8(encodeUtf8("\ufeffx"))).toBe("\ufeffx");
    expect(decodeUtf8(bytes(0x61, 0xff, 0x62))).toBe("a\ufffdb");
    expect(decodeUtf8(bytes(0xe2, 0x82, 0x41))).toBe("\ufffdA");
  });

  it("startsWithBytes() recognizes the prefix in the result of concatBytes()", () => {
    expect(startsWithBytes(concatBytes([bytes(1), bytes(2, 3)]), bytes(1, 2))).toBe(true);
    expect(startsWithBytes(bytes(1), bytes(1, 2))).toBe(false);
  });

  it("uninitializedBytes() returns a plain array with its own buffer, for any length", () => {
    for (const length of [0, 5, 4_095, 4_096, 100_000]) {
      const bytes = uninitializedBytes(length);
      expect(bytes.constructor).toBe(Uint8Array);
      expect([bytes.length, bytes.buffer.byteLength]).toEqual([length, length]);
    }
  });
});
