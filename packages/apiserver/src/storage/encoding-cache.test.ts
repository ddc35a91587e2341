import { describe, expect, it } from "vitest";
import { CachedObject } from "./cached-object.ts";
import { EncodingCache } from "./encoding-cache.ts";

describe("EncodingCache", () => {
  it("caches an encoding on its second use, until newer encodings evict it", () => {
    const forms = new EncodingCache(10_000);
    const made: string[] = [];
    const read = (object: CachedObject): Uint8Array =>
      object.encodeCached("json", () => {
        made.push(object.object.metadata.name ?? "");
        return new Uint8Array(1_000);
      });
    const objects = Array.from({ length: 20 }, (_, i) => {
      return new CachedObject({ object: { metadata: { name: `o${i}` } }, version: i }, forms);
    });
    const [first, second] = objects;
    if (!first || !second) throw new Error("there are twenty");
    read(first);
    expect(read(first)).toBe(read(first));
    expect(made).toEqual(["o0", "o0"]);
    for (const object of objects) for (let time = 0; time < 2; time++) read(object);
    const { length } = made;
    for (const object of objects.slice(-8)) read(object);
    expect(made).toHaveLength(length);
    read(second);
    expect(made.at(-1)).toBe("o1");
  });

  it("release() frees an object's encodings, and stops caching that object", () => {
    const forms = new EncodingCache(10_000);
    const objects = Array.from(
      { length: 5 },
      (_, version) => new CachedObject({ object: { metadata: {} }, version }, forms),
    );
    const readAll = (): void => {
      for (const object of objects) {
        for (let time = 0; time < 2; time++)
          object.encodeCached("json", () => new Uint8Array(1_000));
      }
    };
    readAll();
    expect(forms.bytes).toBe(6_000);
    for (const object of objects.slice(0, 4)) object.release();
    expect(forms.bytes).toBe(1_200);
    readAll();
    expect(forms.bytes).toBe(1_200);
  });
});
