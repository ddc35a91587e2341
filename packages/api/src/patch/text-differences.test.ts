import { expect, it } from "vitest";
import { textDifferences } from "./text-differences.ts";

/**
 * Marks each difference in the text as `[old|new]`. The differences must turn the old text into the
 * new text.
 */
function markDifferences(before: string, after: string): string {
  let text = "";
  let [atBefore, atAfter] = [0, 0];
  for (const difference of textDifferences(before, after)) {
    const same = before.slice(atBefore, difference.before.start);
    expect(after.slice(atAfter, difference.after.start)).toBe(same);
    const old = before.slice(difference.before.start, difference.before.end);
    text += `${same}[${old}|${after.slice(difference.after.start, difference.after.end)}]`;
    [atBefore, atAfter] = [difference.before.end, difference.after.end];
  }
  expect(after.slice(atAfter)).toBe(before.slice(atBefore));
  return text + before.slice(atBefore);
}

it.each([
  ["same", "same", "same"],
  ["", "new", "[|new]"],
  ["image: web:1", "image: web:2", "image: web:[1|2]"],
  ["a b c d e", "a x c e", "a [b|x] c[ d|] e"],
  ["one two", "one and two", "one [|and ]two"],
  ["listen(80, host) // old", "listen(81, host)", "listen(8[0|1], host)[ // old|]"],
])("textDifferences() finds every difference between %j and %j", (before, after, text) => {
  expect(markDifferences(before, after)).toBe(text);
});

it("textDifferences() reports the remainder of very different texts as one difference", () => {
  const words = (prefix: string): string =>
    Array.from({ length: 5_000 }, (_, index) => `${prefix}${index}`).join(" ");
  const differences = textDifferences(`${words("a")}.`, `${words("b")}.`);
  expect(markDifferences(`${words("a")}.`, `${words("b")}.`)).toMatch(
    /^\[a0\|b0\] \[a1\|b1\] .+ b4998 b\]4999\.$/,
  );
  expect(differences.length).toBeLessThan(500);
});
