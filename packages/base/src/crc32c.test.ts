import fc from "fast-check";
import { expect, it } from "vitest";
import { encodeUtf8 } from "./bytes.js";
import { crc32c, crc32cOfParts } from "./crc32c.js";

it("crc32c() returns the standard check value", () => {
  expect(crc32c(encodeUtf8("123456789"))).toBe(0xe3069283);
  expect(crc32c(new Uint8Array(32))).toBe(0x8a9136aa); // RFC 3720 B.4
  expect(crc32c(new Uint8Array(32).fill(0xff))).toBe(0x62a8ab43);
  expect(crc32c(new Uint8Array(0))).toBe(0);
});

it("crc32c() continues from a seed", () => {
  fc.assert(
    fc.property(fc.uint8Array(), fc.uint8Array(), (a, b) => {
      const whole = new Uint8Array([...a, ...b]);
      expect(crc32c(b, crc32c(a))).toBe(crc32c(whole));
    }),
  );
});

it("crc32c() is correct for short and long inputs, however they are split", () => {
  // Far more than WebAssembly is given at once.
  const bytes = Uint8Array.from({ length: 300_000 }, (_, i) => Math.imul(i, 0x9e3779b1) >>> 24);
  let bitwise = -1;
  for (const byte of bytes) {
    bitwise ^= byte;
    for (let bit = 0; bit < 8; bit++) {
      bitwise = bitwise & 1 ? (bitwise >>> 1) ^ 0x82f63b78 : bitwise >>> 1;
    }
  }
  const expected = ~bitwise >>> 0;
  // The first calls use JavaScript, the last ones WebAssembly.
  for (let done = 0; done < 40_000_000; done += bytes.length) expect(crc32c(bytes)).toBe(expected);
  fc.assert(
    fc.property(fc.nat(bytes.length), fc.nat(300), (at, length) => {
      const end = Math.min(bytes.length, at + length);
      const seed = crc32c(bytes, crc32c(bytes, 0, 0, at), at, end);
      expect(crc32c(bytes.subarray(end), seed)).toBe(expected);
    }),
  );
});

it("crc32cOfParts() returns the checksum of each part, for any length", () => {
  const bytes = Uint8Array.from({ length: 200_000 }, (_, i) => Math.imul(i, 0x9e3779b1) >>> 24);
  fc.assert(
    fc.property(fc.array(fc.nat(bytes.length), { minLength: 1 }), (places) => {
      const [start = 0, ...ends] = places.toSorted((a, b) => a - b);
      const each = ends.map((end, i) => crc32c(bytes, 0, i === 0 ? start : ends[i - 1], end));
      expect([...crc32cOfParts(bytes, start, Uint32Array.from(ends))]).toEqual(each);
    }),
  );
});
