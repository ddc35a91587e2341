import { expect, it } from "vitest";
import { syncSingularAndPlural } from "./singular-and-plural-fields.ts";

it("syncSingularAndPlural() prefers the single value if it differs from the list", () => {
  expect(syncSingularAndPlural("a", ["a", "b"])).toEqual({ first: "a", all: ["a", "b"] });
  expect(syncSingularAndPlural("c", ["a", "b"])).toEqual({ first: "c", all: ["c"] });
  expect(syncSingularAndPlural("c", undefined)).toEqual({ first: "c", all: ["c"] });
  expect(syncSingularAndPlural(undefined, ["a", "b"])).toEqual({ first: "a", all: ["a", "b"] });
  expect(syncSingularAndPlural(undefined, undefined)).toEqual({ first: undefined, all: undefined });
});
