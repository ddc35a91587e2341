import { crc32c } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { buildFilter, mayContain } from "./key-filter.ts";
import { hashOfText } from "./key-hash.ts";

// The filters are stored. If one of these values changes, existing keys are no longer found.
describe("the stored format of the filters", () => {
  it("has fixed hashes", () => {
    const keys = ["", "a", "abc", "abcd", "abcde", "\0\xff\x80\x7f", "/registry/pods/default/web"];
    expect([...keys, "k".repeat(70_001)].map(hashOfText)).toEqual([
      1479697162, 2891464, 2021898419, 262273591, 5184627, 1202155982, 612297980, 383042399,
    ]);
  });

  it("has fixed bits", () => {
    const filter = buildFilter(Array.from({ length: 120 }, (_, i) => hashOfText(`key ${i}`)));
    expect([filter.length, crc32c(filter)]).toEqual([192, 3009505560]);
  });
});

describe("a filter", () => {
  it("contains all its keys, and few others", () => {
    const hashes = Array.from({ length: 10_000 }, (_, i) => hashOfText(`/registry/pods/web-${i}`));
    const [own, others] = [hashes.slice(0, 5_000), hashes.slice(5_000)];
    const filter = buildFilter(own);
    expect(own.filter((hash) => !mayContain(filter, hash))).toEqual([]);
    expect(others.filter((hash) => mayContain(filter, hash)).length).toBeLessThan(100);
  });
});
