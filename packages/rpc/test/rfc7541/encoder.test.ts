/** RFC 7541: the rules for encoders, checked on the blocks that ours writes. */
import { describe, expect, it } from "vitest";
import type { HeaderField } from "../../src/http2/hpack/header-field.ts";
import { HpackDecoder } from "../../src/http2/hpack/hpack-decoder.ts";
import { HpackEncoder } from "../../src/http2/hpack/hpack-encoder.ts";

const decoder = (): HpackDecoder => new HpackDecoder({ listBytesMax: 1_000_000 });
const indexedField = (name: string, value: string): HeaderField => ({
  name,
  value,
  indexing: "incremental",
});
const linesOf = (fields: readonly HeaderField[]): string[] =>
  fields.map(({ name, value }) => `${name}: ${value}`);

describe("RFC 7541 as an encoder", () => {
  it("§2.1: MUST keep the order of the list, including duplicate names and fields", () => {
    const fields = [
      indexedField("a", "2"),
      indexedField("a", "1"),
      indexedField("b", ""),
      indexedField("a", "2"),
      indexedField("a", "1"),
    ];
    const [encoder, other] = [new HpackEncoder(), decoder()];
    for (let i = 0; i < 3; i++) {
      expect(linesOf(other.decode(encoder.encode(fields)).fields)).toEqual(linesOf(fields));
    }
  });

  it("§4.2: the table MUST stay at or below what the peer allows", () => {
    const encoder = new HpackEncoder();
    for (const limit of [4_096, 100, 0, 64, 2 ** 32 - 1]) {
      encoder.limitTable(limit);
      for (let i = 0; i < 200; i++) encoder.encode([indexedField(`name-${i}`, `value-${limit}`)]);
      expect(encoder.table.bytes).toBeLessThanOrEqual(limit);
    }
  });

  it("§4.2: a size change MUST be signalled once, at the start of the next block", () => {
    const encoder = new HpackEncoder();
    encoder.limitTable(0);
    expect(encoder.encode([]).toHex()).toBe("20");
    expect(encoder.encode([]).toHex()).toBe("");
  });

  it("§4.2: after several size changes, MUST signal only the smallest and the last", () => {
    const told = (...limits: readonly number[]): string => {
      const encoder = new HpackEncoder();
      for (const limit of limits) encoder.limitTable(limit);
      return encoder.encode([]).toHex();
    };
    expect(told(10, 5, 20, 7)).toBe("2527");
    expect(told(10, 20)).toBe("2a34");
    expect(told(20, 10)).toBe("2a");
    expect(told(0, 4_096)).toBe("203fe11f");
    // The size is already 4,096, so the encoder sends no update.
    expect(told(4_096)).toBe("");
  });

  it("§4.3: does not refer to entries that were evicted while the table was smaller", () => {
    const encoder = new HpackEncoder();
    const other = decoder();
    const field = indexedField("custom", "value");
    other.decode(encoder.encode([field]));
    encoder.limitTable(0);
    encoder.limitTable(4_096);
    expect(linesOf(other.decode(encoder.encode([field])).fields)).toEqual(["custom: value"]);
    expect(other.table.length).toBe(encoder.table.length);
  });

  it("§6.2.3, §7.1.3: a never-indexed field MUST always be encoded as a never-indexed literal", () => {
    const encoder = new HpackEncoder();
    const secret: HeaderField = { name: "authorization", value: "x", indexing: "never" };
    const unnamed: HeaderField = { name: "my-key", value: "y", indexing: "never" };
    // The rule also applies if the table already contains exactly this field.
    encoder.encode([indexedField("my-key", "y"), indexedField("authorization", "x")]);
    for (let i = 0; i < 3; i++) {
      expect((encoder.encode([secret])[0] ?? 0) & 0xf0).toBe(0x10);
      expect((encoder.encode([unnamed])[0] ?? 0) & 0xf0).toBe(0x10);
    }
    expect(encoder.table.length).toBe(2);
  });

  it("§6.2.3: re-encodes a decoded never-indexed field as never indexed", () => {
    const { fields } = decoder().decode(
      new HpackEncoder().encode([{ name: "a", value: "b", indexing: "never" }]),
    );
    expect((new HpackEncoder().encode(fields)[0] ?? 0) & 0xf0).toBe(0x10);
  });

  it("§4.4: a field larger than the table does not empty the table", () => {
    const encoder = new HpackEncoder();
    encoder.encode([indexedField("a", "b")]);
    encoder.encode([indexedField("big", "x".repeat(5_000))]);
    expect(encoder.table.length).toBe(1);
  });
});
