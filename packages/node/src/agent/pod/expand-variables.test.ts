import { expect, it } from "vitest";
import { expandVariables } from "./expand-variables.ts";

it("expandVariables() replaces known variables, keeps unknown ones, and unescapes $$", () => {
  const variables = new Map([
    ["A", "1"],
    ["B_C", "$(A)"],
  ]);
  expect(expandVariables("$(echo $(A))", variables)).toBe("$(echo $(A))");
  expect(expandVariables("$(A)-$(B_C)-$(X)-$$(A)-$A-$()", variables)).toBe(
    "1-$(A)-$(X)-$(A)-$A-$()",
  );
});
