import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { Progress } from "./progress.js";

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

it("a step that Ctrl-C interrupts is shown as stopped, any other as failed", async () => {
  expect(await captureOutputOn(new AbortController().signal)).toBe("Store … failed\n");
  expect(await captureOutputOn(AbortSignal.abort())).toBe("Store … stopped\n");
});
