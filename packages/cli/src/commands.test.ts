import { expect, it } from "vitest";
import { COMMANDS } from "./commands.ts";

it("COMMANDS contains the user-facing commands, and no inherited JavaScript properties", () => {
  expect(COMMANDS.has("start") && COMMANDS.has("get")).toBe(true);
  expect(["constructor", "toString", "__proto__"].filter((name) => COMMANDS.has(name))).toEqual([]);
});
