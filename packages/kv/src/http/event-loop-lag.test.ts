import { describe, expect, it } from "vitest";
import { registerEventLoopLag } from "./event-loop-lag.ts";
import { MetricsRegistry } from "@sagong/base";

const STALL_MS = 250;

function gauges(registry: MetricsRegistry): Record<string, number> {
  const samples = registry.render().matchAll(/^nodejs_eventloop_lag_(\w+)_seconds (\S+)$/gm);
  return Object.fromEntries([...samples].map(([, which, value]) => [which, Number(value)]));
}

async function waitTurns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setTimeout(resolve, 101));
}

describe("registerEventLoopLag()", () => {
  it("gauges report a stall since the last scrape, and reset at the next scrape", async () => {
    const registry = new MetricsRegistry();
    const stop = registerEventLoopLag(registry);
    await waitTurns(3);
    const began = performance.now();
    while (performance.now() - began < STALL_MS);
    await waitTurns(3);
    const stalled = gauges(registry);
    expect(Object.keys(stalled)).toEqual(["max", "p50", "p99"]);
    expect(stalled["max"]).toBeGreaterThan((STALL_MS - 101) / 1_000);
    expect(stalled["p99"]).toBeLessThanOrEqual(stalled["max"] ?? 0);
    // No lag was recorded since the last reading, so a busy machine cannot affect this check.
    expect(gauges(registry)["max"]).toBeLessThan(stalled["max"] ?? 0);
    stop();
  });
});
