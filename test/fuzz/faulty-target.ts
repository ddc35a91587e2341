/** A target with deliberate faults, for the test of the fuzzer itself. */
import type { Target } from "./target.ts";

let cases = 0;

export const target: Target = {
  makeCase: () => ({
    input: Buffer.from(["fine", "a long text with a ! in it", "loop"][cases++] ?? ""),
    check(input) {
      if (input.includes("!")) throw new TypeError("a mistake");
      while (input.includes("loop"));
      return true;
    },
  }),
};
