// @ts-check
import { describe, expect, it } from "vitest";
import { readSearch } from "./read-search.mjs";

const COMPLETE = `Full statespace search for:
State-vector 108 byte, depth reached 38, errors: 0
1.25e+07 states, stored`;

describe("readSearch()", () => {
  it("returns the number of states of a complete search", () => {
    expect(readSearch(COMPLETE)).toEqual({ outcome: "holds", states: 12_500_000 });
  });

  it.each([
    ["runs out of memory", `Warning: Search not completed\n${COMPLETE}`],
    ["runs out of depth", `error: max search depth too small\n${COMPLETE}`],
    ["stores only hashes", COMPLETE.replace("Full", "Bit")],
    [
      "finds an error that is no property",
      `pan:1: assertion violated - invalid array index (at depth 3)\n${COMPLETE.replace(": 0", ": 1")}`,
    ],
  ])("throws when the search %s", (_, output) => {
    expect(() => readSearch(output)).toThrow("did not visit every state");
  });
});
