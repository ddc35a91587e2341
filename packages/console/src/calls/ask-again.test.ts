import { expect, it } from "vitest";
import { createRepeatedCall } from "./ask-again.ts";

it("createRepeatedCall() coalesces calls during a running request into one follow-up request", async () => {
  const answers: (() => void)[] = [];
  const question = createRepeatedCall(() => new Promise((resolve) => answers.push(resolve)));
  question.askAgain();
  question.askAgain();
  question.askAgain();
  expect(answers).toHaveLength(1);
  answers[0]?.();
  await expect.poll(() => answers.length).toBe(2);
  question.askAgain();
  question.stop();
  answers[1]?.();
  await Promise.resolve();
  question.askAgain();
  await expect.poll(() => answers.length).toBe(3);
});
