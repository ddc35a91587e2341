// @ts-check
import { expect, it } from "vitest";
import { failuresOf } from "./result-table.mjs";

const POINT = {
  size: 1,
  status: 200,
  refusal: "",
  cpuMs: 10,
  stretchMs: 5,
  memoryBytes: 0,
  waitMs: 5,
};
const ROW = {
  name: "row",
  expected: undefined,
  usual: POINT,
  tenfold: POINT,
  tenth: POINT,
  limit: { ...POINT, cpuMs: 100 },
  past: { ...POINT, status: 413, refusal: "the limit is 1" },
};

it("passes a row with linear growth and an error that names the limit", () => {
  expect(failuresOf(ROW)).toEqual([]);
});

it.each([
  [{ limit: { ...POINT, cpuMs: 1_000 } }, "the growth is not linear"],
  [{ limit: { ...POINT, stretchMs: 251 } }, "251 ms without a turn at 1"],
  [{ usual: { ...POINT, status: 422, refusal: "no" } }, "status 422 at 1: no"],
  [
    { past: { ...POINT, status: 413, refusal: "too large" } },
    "status 413 past the limit: too large",
  ],
])("fails a row that breaks a rule, case %#", (change, why) => {
  expect(failuresOf({ ...ROW, ...change })).toEqual([why]);
});
