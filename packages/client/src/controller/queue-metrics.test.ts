import { MetricsRegistry, silentLogger, VirtualClock } from "@sagong/base";
import { advanceClock } from "@sagong/insight/fork";
import { expect, it } from "vitest";
import { WorkQueue } from "./work-queue.ts";

it("a work queue reports its depth, wait times and retries", async () => {
  const clock = new VirtualClock();
  const registry = new MetricsRegistry();
  let end = (): void => {};
  const work = async (key: string): Promise<void> => {
    if (key === "slow") await new Promise<void>((resolve) => (end = resolve));
    else throw new Error("no");
  };
  const dependencies = { clock, logger: silentLogger, queueMetrics: { registry, name: "q" } };
  const queue = new WorkQueue(work, dependencies, 1);
  const readMetric = (name: string): string | undefined =>
    new RegExp(`^workqueue_${name}\\{name="q"\\} (.*)$`, "m").exec(registry.render())?.[1];
  queue.add("slow");
  await advanceClock(clock, 1);
  queue.add("fails");
  await advanceClock(clock, 2_000);
  expect([readMetric("depth"), readMetric("adds_total")]).toEqual(["1", "2"]);
  expect(Number(readMetric("longest_running_processor_seconds"))).toBeGreaterThanOrEqual(2);
  end();
  await advanceClock(clock, 1);
  expect([readMetric("depth"), readMetric("retries_total")]).toEqual(["0", "1"]);
  expect(Number(readMetric("queue_duration_seconds_sum"))).toBeGreaterThanOrEqual(2);
  expect(readMetric("work_duration_seconds_count")).toBe("2");
  await queue.close();
});
