/**
 * Metrics of the event loop's delay, with the names that dashboards for Node use. While the loop is
 * blocked, the member answers nobody. So this is the first metric to check.
 *
 * Invariant: the three gauges of one scrape cover the same period, which is the time since the
 * previous scrape. The registry renders metrics by name, and the first gauge takes the measurement
 * for all three.
 */
import { monitorEventLoopDelay } from "node:perf_hooks";
import type { MetricsRegistry } from "@sagong/base";

/** Node 26.10 measures each turn of the loop. Older versions need a timer, which wakes up an idle member. */
const [MAJOR = 0, MINOR = 0] = process.versions.node.split(".").map(Number);
const MEASURES_TURNS = MAJOR > 26 || (MAJOR === 26 && MINOR >= 10);
const TIMER_MS = 100;
const NANOS_PER_MS = 1e6;

/** Measures the event loop until the returned function is called. */
export function registerEventLoopLag(registry: MetricsRegistry): () => void {
  const options = { resolution: TIMER_MS, samplePerIteration: MEASURES_TURNS };
  const histogram = monitorEventLoopDelay(options);
  histogram.enable();
  let last = { max: 0, p50: 0, p99: 0 };
  const gauge = (which: string, help: string, value: () => number): void =>
    registry.read({ name: `nodejs_eventloop_lag_${which}_seconds`, help, kind: "gauge" }, value);
  gauge("max", "The largest event loop delay since the last scrape.", () => {
    last = {
      max: lagSeconds(histogram.max),
      p50: lagSeconds(histogram.percentile(50)),
      p99: lagSeconds(histogram.percentile(99)),
    };
    histogram.reset();
    return last.max;
  });
  gauge("p50", "The 50th percentile of event loop delays since the last scrape.", () => last.p50);
  gauge("p99", "The 99th percentile of event loop delays since the last scrape.", () => last.p99);
  return () => void histogram.disable();
}

/** With a timer, Node records the whole time between two measurements, including the interval. */
function lagSeconds(nanos: number): number {
  return Math.max(0, nanos / NANOS_PER_MS - (MEASURES_TURNS ? 0 : TIMER_MS)) / 1_000;
}
