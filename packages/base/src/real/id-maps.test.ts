import { describe, expect, it } from "vitest";
import { hasId, parseIdMap } from "./id-maps.ts";

describe("parseIdMap()", () => {
  it("parses the ID ranges that newuidmap assigns to a user", () => {
    const map = parseIdMap("         0       1000          1\n         1     100000      65536\n");
    expect(map).toEqual([
      { first: 0, count: 1 },
      { first: 1, count: 65_536 },
    ]);
    expect([0, 1, 65_536, 65_537].map((id) => hasId(map, id))).toEqual([true, true, true, false]);
  });

  it("finds no ID in a namespace without mappings", () => {
    expect(hasId(parseIdMap(""), 0)).toBe(false);
  });
});
