import { expect, it } from "vitest";
import { ReplacementDelay } from "./successor-delay.ts";

it("ReplacementDelay waits half a second before it recreates a pod with the same name", () => {
  const delay = new ReplacementDelay();
  const waitMs = (nowMs: number, present: readonly number[], wanted: readonly number[]) =>
    delay.waitMs("default/db", { present, wanted, nowMs });
  expect(waitMs(0, [], [0, 1])).toBe(0);
  expect(waitMs(100, [0, 1], [])).toBe(0);
  expect(waitMs(200, [1], [0])).toBe(500);
  expect(waitMs(600, [1], [0])).toBe(100);
  expect(waitMs(700, [1], [0])).toBe(0);
  expect(waitMs(800, [0, 1], [2])).toBe(0);
  expect(waitMs(900, [], [0])).toBe(500);
  delay.forget("default/db");
  expect(waitMs(900, [], [0])).toBe(0);
});
