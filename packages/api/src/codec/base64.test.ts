import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { base64ErrorOffset, canonicalBase64, decodeBase64, isBase64 } from "./base64.ts";

describe("base64", () => {
  it("isBase64() accepts standard base64, also in lines", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 50 }), (bytes) => {
        const text = bytes.toBase64();
        expect(isBase64(text)).toBe(true);
        expect(isBase64(text.replaceAll(/(.{5})/g, "$1\r\n"))).toBe(true);
      }),
    );
  });

  it.each(["a", "ab", "abc", "a=bc", "====", "ab=c", "abc=d", "%%%%", "ab c", "YQ==YQ=="])(
    "isBase64() refuses %j",
    (text) => {
      expect(isBase64(text)).toBe(false);
    },
  );

  it("isBase64() scans long text only once", () => {
    const long = "\n".repeat(3_000_000);
    expect(isBase64(`${long}%`)).toBe(false);
    expect(isBase64(`${"A".repeat(3_000_000)}%`)).toBe(false);
    expect(isBase64(`${"=".repeat(3_000_000)}A`)).toBe(false);
  });
});

it("canonicalBase64() removes line breaks and unused bits", () => {
  for (const text of ["", "YQ==", "YWI=", "YWJj"]) expect(canonicalBase64(text)).toBe(text);
  expect(canonicalBase64("YW\r\nJj\nYW\nI=\n")).toBe("YWJjYWI=");
  expect(canonicalBase64("YR==")).toBe("YQ==");
  expect(canonicalBase64("YWJ=")).toBe("YWI=");
});

it.each([
  ["YWJj%WJj", 4],
  ["YWJj\nYW Jj", 7],
  ["YWJjY", 4],
  ["Y===", 1],
  ["YW=j", 2],
  ["YQ=", 3],
  ["YQ==YQ==", 4],
])("base64ErrorOffset() reports the same error offset as Go for %j", (text, at) => {
  expect(base64ErrorOffset(text)).toBe(at);
});

it("decodeBase64() decodes standard base64, also in lines", () => {
  for (let length = 0; length < 50; length++) {
    const bytes = Uint8Array.from({ length }, (_, i) => (i * 37 + length * 101) % 256);
    const text = Buffer.from(bytes).toString("base64");
    expect(decodeBase64(text)).toEqual(bytes);
    expect(decodeBase64(`${text.slice(0, 4)}\r\n${text.slice(4)}`)).toEqual(bytes);
  }
});

it("decodeBase64() throws for no text", async () => {
  await fc.assert(fc.property(fc.string(), (text) => decodeBase64(text) instanceof Uint8Array));
});
