import { expect, it } from "vitest";
import { singularAndPlural } from "./singular-and-plural-fields.js";

it("singularAndPlural() prefers the single value if it differs from the list", () => {
  expect(singularAndPlural("a", ["a", "b"])).toEqual({ first: "a", all: ["a", "b"] });
  expect(singularAndPlural("c", ["a", "b"])).toEqual({ first: "c", all: ["c"] });
  expect(singularAndPlural("c", undefined)).toEqual({ first: "c", all: ["c"] });
  expect(singularAndPlural(undefined, ["a", "b"])).toEqual({ first: "a", all: ["a", "b"] });
  expect(singularAndPlural(undefined, undefined)).toEqual({ first: undefined, all: undefined });
});
