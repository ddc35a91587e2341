import * as fc from "fast-check";
import { expect, it } from "vitest";
import { encodeUtf8 } from "./bytes.ts";
import { crc32c } from "./crc32c.ts";
import { loadNativeCrc32c } from "./real/native-crc32c.ts";

it("crc32c() returns the standard CRC-32C check value", () => {
  expect(crc32c(encodeUtf8("123456789"))).toBe(0xe3069283);
  expect(crc32c(new Uint8Array(32))).toBe(0x8a9136aa); // A test vector of RFC 3720 B.4.
  expect(crc32c(new Uint8Array(32).fill(0xff))).toBe(0x62a8ab43);
  expect(crc32c(new Uint8Array(0))).toBe(0);
});

it("crc32c() continues from a seed", async () => {
  await fc.assert(
    fc.property(fc.uint8Array(), fc.uint8Array(), (a, b) => {
      const whole = new Uint8Array([...a, ...b]);
      expect(crc32c(b, crc32c(a))).toBe(crc32c(whole));
    }),
  );
});

it("crc32c() gives the same result in JavaScript and in native code, wherever the input is split", async () => {
  const bytes = Uint8Array.from({ length: 300_000 }, (_, i) => Math.imul(i, 0x9e3779b1) >>> 24);
  let bitwise = -1;
  for (const byte of bytes) {
    bitwise ^= byte;
    for (let bit = 0; bit < 8; bit++) {
      bitwise = bitwise & 1 ? (bitwise >>> 1) ^ 0x82f63b78 : bitwise >>> 1;
    }
  }
  const expected = ~bitwise >>> 0;
  expect(crc32c(bytes)).toBe(expected);
  expect(loadNativeCrc32c()).toBeUndefined();
  expect(crc32c(bytes)).toBe(expected);
  await fc.assert(
    fc.property(fc.nat(bytes.length), fc.nat(300), (at, length) => {
      const end = Math.min(bytes.length, at + length);
      const seed = crc32c(bytes, crc32c(bytes, 0, 0, at), at, end);
      expect(crc32c(bytes.subarray(end), seed)).toBe(expected);
    }),
  );
});
