import { expect, it } from "vitest";
import { revertFields } from "./revert-fields.ts";

const env = (...names: string[]) => ({ env: names.map((name) => ({ name, value: "1" })) });
const probe = (period: number, more = {}) => ({ probe: { period, ...more } });

it.each([
  [
    "a label beside a later one",
    {},
    { l: { a: "1" } },
    { l: { a: "1", b: "2" } },
    { l: { b: "2" } },
  ],
  ["a removed label", { l: { a: "1" } }, {}, { l: { b: "2" } }, { l: { a: "1", b: "2" } }],
  ["a variable at its former place", env("a", "b"), env("a"), env("a", "c"), env("a", "b", "c")],
  ["the first variable of a list", {}, env("a"), env("a", "b"), env("b")],
  ["a field that is back already", { n: 1 }, { n: 2 }, { n: 1, m: 1 }, { n: 1, m: 1 }],
])("revertFields() reverts %s, and keeps the rest", (_name, before, after, now, expected) => {
  for (const overwrites of [false, true])
    expect(revertFields(now, { before, after, overwrites })).toEqual(expected);
});

it.each([
  ["a number", { n: 1 }, { n: 2 }, { n: 3 }],
  ["a list without names", { args: ["a"] }, { args: ["b"] }, { args: ["b", "c"] }],
  ["a new block", {}, probe(1), probe(1, { timeout: 2 })],
  ["a new item", env("a"), env("a", "b"), { env: [...env("a").env, { name: "b", value: "2" }] }],
])(
  "revertFields() overwrites %s that has changed again only if asked",
  (_name, before, after, now) => {
    expect(revertFields(now, { before, after, overwrites: false })).toEqual(now);
    expect(revertFields(now, { before, after, overwrites: true })).toEqual(before);
  },
);

it("revertFields() reverts a new order, and keeps a later item beside its neighbour", () => {
  const reversal = { before: env("a", "b"), after: env("b", "a"), overwrites: false };
  expect(revertFields(env("b", "a", "c"), reversal)).toEqual(env("a", "c", "b"));
});
