import { totalByteLength, concatBytes, crc32c, decodeUtf8, encodeUtf8 } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { fnv1a } from "./meta-page.ts";
import { PAGE_BRANCH, PAGE_BYTES, PAGE_LEAF, viewOf, writePageHead } from "./page-format.ts";
import { BoltDatabase, type FileBytes, type FoundPair } from "./read-database.ts";
import { type BucketSource, type Pair, planDatabase, writeDatabase } from "./write-database.ts";

describe("writeDatabase()", () => {
  it("writes a readable file with thousands of pairs and with values that span many pages", async () => {
    const many = numberedPairs(20_000, (i) => new Uint8Array(i % 97));
    const large = numberedPairs(3, (i) => new Uint8Array(10_000 * i).fill(i));
    const database = new BoltDatabase(
      fileOf(await encodeDatabase([bucket("empty"), bucket("large", large), bucket("many", many)])),
    );
    expect(database.bucketNames).toEqual(["empty", "large", "many"]);
    expect([...database.pairs("empty")]).toEqual([]);
    expect([...database.pairs("large")].map(summarizePair)).toEqual(large.map(summarizePair));
    expect([...database.pairs("many")].map(summarizePair)).toEqual(many.map(summarizePair));
    expect([...database.pairs("other")]).toEqual([]);
  });

  it("writes a file with keys that are longer than a page", async () => {
    const long = numberedPairs(9, () => new Uint8Array(1)).map(([key, value]): Pair => [
      concatBytes([key, new Uint8Array(3 * PAGE_BYTES)]),
      value,
    ]);
    const database = new BoltDatabase(fileOf(await encodeDatabase([bucket("long", long)])));
    expect([...database.pairs("long")].map(summarizePair)).toEqual(long.map(summarizePair));
  });

  it("writes as many bytes as planDatabase() predicted", async () => {
    const buckets = [
      bucket(
        "a",
        numberedPairs(500, () => new Uint8Array(300)),
      ),
    ];
    const { sizeBytes } = await planDatabase(buckets);
    expect(totalByteLength([await encodeDatabase(buckets)])).toBe(sizeBytes);
  });
});

describe("BoltDatabase", () => {
  it("rejects branch pages that repeatedly point to the same empty page", async () => {
    const bytes = Buffer.from(
      await encodeDatabase([
        bucket(
          "a",
          numberedPairs(40, () => new Uint8Array(2_000)),
        ),
      ]),
    );
    // Pages 3 and up belong to the bucket. The last one of them is its root.
    for (let id = 3; id < bytes.length / PAGE_BYTES - 1; id++) {
      const page = bytes.subarray(id * PAGE_BYTES, (id + 1) * PAGE_BYTES).fill(0);
      const [flags, count] = id === 3 ? [PAGE_LEAF, 0] : [PAGE_BRANCH, 200];
      writePageHead(viewOf(page), { id, flags, count, overflow: 0 });
      for (let child = 0; child < count; child++) page.writeUInt32LE(id - 1, 16 * child + 24);
    }
    expect(() => [...new BoltDatabase(fileOf(bytes)).pairs("a")]).toThrow("uses pages twice");
  });

  it.each([0, PAGE_BRANCH])("rejects an inline bucket whose page has flags %i", async (flags) => {
    const bytes = Buffer.from(await encodeDatabase([bucket("empty")]));
    const page = bytes.subarray(bytes.indexOf("empty") + "empty".length + 16);
    writePageHead(viewOf(page), { id: 0, flags, count: 0, overflow: 0 });
    expect(() => new BoltDatabase(fileOf(bytes))).toThrow(`an inline bucket has flags ${flags}`);
  });

  it("rejects a truncated file, and reports the offset", async () => {
    const bytes = await encodeDatabase([
      bucket(
        "a",
        numberedPairs(500, () => new Uint8Array(300)),
      ),
    ]);
    const cut = bytes.subarray(0, bytes.length - 4096);
    expect(() => new BoltDatabase(fileOf(cut))).toThrow(
      `the file is damaged at offset ${cut.length}: it ends here, expected ${bytes.length} bytes`,
    );
  });

  it("rejects a file that is not a database", () => {
    expect(() => new BoltDatabase(fileOf(encodeUtf8("greeting\n".repeat(1_000))))).toThrow(
      /^this is no backup, expected a file of "sagong kv snapshot save" or .* \(it begins with 0x/,
    );
    expect(() => new BoltDatabase(fileOf(new Uint8Array()))).toThrow("it has 0 bytes");
  });

  it("uses the second meta page if the first is damaged", async () => {
    const pairs = numberedPairs(10, () => new Uint8Array(3));
    const bytes = await encodeDatabase([bucket("a", pairs)]);
    bytes.fill(0xff, 16, 80);
    expect([...new BoltDatabase(fileOf(bytes)).pairs("a")].map(summarizePair)).toEqual(
      pairs.map(summarizePair),
    );
  });

  it("rejects any page whose ID does not match its position", async () => {
    const bytes = await encodeDatabase([
      bucket(
        "a",
        numberedPairs(500, () => new Uint8Array(300)),
      ),
    ]);
    for (let offset = 3 * 4096; offset < bytes.length; offset += 4096) {
      const damaged = bytes.slice();
      damaged[offset] = (damaged[offset] ?? 0) ^ 1;
      expect(() => [...new BoltDatabase(fileOf(damaged)).pairs("a")]).toThrow(
        `the file is damaged at offset ${offset}: the page says that it is`,
      );
    }
  });
});

it("fnv1a() is FNV-1a with 64 bits", () => {
  // Test vectors by the authors of FNV.
  expect(fnv1a(encodeUtf8(""))).toBe(0xcbf29ce484222325n);
  expect(fnv1a(encodeUtf8("foobar"))).toBe(0x85944171f73967e8n);
});

function numberedPairs(count: number, value: (i: number) => Uint8Array): Pair[] {
  return Array.from({ length: count }, (_, i) => [
    encodeUtf8(String(i).padStart(8, "0")),
    value(i),
  ]);
}

function bucket(name: string, pairs: readonly Pair[] = []): BucketSource {
  return { name, pairs: () => (pairs.length === 0 ? [] : [pairs.slice(0, 7), pairs.slice(7)]) };
}

/** Summarises a pair. Comparing the checksums of large values is faster than comparing their bytes. */
function summarizePair([key, value]: Pair | FoundPair): string {
  return `${decodeUtf8(key)} ${value.length} ${crc32c(value)}`;
}

async function encodeDatabase(buckets: readonly BucketSource[]): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of writeDatabase(buckets, await planDatabase(buckets))) parts.push(part);
  return concatBytes(parts);
}

function fileOf(bytes: Uint8Array): FileBytes {
  return {
    sizeBytes: bytes.length,
    read: (offset, length) => bytes.subarray(offset, offset + length),
  };
}
