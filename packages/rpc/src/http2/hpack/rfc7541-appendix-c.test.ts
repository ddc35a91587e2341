import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { HeaderField, HeaderIndexing } from "./header-field.ts";
import { HpackDecoder } from "./hpack-decoder.ts";
import { HpackEncoder } from "./hpack-encoder.ts";

const TESTDATA = new URL("../../../test/testdata/hpack/rfc7541-appendix-c.txt", import.meta.url);

interface Vector {
  readonly section: string;
  readonly title: string;
  readonly bytes: string;
  readonly fields: readonly string[];
  readonly size: number;
  readonly entries: readonly string[];
}

const vectors = readFileSync(TESTDATA, "utf8").split("\n\n").slice(1).map(parseVector);

function parseVector(text: string): Vector {
  const [title = "", ...lines] = text.trim().split("\n");
  const valuesOf = (key: string): string[] =>
    lines.filter((line) => line.startsWith(`${key} `)).map((line) => line.slice(key.length + 1));
  return {
    section: title.split(" ")[0] ?? "",
    title,
    bytes: (valuesOf("bytes")[0] ?? "").replaceAll(" ", ""),
    fields: valuesOf("field"),
    size: Number(valuesOf("size")[0]),
    entries: valuesOf("entry"),
  };
}

function vectorsOf(section: string): Vector[] {
  return vectors.filter((vector) => vector.section.startsWith(`${section}.`));
}

function textOf({ name, value }: HeaderField): string {
  return `${name}: ${value}`;
}

function fieldOf(text: string, indexing: HeaderIndexing = "incremental"): HeaderField {
  const colon = text.indexOf(":", 1);
  return { name: text.slice(0, colon), value: text.slice(colon + 2), indexing };
}

function tableOf({ table }: HpackDecoder | HpackEncoder): string[] {
  return Array.from({ length: table.length }, (_, i) => {
    const entry = table.at(i);
    return entry === undefined ? "none" : textOf(entry);
  });
}

function expectDecoded(decoder: HpackDecoder, vector: Vector): void {
  const { fields } = decoder.decode(Uint8Array.fromHex(vector.bytes));
  expect(fields.map(textOf)).toEqual(vector.fields);
  expect(tableOf(decoder)).toEqual(vector.entries);
  expect(decoder.table.bytes).toBe(vector.size);
}

describe("RFC 7541 Appendix C", () => {
  it("includes all test vectors", () => {
    expect(vectors.map(({ section }) => section)).toEqual(
      ["C.2.1", "C.2.2", "C.2.3", "C.2.4"].concat(
        [3, 4, 5, 6].flatMap((part) => [1, 2, 3].map((i) => `C.${part}.${i}`)),
      ),
    );
  });

  it.each(vectorsOf("C.2"))("decode() passes the example $title", (vector) => {
    expectDecoded(new HpackDecoder({ listBytesMax: 1000 }), vector);
  });

  it.each(["C.3", "C.4"])("decode() reads the %s requests on one connection", (section) => {
    const decoder = new HpackDecoder({ listBytesMax: 1000 });
    for (const vector of vectorsOf(section)) expectDecoded(decoder, vector);
  });

  it.each(["C.5", "C.6"])("decode() reads the %s responses with a 256-byte table", (section) => {
    const decoder = new HpackDecoder({ listBytesMax: 1000 });
    // 3f e1 01 sets the table size to 256, as in the RFC's examples.
    decoder.decode(Uint8Array.of(0x3f, 0xe1, 0x01));
    for (const vector of vectorsOf(section)) expectDecoded(decoder, vector);
  });

  it("C.2.3 preserves the never-indexed flag when decoding and encoding", () => {
    const [vector] = vectorsOf("C.2").filter(({ section }) => section === "C.2.3");
    const { fields } = new HpackDecoder({ listBytesMax: 1000 }).decode(
      Uint8Array.fromHex(vector?.bytes ?? ""),
    );
    expect(fields[0]?.indexing).toBe("never");
    const again = new HpackEncoder().encode(fields);
    expect(again[0]).toBe(0x10);
    expect(new HpackDecoder({ listBytesMax: 1000 }).decode(again).fields).toEqual(fields);
  });

  it("encode() produces the same bytes as the requests in C.4", () => {
    const encoder = new HpackEncoder();
    for (const vector of vectorsOf("C.4")) {
      const block = encoder.encode(vector.fields.map((text) => fieldOf(text)));
      expect(block.toHex()).toBe(vector.bytes);
      expect(tableOf(encoder)).toEqual(vector.entries);
    }
  });

  it("encode() produces the same bytes as the responses in C.6, with a 256-byte table", () => {
    const encoder = new HpackEncoder();
    encoder.limitTable(256);
    expect(encoder.encode([]).toHex()).toBe("3fe101");
    for (const vector of vectorsOf("C.6")) {
      const block = encoder.encode(vector.fields.map((text) => fieldOf(text)));
      // "307" takes three octets with or without Huffman coding. The RFC uses Huffman coding here,
      // and we do not.
      expect(block.toHex()).toBe(vector.bytes.replace("4883640eff", "4803333037"));
      expect(tableOf(encoder)).toEqual(vector.entries);
    }
  });
});
