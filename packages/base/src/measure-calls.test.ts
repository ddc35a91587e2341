import { expect, it } from "vitest";
import { VirtualClock } from "./clock.ts";
import { measureCalls } from "./measure-calls.ts";

class Counter {
  #count = 0;
  get count(): number {
    return this.#count;
  }
  add(by: number): Promise<number> {
    if (by < 0) return Promise.reject(new Error("negative"));
    return Promise.resolve((this.#count += by));
  }
  reset(): void {
    this.#count = 0;
  }
}

it("measureCalls() reports calls and changes no other behaviour", async () => {
  const calls: unknown[] = [];
  const clock = new VirtualClock();
  const counter = measureCalls(
    new Counter(),
    { add: "addition" },
    { clock, observerOf: (label) => (seconds, error) => calls.push([label, seconds, error]) },
  );
  expect(await counter.add(2)).toBe(2);
  await expect(counter.add(-1)).rejects.toThrow("negative");
  expect(counter.count).toBe(2);
  counter.reset();
  expect(counter.count).toBe(0);
  expect(calls).toEqual([
    ["addition", 0, undefined],
    ["addition", 0, new Error("negative")],
  ]);
});
