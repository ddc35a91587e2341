import { expect, it } from "vitest";
import { repeatQuestion } from "./ask-again.js";

it("repeatQuestion() coalesces changes, and asks once more at the end", async () => {
  const answers: (() => void)[] = [];
  const question = repeatQuestion(() => new Promise((resolve) => answers.push(resolve)));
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
