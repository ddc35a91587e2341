import { getEventListeners } from "node:events";
import { expect, it, vi } from "vitest";
import { untilAborted } from "./until-aborted.ts";

it("untilAborted() settles like the work, and then leaves the signal", async () => {
  const { signal } = new AbortController();
  expect(await untilAborted(Promise.resolve(1), signal)).toBe(1);
  await expect(untilAborted(Promise.reject(new Error("failed")), signal)).rejects.toThrow("failed");
  await vi.waitFor(() => expect(getEventListeners(signal, "abort")).toEqual([]));
});

it("untilAborted() rejects when the signal is aborted during or before the wait", async () => {
  const stop = new AbortController();
  const waiting = untilAborted(new Promise(() => {}), stop.signal);
  stop.abort(new Error("closed"));
  await expect(waiting).rejects.toThrow("closed");
  await expect(untilAborted(Promise.resolve(1), stop.signal)).rejects.toThrow("closed");
});
