import { expect, it } from "vitest";
import { effectOf } from "./sync-or-rebuild.ts";

it.each([
  ["sync", { isCopied: true, next: undefined }],
  ["sync+exec", { isCopied: true, next: "exec" }],
  ["sync+restart", { isCopied: true, next: "restart" }],
] as const)("copies a file for the action %s", (action, effect) => {
  expect(effectOf({ action, target: "/app" })).toEqual(effect);
});

it("only rebuilds or restarts for the other actions", () => {
  expect(effectOf({ action: "rebuild" })).toEqual({ isCopied: false, next: "rebuild" });
  expect(effectOf({ action: "restart" })).toEqual({ isCopied: false, next: "restart" });
});
