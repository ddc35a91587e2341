import { encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { jsonObjects } from "./json-values.ts";

async function read(text: string, { partBytes = 1_000, maxBytes = 100 } = {}) {
  const bytes = encodeUtf8(text);
  async function* body() {
    for (let at = 0; at < bytes.length; at += partBytes) yield bytes.slice(at, at + partBytes);
  }
  const found: unknown[] = [];
  try {
    for await (const object of jsonObjects(body(), maxBytes)) found.push(object);
  } catch (error) {
    found.push(String(error));
  }
  return found;
}

describe("jsonObjects()", () => {
  it("finds each object, however the body is split", async () => {
    const text = ' {"a":"}{\\\\\\"","b":[{}]}{"c":"뗏목"}\n{}\n';
    for (let partBytes = 1; partBytes < 20; partBytes++) {
      expect(await read(text, { partBytes })).toEqual([{ a: '}{\\"', b: [{}] }, { c: "뗏목" }, {}]);
    }
  });

  it("refuses deep nesting before it parses the text", async () => {
    const text = `${'{"a":1,"a":[1.0,'.repeat(7_000)}x${"]}".repeat(7_000)}`;
    expect(await read(text, { maxBytes: text.length })).toEqual([
      expect.stringContaining("exceeded max depth: expected at most 2000 levels"),
    ]);
  });

  it("keeps every digit of a number that is too long for JavaScript", async () => {
    const text =
      '{"id":7587862094443233057,"n":-9223372036854775808,"s":"a 7587862094443233057","f":0.5}';
    expect(await read(text)).toEqual([
      { id: "7587862094443233057", n: "-9223372036854775808", s: "a 7587862094443233057", f: 0.5 },
    ]);
  });

  it("rejects input that is not an object, is unterminated or is too large", async () => {
    expect(await read("[]")).toEqual(["RpcError: proto: syntax error: unexpected token ["]);
    expect(await read('{"a":')).toEqual(["RpcError: proto: unexpected EOF"]);
    expect(await read("{a}")).toEqual([expect.stringContaining("RpcError: proto: ")]);
    const [refusal] = await read(`{"a":"${"x".repeat(200)}"}`);
    expect(refusal).toContain("more than 100 bytes");
    expect((await read(`{"a":"${"x".repeat(200)}"}`, { partBytes: 50 }))[0]).toBe(refusal);
  });
});
