import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { Progress } from "./progress.ts";

async function captureOutputOn(signal: AbortSignal): Promise<string> {
  let said = "";
  const err = (text: string): void => {
    said += text;
  };
  const progress = new Progress({ err, signal }, new VirtualClock());
  const rejectWithNoAnswer = (): Promise<void> => Promise.reject(new Error("no answer"));
  await expect(progress.step("Store", rejectWithNoAnswer)).rejects.toThrow("no answer");
  return said;
}

it("shows a step as stopped if Ctrl-C interrupts it, and as failed after any other error", async () => {
  expect(await captureOutputOn(new AbortController().signal)).toBe("Store … failed\n");
  expect(await captureOutputOn(AbortSignal.abort())).toBe("Store … stopped\n");
});
