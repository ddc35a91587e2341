import { describe, expect, it } from "vitest";
import { decodeText } from "./text-file.ts";

const TEXT = "kind: ConfigMap\ndata: {k: Grüße, 뗏목}\n";
const utf16 = (text: string) => Buffer.from(text, "utf16le");
const utf32 = (text: string) =>
  Buffer.from(Uint32Array.from(text, (letter) => letter.codePointAt(0) ?? 0).buffer);

describe("decodeText()", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a BOM", Buffer.from(`\uFEFF${TEXT}`)],
    ["UTF-16 as PowerShell writes it", utf16(`\uFEFF${TEXT}`)],
    ["big-endian UTF-16", utf16(`\uFEFF${TEXT}`).swap16()],
  ])("reads %s", (_name, bytes) => {
    expect(decodeText(bytes, "web.yaml")).toBe(TEXT);
  });

  it.each(["", "a", "a: \uFFFD"])("reads %j", (text) => {
    expect(decodeText(Buffer.from(text), "web.yaml")).toBe(text);
  });

  it.each([
    ["Latin-1", Buffer.from(TEXT, "latin1"), 2],
    ["UTF-16 without a BOM", utf16("a: b"), 1],
    ["big-endian UTF-16 without a BOM", utf16(TEXT).swap16(), 1],
    ["UTF-16 that was cut off", utf16(`\uFEFF${TEXT}`).subarray(0, -1), 2],
    ["UTF-32", utf32(`\uFEFF${TEXT}`), 1],
  ])("rejects %s, and names the first invalid line", (_name, bytes, line) => {
    expect(() => decodeText(bytes, "web.yaml")).toThrow(
      `cannot read web.yaml: line ${line} is not UTF-8: save the file as UTF-8`,
    );
  });

  it("accepts another encoding in comments only on request", () => {
    const bytes = Buffer.from("# Grüße\nA=1\n", "latin1");
    const options = { skipsComments: true };
    expect(decodeText(bytes, ".env", options)).toMatch(/^#.*\nA=1\n$/);
    expect(() => decodeText(bytes, ".env")).toThrow("line 1");
    expect(() => decodeText(Buffer.from("# ü\nA=ü", "latin1"), ".env", options)).toThrow("line 2");
    expect(() => decodeText(utf16("# a"), ".env", options)).toThrow("line 1");
  });
});
