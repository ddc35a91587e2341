import { describe, expect, it } from "vitest";
import { decodeManifest } from "./decode-manifest.ts";

const TEXT = "kind: ConfigMap\ndata: {k: Grüße, 뗏목}\n";
const utf16 = (text: string) => Buffer.from(text, "utf16le");

describe("decodeManifest()", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a BOM", Buffer.from(`\uFEFF${TEXT}`)],
    ["UTF-16 as PowerShell writes it", utf16(`\uFEFF${TEXT}`)],
    ["big-endian UTF-16", utf16(`\uFEFF${TEXT}`).swap16()],
    ["UTF-16 without a BOM", utf16(TEXT)],
    ["big-endian UTF-16 without a BOM", utf16(TEXT).swap16()],
  ])("reads %s", (_name, bytes) => {
    expect(decodeManifest(bytes, "web.yaml")).toBe(TEXT);
  });

  it("reads empty and one-character input", () => {
    expect(decodeManifest(Buffer.from(""), "web.yaml")).toBe("");
    expect(decodeManifest(Buffer.from("a"), "web.yaml")).toBe("a");
  });

  it("rejects Latin-1, and names the line of the first invalid character", () => {
    expect(() => decodeManifest(Buffer.from(TEXT, "latin1"), "web.yaml")).toThrow(
      "cannot read web.yaml: line 2 is not UTF-8: save the file as UTF-8",
    );
  });
});
