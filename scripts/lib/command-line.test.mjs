import { expect, it } from "vitest";
import { parseCommandLine } from "./command-line.mjs";

const FLAGS = {
  seeds: { type: "number", default: 5 },
  only: { type: "string" },
  resource: { type: "list" },
  check: { type: "boolean" },
  sizes: { type: "wholes", default: [1] },
  events: { type: "whole", default: 60, min: 0 },
};
const parse = (...args) => parseCommandLine(FLAGS, { args, mayHaveWords: false });

it("parses numbers, strings, lists and switches", () => {
  expect(parse()).toEqual({
    flags: {
      seeds: 5,
      only: undefined,
      resource: undefined,
      check: false,
      sizes: [1],
      events: 60,
    },
    words: [],
  });
  const texts = ["--only", "a", "--resource=b", "--resource=c"];
  expect(parse("--seeds=0.5", ...texts, "--check", "--sizes=2,3", "--events=0").flags).toEqual({
    seeds: 0.5,
    only: "a",
    resource: ["b", "c"],
    check: true,
    sizes: [2, 3],
    events: 0,
  });
  expect(parse("--seeds", "x", "--help")).toBe("help");
});

it.each([
  [["--minutes", "3"], "Unknown option '--minutes'"],
  [["--seeds", "many"], "--seeds=many: expected a number above 0"],
  [["--seeds="], "--seeds=: expected a number above 0"],
  [["--seeds=-1"], "--seeds=-1: expected a number above 0"],
  [["--events=1.5"], "--events=1.5: expected a whole number from 0"],
  [["--sizes=1,,2"], "--sizes=1,,2: expected whole numbers from 1, separated by commas"],
  [["word"], "Unexpected argument 'word'"],
])("refuses %j", (args, message) => {
  expect(() => parse(...args)).toThrow(message);
});
