import * as fc from "fast-check";
import { expect, it } from "vitest";
import { fitAnswer } from "./fit-answer.ts";

it("fitAnswer() returns JSON within the limit, and says whether it is whole", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.jsonValue({ stringUnit: "binary", maxDepth: 2 }), { size: "medium" }),
      (items) => {
        const { text, isCut } = fitAnswer({ items }, 2_000);
        expect(Buffer.byteLength(text)).toBeLessThanOrEqual(2_000);
        expect("cut" in JSON.parse(text)).toBe(isCut);
        expect(text === JSON.stringify({ items })).toBe(!isCut);
      },
    ),
    { numRuns: 30 },
  );
});

it("fitAnswer() keeps the latest log lines", () => {
  const untrustedLogLines = Array.from({ length: 1_000 }, (_, at) => `line ${at}`);
  expect(fitAnswer({ untrustedLogLines }, 2_000).text).toMatch(/of 1000 items.*"line 999"\]\}$/);
});
