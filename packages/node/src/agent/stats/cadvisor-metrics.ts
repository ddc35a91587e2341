/**
 * Builds the text of `/metrics/cadvisor`: the resource usage of containers, pods and the machine.
 * Uses cAdvisor's metric names, which kube-prometheus dashboards and alerts rely on. Omits values
 * that the runtime does not measure. Pure.
 */
import { type Labels, MetricsRegistry } from "@sagong/base";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { InterfaceCounters } from "../runtime/network-stats.ts";
import { interfacesOf, type StatsInput } from "./stats-summary.ts";
import type { Usage } from "./usage-sampler.ts";

export interface CadvisorInput extends Omit<StatsInput, "interfaces"> {
  readonly interfaces: readonly InterfaceCounters[];
  readonly capacity: { readonly cores: number; readonly memoryBytes: number };
}

type Metric<T> = readonly [
  name: string,
  kind: "counter" | "gauge",
  help: string,
  read: (from: T) => number | undefined,
];

const USAGE: readonly Metric<Usage>[] = [
  ["cpu_usage_seconds_total", "counter", "Cumulative cpu time consumed in seconds.", cpuSeconds],
  [
    "cpu_cfs_periods_total",
    "counter",
    "Number of elapsed enforcement period intervals.",
    ({ throttling }) => throttling?.periods,
  ],
  [
    "cpu_cfs_throttled_periods_total",
    "counter",
    "Number of throttled period intervals.",
    ({ throttling }) => throttling?.throttledPeriods,
  ],
  [
    "cpu_cfs_throttled_seconds_total",
    "counter",
    "Total time duration the container has been throttled.",
    ({ throttling }) => throttling?.throttledSeconds,
  ],
  [
    "memory_working_set_bytes",
    "gauge",
    "Current working set in bytes.",
    ({ memoryBytes }) => memoryBytes,
  ],
  ["memory_rss", "gauge", "Size of RSS in bytes.", ({ residentBytes }) => residentBytes],
  [
    "memory_cache",
    "gauge",
    "Number of bytes of page cache memory.",
    ({ cacheBytes }) => cacheBytes,
  ],
  [
    "start_time_seconds",
    "gauge",
    "Start time of the container since unix epoch in seconds.",
    ({ startedAtMs }) => startedAtMs / 1_000,
  ],
  [
    "last_seen",
    "gauge",
    "Last time a container was seen by the exporter",
    ({ atMs }) => Math.round(atMs / 1_000),
  ],
];

const NETWORK: readonly Metric<InterfaceCounters>[] = [
  networkCounter("receive_bytes", "bytes received", "rxBytes"),
  networkCounter("receive_errors", "errors encountered while receiving", "rxErrors"),
  networkCounter("receive_packets", "packets received", "rxPackets"),
  networkCounter("receive_packets_dropped", "packets dropped while receiving", "rxDropped"),
  networkCounter("transmit_bytes", "bytes transmitted", "txBytes"),
  networkCounter("transmit_errors", "errors encountered while transmitting", "txErrors"),
  networkCounter("transmit_packets", "packets transmitted", "txPackets"),
  networkCounter("transmit_packets_dropped", "packets dropped while transmitting", "txDropped"),
];

function networkCounter(
  name: string,
  what: string,
  key: Exclude<keyof InterfaceCounters, "name">,
): Metric<InterfaceCounters> {
  return [`network_${name}_total`, "counter", `Cumulative count of ${what}`, (one) => one[key]];
}

const FS_USAGE = {
  name: "container_fs_usage_bytes",
  help: "Number of bytes that are consumed by the container on this filesystem.",
};
const FS_LIMIT = {
  name: "container_fs_limit_bytes",
  help: "Number of bytes that can be consumed by the container on this filesystem.",
};

export function cadvisorMetrics(input: CadvisorInput): string {
  const registry = new MetricsRegistry();
  const { capacity, machine, signals, interfaces, pods, containers, podUids, usage, disks } = input;
  const report = <T>(metrics: readonly Metric<T>[], from: T, labels: Labels): void => {
    for (const [name, kind, help, read] of metrics) {
      const value = read(from);
      if (value === undefined) continue;
      const options = { name: `container_${name}`, help };
      const own = name === "cpu_usage_seconds_total" ? { ...labels, cpu: "total" } : labels;
      if (kind === "counter") registry.counter(options, own).increment(value);
      else registry.gauge(options, own).set(value);
    }
  };
  const machineGauge = (name: string, help: string, value: number): void =>
    registry.gauge({ name: `machine_${name}`, help }).set(value);
  machineGauge("cpu_cores", "Number of logical CPU cores.", capacity.cores);
  machineGauge("memory_bytes", "Amount of memory installed on the machine.", capacity.memoryBytes);
  const root = { container: "", id: "/", image: "", name: "", namespace: "", pod: "" };
  if (machine) report(USAGE, machine, root);
  for (const one of interfaces) report(NETWORK, one, { ...root, interface: one.name });
  const disk = signals["nodefs.available"];
  if (disk) {
    registry.gauge(FS_LIMIT, root).set(disk.capacity);
    registry.gauge(FS_USAGE, root).set(disk.capacity - disk.available);
  }
  const uidOf = ({ sandboxId }: ContainerState): string | undefined => podUids.get(sandboxId);
  for (const { metadata } of pods) {
    const { name: pod = "", namespace = "", uid = "" } = metadata;
    const id = `/pod${uid}`;
    const running = containers.filter((one) => uidOf(one) === uid && usage.has(one.id));
    for (const container of running) {
      const { id: name, image } = container;
      const used = usage.get(name);
      const labels = {
        container: container.name,
        id: `${id}/${name}`,
        image,
        name,
        namespace,
        pod,
      };
      if (used) report(USAGE, used, labels);
      const files = disks.get(uid)?.roots.get(container.name);
      if (files) registry.gauge(FS_USAGE, labels).set(files.bytes);
    }
    for (const one of interfacesOf(uid, input) ?? [])
      report(NETWORK, one, { ...root, id, namespace, pod, interface: one.name });
  }
  return registry.render();
}

function cpuSeconds(used: Usage): number {
  return used.cpuSeconds;
}
