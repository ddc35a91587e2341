import { expect, it } from "vitest";
import { quoteIfNeeded } from "./shell-word.ts";

it.each(["sagong (1)", "=ls", "a?b", "items[0]", "a*", "!a", "#a", "~a", "^a", "{a,b}", "$a", ""])(
  "quoteIfNeeded() quotes %j, which bash or zsh would change",
  (word) => {
    expect(quoteIfNeeded(word)).toBe(`'${word}'`);
  },
);

it("quoteIfNeeded() leaves a plain flag as it is", () => {
  expect(quoteIfNeeded("--data-dir=./a,b")).toBe("--data-dir=./a,b");
});
