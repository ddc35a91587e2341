import { expect, it } from "vitest";
import { KeyMutex } from "./key-mutex.ts";

it("KeyMutex runs tasks with the same key in order, even after a failure", async () => {
  const mutex = new KeyMutex();
  const order: string[] = [];
  let end = (): void => {};
  const first = mutex.run(
    "a",
    () => new Promise<void>((_, reject) => (end = () => reject(new Error("x")))),
  );
  const second = mutex.run("a", async () => void order.push("a"));
  await mutex.run("b", async () => void order.push("b"));
  end();
  await expect(first).rejects.toThrow("x");
  await second;
  expect(order).toEqual(["b", "a"]);
});
