import { expect, it } from "vitest";
import { checkSettings, flagsOf } from "./plan-members.ts";

it.each([
  [3, "Cannot use settings 3: expected an object"],
  [{ member: 3 }, 'unknown option "member"'],
  [{ members: 0 }, "Cannot use members 0: expected a whole number from 1 to 7"],
  [{ members: "3" }, "Cannot use members '3': expected a whole number"],
  [{ delayMs: NaN }, "Cannot use delayMs NaN"],
  [{ electionTimeoutMs: 1 }, "from 50 to 50000"],
  [{ program: [] }, "Cannot use program []"],
  [{ onCrash: true }, "Cannot use onCrash true: expected a function"],
  [{ flags: ["--a"] }, "Cannot use flags '--a'"],
  [{ members: 1, flags: [{}, {}] }, "at most one object for each of the 1 members"],
  [{ flags: { "--a": 1 } }, "without leading dashes"],
  [{ flags: { a: undefined } }, 'Cannot use flags["a"] undefined'],
  [{ flags: { "data-dir": "here" } }, "one that startStores() does not set"],
  [{ flags: { "election-timeout": 500 } }, "expected the option electionTimeoutMs"],
])("checkSettings() refuses %j", (settings, message) => {
  expect(() => checkSettings(settings as never)).toThrow(message);
});

it("flagsOf() gives one object to all members, and a list's objects to one each", () => {
  const all = (flags) => [0, 1].map((index) => flagsOf({ flags }, index));
  expect(all({ a: 1 })).toEqual([{ a: 1 }, { a: 1 }]);
  expect(all([{ a: 1 }])).toEqual([{ a: 1 }, undefined]);
});
