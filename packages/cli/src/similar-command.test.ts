import { expect, it } from "vitest";
import { similarCommand } from "./similar-command.ts";

it.each([
  ["gte", "get"],
  ["aply", "apply"],
  ["statr", "start"],
  ["xyzzy", undefined],
  ["--", undefined],
])("answers the unknown command %s with the suggestion %s", (typed, meant) => {
  expect(similarCommand(typed, ["get", "apply", "start", "delete"])).toBe(meant);
});
