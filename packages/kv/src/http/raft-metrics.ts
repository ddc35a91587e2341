/** Metrics of late heartbeats and of snapshots between members, with etcd's names and labels. */
import { type Clock, exponentialBuckets, type Labels, type MetricsRegistry } from "@sagong/base";
import type { RaftObserver } from "@sagong/raft";
import { idText } from "../cluster/identity.ts";

type Direction = Parameters<RaftObserver["snapshotBegan"]>[0];

const SNAPSHOT_BUCKETS = exponentialBuckets(0.1, 2, 10);

export function createRaftMetrics(
  registry: MetricsRegistry,
  clock: Pick<Clock, "monotonicMs">,
): RaftObserver {
  const late = registry.counter({
    name: "etcd_server_heartbeat_send_failures_total",
    help: "Heartbeats that this leader has sent more than two intervals after the previous ones.",
  });
  const saves = registry.histogram({
    name: "etcd_snap_db_save_total_duration_seconds",
    help: "Time to receive and install a snapshot from another member.",
    buckets: SNAPSHOT_BUCKETS,
  });
  const running = new Map<string, number>();
  const countRunning = (direction: Direction, labels: Labels, by: number): void => {
    const key = JSON.stringify(labels);
    const count = (running.get(key) ?? 0) + by;
    running.set(key, count);
    registry.gauge(optionsOf(direction, "inflights_total", "in progress"), labels).set(count);
  };
  return {
    heartbeatsLate: (count) => late.increment(count),
    snapshotBegan: (direction, peer) => {
      const labels = { [direction === "send" ? "To" : "From"]: idText(peer) };
      const startedMs = clock.monotonicMs();
      countRunning(direction, labels, 1);
      return (isSuccess) => {
        countRunning(direction, labels, -1);
        if (!isSuccess)
          return registry.counter(optionsOf(direction, "failures", "failures"), labels).increment();
        registry.counter(optionsOf(direction, "success", "successes"), labels).increment();
        const seconds = (clock.monotonicMs() - startedMs) / 1_000;
        const durations = optionsOf(direction, "total_duration_seconds", "durations");
        registry.histogram({ ...durations, buckets: SNAPSHOT_BUCKETS }, labels).observe(seconds);
        if (direction === "receive") saves.observe(seconds);
      };
    },
  };
}

function optionsOf(
  direction: Direction,
  name: string,
  what: string,
): { name: string; help: string } {
  const way = direction === "send" ? "to" : "from";
  return {
    name: `etcd_network_snapshot_${direction}_${name}`,
    help: `Snapshots ${way} other members: ${what}.`,
  };
}
