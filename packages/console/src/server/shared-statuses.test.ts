import type { Clock } from "@sagong/base";
import type { StatusReading } from "@sagong/insight/status";
import { expect, it, vi } from "vitest";
import { SharedStatuses } from "./shared-statuses.ts";

const READING = { verdicts: undefined } as StatusReading; // Only its identity matters.

function createStatuses() {
  const read = vi.fn<(namespace: unknown, checkWanted: () => void) => Promise<StatusReading>>(
    async (_namespace, checkWanted) => {
      await Promise.resolve();
      checkWanted();
      return READING;
    },
  );
  return { read, statuses: new SharedStatuses(read, { monotonicMs: () => 0 } as Clock) };
}

it("ends a reading when its only page has left, and reads again for the next page", async () => {
  const { read, statuses } = createStatuses();
  const page = new AbortController();
  const reading = statuses.read(undefined, page.signal);
  page.abort(new Error("left"));
  await expect(reading).rejects.toThrow("left");
  expect(await statuses.read(undefined, new AbortController().signal)).toBe(READING);
  expect(read).toHaveBeenCalledTimes(2);
});

it("continues a reading for a page that came after the first one left", async () => {
  const { read, statuses } = createStatuses();
  const page = new AbortController();
  void statuses.read(undefined, page.signal);
  page.abort(new Error("left"));
  expect(await statuses.read(undefined, new AbortController().signal)).toBe(READING);
  expect(read).toHaveBeenCalledTimes(1);
});
