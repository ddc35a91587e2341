import { expect, it } from "vitest";
import { AnswerCache } from "./lasting-answers.ts";

it("get() shares one read between concurrent requests", async () => {
  const answers = new AnswerCache();
  let reads = 0;
  const read = async (): Promise<number> => ++reads;
  const both = await Promise.all([answers.get(["pods", 1], read), answers.get(["pods", 1], read)]);
  expect(both).toEqual([1, 1]);
  expect(await answers.get(["pods", 2], read)).toBe(2);
  expect(await answers.get(["pods", 1], read)).toBe(1);
});

it("get() caches neither errors nor answers that can change", async () => {
  const answers = new AnswerCache();
  const fail = (): Promise<number> => Promise.reject(new Error("no answer"));
  await expect(answers.get(["a"], fail)).rejects.toThrow("no answer");
  const isLasting = (answer: number): boolean => answer > 1;
  expect(await answers.get(["a"], async () => 1, isLasting)).toBe(1);
  expect(await answers.get(["a"], async () => 2, isLasting)).toBe(2);
  expect(await answers.get(["a"], async () => 3, isLasting)).toBe(2);
});

it("get() drops the least recently used answers", async () => {
  const answers = new AnswerCache();
  await answers.get([0], async () => "first");
  await answers.get([1], async () => "first");
  for (let i = 2; i <= 1_000; i++) {
    await answers.get([0], async () => "again");
    await answers.get([i], async () => "other");
  }
  expect(await answers.get([0], async () => "again")).toBe("first");
  expect(await answers.get([1], async () => "again")).toBe("again");
});
