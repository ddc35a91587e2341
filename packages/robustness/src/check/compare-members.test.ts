import { describe, expect, it } from "vitest";
import { checkHashes } from "./compare-members.ts";

describe("checkHashes()", () => {
  const hash = (
    member: string,
    [revision, compactRevision, value]: readonly [number, number, number],
  ) => ({
    member,
    revision,
    compactRevision,
    hash: value,
  });

  it("compares only hashes with the same revision and compacted revision", () => {
    expect(checkHashes([hash("m1", [5, 2, 7]), hash("m2", [5, 2, 7])])).toEqual([]);
    expect(checkHashes([hash("m1", [5, 2, 7]), hash("m2", [6, 2, 8])])).toEqual([]);
    expect(checkHashes([hash("m1", [5, 2, 7]), hash("m2", [5, 3, 8])])).toEqual([]);
    const found = checkHashes([
      hash("m1", [5, 2, 7]),
      hash("m2", [5, 2, 7]),
      hash("m3", [5, 2, 8]),
    ]);
    expect(found.map(({ guarantee }) => guarantee)).toEqual(["members-equal-hash"]);
  });
});
