// @ts-check
import { describe, expect, it } from "vitest";
import { readFlags } from "./flags.mjs";

describe("readFlags()", () => {
  it("measures clusters of 1 and 3 in three rounds by default", () => {
    expect(readFlags([])).toMatchObject({
      members: [1, 3],
      rounds: 3,
      keys: 1_000_000,
      only: [],
      product: undefined,
      etcd: "etcd",
    });
  });

  it("--quick changes only the defaults", () => {
    expect(readFlags(["--quick"])).toMatchObject({ members: [3], rounds: 1, warmUp: 5 });
    expect(readFlags(["--quick", "--rounds=4", "--members=1,3"])).toMatchObject({
      members: [1, 3],
      rounds: 4,
      seconds: 1,
    });
  });

  it("--only accepts following words, commas, and repetition", () => {
    const only = ["put@1", "put@100", "range linearizable@100", "txn"];
    expect(readFlags(["--only", "put@1", "put@100", "range linearizable@100,txn"])).toMatchObject({
      only,
    });
    expect(readFlags(["--only=put@1,put@100", "--rounds", "2", "--only", "txn"])).toMatchObject({
      only: ["put@1", "put@100", "txn"],
    });
  });

  it.each([
    [["--members", "2"], "--members=2: expected 1, 3 or 5"],
    [["--members", ","], "--members=,: expected whole numbers"],
    [["--rounds", "0"], "--rounds=0: expected a whole number from 1"],
    [["--warm-up", "x"], "--warm-up=x: expected a whole number from 1"],
    [["--seconds", "1.5"], "--seconds=1.5: expected a whole number from 1"],
    [["--product", "zookeeper"], "--product=zookeeper: expected sagong or etcd"],
    [["--fast"], "--fast"],
    [["put@1"], "put@1"],
  ])("refuses %j", (args, text) => {
    expect(() => readFlags(args)).toThrow(text);
  });
});
