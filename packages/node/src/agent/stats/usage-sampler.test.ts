import { silentLogger, VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { UsageSampler } from "./usage-sampler.ts";

it("UsageSampler.read() reports recent CPU usage, and measures a new container since it started", async () => {
  const clock = new VirtualClock();
  const began = clock.wallMs();
  const used = new Map([["a", 0]]);
  const read = async () =>
    [...used].map(([id, cpuSeconds]) => ({ id, cpuSeconds, startedAtMs: began, memoryBytes: 1 }));
  const sampler = new UsageSampler({ clock, logger: silentLogger, read });
  const cores = async (id: string) => (await sampler.read()).get(id)?.cores;
  sampler.start();
  used.set("a", 60);
  await advanceClock(clock, 60_000);
  expect(await cores("a")).toBe(0); // All of the usage was before the measured period.
  used.set("a", 70);
  await advanceClock(clock, 10_000);
  expect(await cores("a")).toBe(1);
  used.set("b", 35);
  expect(await cores("b")).toBe(0.5);
  sampler.stop();
});
