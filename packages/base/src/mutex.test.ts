import { expect, it } from "vitest";
import { Mutex } from "./mutex.ts";

it("Mutex runs tasks one at a time, even after a failure", async () => {
  const mutex = new Mutex();
  const seen: string[] = [];
  const failed = mutex.run(async () => {
    seen.push("first begins");
    await Promise.resolve();
    seen.push("first ends");
    throw new Error("no");
  });
  const second = mutex.run(async () => seen.push("second"));
  await expect(failed).rejects.toThrow("no");
  await second;
  expect(seen).toEqual(["first begins", "first ends", "second"]);
});
