import { expect, it } from "vitest";
import { didYouMean, similarNames } from "./similar-names.ts";

it("similarNames() finds names with one missing, extra, wrong or swapped letter", () => {
  const known = ["shop-config", "shop-secrets", "web", "kube-root-ca.crt"];
  expect(similarNames("shop-confg", known)).toEqual(["shop-config"]);
  expect(similarNames("shop-configg", known)).toEqual(["shop-config"]);
  expect(similarNames("shop-cofnig", known)).toEqual(["shop-config"]);
  expect(similarNames("settings", known)).toEqual([]);
});

it("similarNames() sorts by similarity, and skips short names with no common letter", () => {
  expect(similarNames("dbs", ["dogs", "db", "api"])).toEqual(["db", "dogs"]);
  expect(similarNames("ab", ["cd", "bb"])).toEqual(["bb"]);
});

it("didYouMean() adds a suggestion to an error message", () => {
  expect(didYouMean("node", ["name", "nodes"])).toBe(" (did you mean nodes?)");
  expect(didYouMean("node", ["folder"])).toBe("");
});
