import { describe, expect, it } from "vitest";
import { SingleFlight } from "./single-flight.ts";

describe("SingleFlight", () => {
  it("gives each caller a result from a call that started after its request", async () => {
    let put = 0;
    const answers: (() => void)[] = [];
    const flight = new SingleFlight(() => {
      const number = ++put;
      return new Promise<number>((resolve) => answers.push(() => resolve(number)));
    });
    const first = flight.run();
    const late = [flight.run(), flight.run()];
    expect(put).toBe(1);
    answers[0]?.();
    expect(await first).toBe(1);
    await new Promise((resolve) => setImmediate(resolve));
    answers[1]?.();
    expect(await Promise.all(late)).toEqual([2, 2]);
    expect(put).toBe(2);
  });

  it("calls again after a failure", async () => {
    let put = 0;
    const flight = new SingleFlight(async () => {
      if (++put === 1) throw new Error("no answer");
      return put;
    });
    const [first, second] = [flight.run(), flight.run()];
    await expect(first).rejects.toThrow("no answer");
    expect(await second).toBe(2);
  });
});
