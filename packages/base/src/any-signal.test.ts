import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

/** Runs in a process of its own, because collecting a test worker's large heap takes seconds. */
function outputOf(code: string): string {
  const program = `import { setImmediate } from "node:timers/promises";
    import { anySignal } from "${new URL("../dist/any-signal.js", import.meta.url).href}";
    async function combineOften(signal) {
      for (let round = 0; round < 10; round++) {
        for (let n = 0; n < 300; n++) anySignal([signal, new AbortController().signal]);
        await setImmediate();
        gc();
      }
    }
    ${code}`;
  const args = ["--expose-gc", "--input-type=module", "--eval", program];
  return execFileSync(process.execPath, args, { encoding: "utf8" });
}

test("a long-lived signal forgets the combined signals that are gone", () => {
  const size = outputOf(`const { signal } = new AbortController();
    await combineOften(anySignal([signal]));
    // Node 24 has no such set while nobody listens.
    const key = Object.getOwnPropertySymbols(signal).find(
      ({ description }) => description === "kDependantSignals",
    );
    console.log(String(key ? signal[key].size : 0));`);
  expect(Number.parseInt(size)).toBeLessThan(1_000);
});

test("a listener of an older combined signal still gets the reason", () => {
  const reason = outputOf(`const source = new AbortController();
    anySignal([source.signal]).addEventListener("abort", ({ target }) => console.log(target.reason));
    await combineOften(source.signal);
    source.abort("stopped");`);
  expect(reason).toBe("stopped\n");
});
