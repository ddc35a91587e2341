import { describe, expect, it } from "vitest";
import { type Runnable, runTogether } from "./run-together.ts";

describe("runTogether()", () => {
  /** A component that logs when it ends. It ends a few turns after it is told to stop. */
  function component(name: string, { code, log }: { code: number; log: string[] }): Runnable {
    return (signal) =>
      new Promise((resolve) => {
        signal.addEventListener("abort", () => {
          log.push(`${name} stops`);
          setImmediate(() => {
            log.push(`${name} stopped`);
            resolve(code);
          });
        });
      });
  }

  it("stops components in order, and reports the first failure", async () => {
    const log: string[] = [];
    const stop = new AbortController();
    const components = [0, 3, 1].map((code) => component(`${code}`, { code, log }));
    const exit = runTogether(components, stop.signal);
    stop.abort();
    expect(await exit).toBe(3);
    expect(log).toEqual(["0", "3", "1"].flatMap((name) => [`${name} stops`, `${name} stopped`]));
  });

  it("returns when one component exits by itself, and leaves the other components running", async () => {
    const log: string[] = [];
    const other = component("other", { code: 0, log });
    const exit = runTogether([other, () => Promise.resolve(1)], new AbortController().signal);
    expect(await exit).toBe(1);
    expect(log).toEqual([]);
  });
});
