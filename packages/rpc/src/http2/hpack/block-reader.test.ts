import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { BlockReader } from "./block-reader.ts";
import { BlockWriter } from "./block-writer.ts";
import { HpackError } from "./hpack-error.ts";

const read = (prefixBits: number, ...bytes: number[]): number =>
  new BlockReader(Uint8Array.from(bytes)).readInteger(prefixBits);

describe("BlockReader.integer()", () => {
  it("RFC 7541 C.1.1: decodes 10 with a 5-bit prefix", () => expect(read(5, 0x0a)).toBe(10));
  it("RFC 7541 C.1.2: decodes 1337 with a 5-bit prefix", () =>
    expect(read(5, 0x1f, 0x9a, 0x0a)).toBe(1337));
  it("RFC 7541 C.1.3: decodes 42 at an octet boundary", () => expect(read(8, 0x2a)).toBe(42));

  it("§5.1: refuses an overlong integer, even a padded zero", () => {
    expect(() => read(5, 0x1f, 0x80, 0x80, 0x80, 0x80, 0x00)).toThrow(HpackError);
    expect(() => read(5, 0x1f, 0xff, 0xff, 0xff, 0xff, 0xff, 0x0f)).toThrow(HpackError);
  });

  it("refuses an integer that is truncated by the end of the block", () => {
    expect(() => read(5)).toThrow(HpackError);
    expect(() => read(5, 0x1f, 0x80)).toThrow(HpackError);
  });

  it("reads what BlockWriter.integer() wrote", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 7 }), fc.nat(2 ** 28 - 1), (prefixBits, value) => {
        const writer = new BlockWriter();
        writer.writeInteger(value, prefixBits, 0);
        const reader = new BlockReader(writer.take());
        expect(reader.readInteger(prefixBits)).toBe(value);
        expect(reader.isAtEnd).toBe(true);
      }),
    );
  });
});

describe("BlockReader.string()", () => {
  it("reads what BlockWriter.string() wrote, including long strings", async () => {
    const octets = fc.string({ unit: fc.nat(255).map((code) => String.fromCharCode(code)) });
    const long = octets.map((text) => text.repeat(2_000));
    await fc.assert(
      fc.property(fc.oneof(octets, long), (text) => {
        const writer = new BlockWriter();
        writer.writeString(text);
        expect(new BlockReader(writer.take()).readString()).toBe(text);
      }),
    );
  });

  it("rejects a string length that exceeds the block", () => {
    expect(() => new BlockReader(Uint8Array.of(0x05, 0x61)).readString()).toThrow(
      "Cannot read a string of 5 octets: the block has 1",
    );
  });
});
