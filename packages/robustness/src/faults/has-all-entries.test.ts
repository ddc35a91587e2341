import type { RaftView } from "@sagong/raft";
import { describe, expect, it } from "vitest";
import { hasAllEntries } from "./has-all-entries.ts";

/** Creates a log with entries of these terms after a snapshot that ends at `index`, in term 1. */
function logOf(index: number, ...terms: readonly number[]): RaftView["log"] {
  const data = new Uint8Array(0);
  return {
    snapshot: { index, term: 1, confState: { voters: [] } },
    committed: index,
    applied: index,
    lastIndex: index + terms.length,
    entryAt: (at) => {
      const term = terms[at - index - 1];
      return term === undefined ? undefined : { index: at, term, kind: "normal", data };
    },
  };
}

describe("hasAllEntries()", () => {
  it.each([
    ["the same log", logOf(0, 1, 2), true],
    ["a longer log", logOf(0, 1, 2, 2), true],
    ["a shorter log", logOf(0, 1), false],
    ["an equally long log with another leader's entries", logOf(0, 1, 1), false],
    ["a snapshot that covers all entries", logOf(2), true],
    ["a snapshot beyond the last entry", logOf(7, 3), true],
    ["an older snapshot with no entries after it", logOf(1), false],
  ])("judges %s", (_, other, expected) => {
    expect(hasAllEntries(other, logOf(0, 1, 2))).toBe(expected);
  });
});
