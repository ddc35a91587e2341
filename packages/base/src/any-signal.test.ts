import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { anySignal } from "./any-signal.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

async function combineOften(signal: AbortSignal) {
  for (let round = 0; round < 10; round++) {
    for (let n = 0; n < 300; n++) anySignal([signal, new AbortController().signal]);
    await setImmediate();
    collectGarbage();
  }
}

test("a long-lived signal forgets the combined signals that are gone", async () => {
  const { signal } = new AbortController();
  await combineOften(anySignal([signal]));
  // Node 24 has no such set while nobody listens.
  const key = Object.getOwnPropertySymbols(signal).find(
    ({ description }) => description === "kDependantSignals",
  );
  expect(key ? Reflect.get(signal, key).size : 0).toBeLessThan(1_000);
});

test("a listener of an older combined signal still gets the reason", async () => {
  const source = new AbortController();
  const reason = new Promise((resolve) => {
    anySignal([source.signal]).addEventListener("abort", ({ target }) =>
      resolve((target as AbortSignal).reason),
    );
  });
  await combineOften(source.signal);
  source.abort("stopped");
  expect(await reason).toBe("stopped");
});
