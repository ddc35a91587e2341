import { expect, it } from "vitest";
import type { ContainerState } from "../runtime/model/container-state.ts";
import { cadvisorMetrics } from "./cadvisor-metrics.ts";

const usage = { startedAtMs: 1_000, atMs: 61_000, cores: 0.5, cpuSeconds: 30, memoryBytes: 5_000 };
const counters = { rxBytes: 10, rxPackets: 2, rxErrors: 0, rxDropped: 1 };
const eth0 = { name: "eth0", ...counters, txBytes: 20, txPackets: 3, txErrors: 0, txDropped: 0 };
const container = { id: "c1", sandboxId: "s1", name: "main", image: "nginx:1" };

function metricsOf(used: object): readonly string[] {
  const text = cadvisorMetrics({
    nodeName: "node-1",
    usage: new Map([["c1", { ...usage, ...used }]]),
    machine: { ...usage, cpuSeconds: 900 },
    pods: [{ metadata: { namespace: "shop", name: "web", uid: "u1" } }],
    containers: [container as unknown as ContainerState], // Only the fields that are read.
    podUids: new Map([["s1", "u1"]]),
    disks: new Map(),
    signals: { "nodefs.available": { available: 30, capacity: 100 } },
    interfaces: [{ ...eth0, rxBytes: 7_000 }],
    capacity: { cores: 2, memoryBytes: 8_000 },
  });
  return text.split("\n").filter((line) => !line.startsWith("#"));
}

/** Formats a line of a metric, with the labels sorted by name. */
function line(name: string, labels: Readonly<Record<string, string>>, value: number): string {
  const all = { container: "", image: "", name: "", namespace: "", pod: "", ...labels };
  const pairs = Object.entries(all).toSorted(([one], [other]) => (one < other ? -1 : 1));
  return `container_${name}{${pairs.map(([key, text]) => `${key}="${text}"`).join(",")}} ${value}`;
}

it("cadvisorMetrics() has the labels that dashboards use", () => {
  const lines = metricsOf({
    residentBytes: 4_000,
    throttling: { periods: 9, throttledPeriods: 3, throttledSeconds: 0.5 },
    interfaces: [eth0],
  });
  const web = { namespace: "shop", pod: "web" };
  const main = { ...web, container: "main", id: "/podu1/c1", image: "nginx:1", name: "c1" };
  const machine = { id: "/", interface: "eth0" };
  const pod = { ...web, id: "/podu1", interface: "eth0" };
  const expected = [
    "machine_cpu_cores 2",
    "machine_memory_bytes 8000",
    line("cpu_usage_seconds_total", { ...main, cpu: "total" }, 30),
    line("cpu_usage_seconds_total", { id: "/", cpu: "total" }, 900),
    line("memory_working_set_bytes", main, 5_000),
    line("memory_rss", main, 4_000),
    line("cpu_cfs_throttled_periods_total", main, 3),
    line("start_time_seconds", main, 1),
    line("network_receive_bytes_total", pod, 10),
    line("network_receive_packets_dropped_total", pod, 1),
    line("network_receive_bytes_total", machine, 7_000),
    line("fs_usage_bytes", { id: "/" }, 70),
    line("fs_limit_bytes", { id: "/" }, 100),
  ];
  expect(expected.filter((one) => !lines.includes(one))).toEqual([]);
});

it("cadvisorMetrics() omits values that are not measured", () => {
  const text = metricsOf({}).join("\n");
  expect(text).not.toMatch(/memory_rss|memory_cache|cfs|fs_usage.*main/);
  expect(text).not.toMatch(/container_network.*pod="web"/);
});
