import { expect, it } from "vitest";
import { StateFixture } from "../testing/state-fixture.ts";
import { scanKeys } from "./scan-keys.ts";
import { STORE_LIMITS } from "./store-limits.ts";

const SLOW_DISK = {
  ...STORE_LIMITS,
  indexCacheBytes: 16 * 1024 * 1024,
  blockedMsMax: 0,
  slowFetches: Infinity,
  recentChangesMax: 2_000,
};

it.each([
  { keys: 4_000, keyBytes: 40 },
  { keys: 400, keyBytes: 8_000 },
])("scanKeys() fetches several leaves per wait for $keyBytes-byte keys", async (size) => {
  const written = new StateFixture(undefined, SLOW_DISK);
  for (let i = 0; i < size.keys; i++) written.put(`${i}`.padEnd(size.keyBytes, "."), "");
  const { store } = written.reopen();
  let visited = 0;
  let waits = 0;
  const range = { start: "", end: undefined, revision: store.revision };
  for (const step of scanKeys(store, range, () => void visited++)) {
    if (typeof step === "number") continue;
    waits++;
    await step;
  }
  expect(visited).toBe(size.keys);
  expect(waits).toBeGreaterThan(0);
  expect(waits).toBeLessThan(store.reads.counts.ahead / 3);
});
