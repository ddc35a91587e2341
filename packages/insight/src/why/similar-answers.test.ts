import { expect, it } from "vitest";
import { problemAnswer } from "./answer.ts";
import { mergeSimilarAnswers } from "./similar-answers.ts";

it("counts an object once, although several pods have an answer about it", () => {
  const [one, other] = [
    problemAnswer("secret/one", "is old"),
    problemAnswer("secret/two", "is old"),
  ];
  expect(mergeSimilarAnswers([one, one, one])).toEqual([one]);
  expect(mergeSimilarAnswers([one, other, one, other])).toEqual([
    { ...one, alike: ["secret/two"] },
  ]);
});
