// @ts-check
import { describe, expect, it } from "vitest";
import { ALL_LOADS, chooseLoads } from "./all-loads.mjs";

const FLAGS = { only: [], checkGenerator: false };
/** @param {Partial<{ only: string[], checkGenerator: boolean }>} flags */
const names = (flags) => chooseLoads(ALL_LOADS, { ...FLAGS, ...flags }).map(({ name }) => name);

describe("chooseLoads()", () => {
  it("selects the filled store, the conditions and the tools only by name", () => {
    expect(names({})).toEqual(
      ALL_LOADS.map(({ name }) => name).filter((name) => !/^(filled|conditions|tools)/.test(name)),
    );
  });

  it("matches a full name exactly, and any other word as a substring", () => {
    expect(names({ only: ["put@1"] })).toEqual(["put@1"]);
    expect(names({ only: ["serializable", "txn"] })).toEqual([
      "range serializable@100",
      "txn@100",
      "filled txn@100",
      "generator range serializable@100",
    ]);
    expect(() => names({ only: ["putt"] })).toThrow("--only putt: expected part of a load's name");
  });

  it("has unique names, and selects generator checks separately", () => {
    const all = ALL_LOADS.map(({ name }) => name);
    expect(new Set(all).size).toBe(all.length);
    expect(names({ checkGenerator: true }).every((name) => name.startsWith("generator "))).toBe(
      true,
    );
  });
});
