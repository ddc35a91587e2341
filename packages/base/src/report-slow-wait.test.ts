import { expect, it } from "vitest";
import { delay, VirtualClock } from "./clock.ts";
import { reportSlowWait } from "./report-slow-wait.ts";

it("reportSlowWait() reports every five seconds until the work ends", async () => {
  const clock = new VirtualClock();
  const reports: number[] = [];
  const done = reportSlowWait(delay(clock, 12_000), clock, (ms) => reports.push(ms));
  clock.advance(12_000);
  await done;
  clock.advance(60_000);
  expect(reports).toEqual([5_000, 10_000]);
});
