/**
 * The kubelet's Prometheus metrics: about itself (/metrics, pkg/kubelet/metrics) and about
 * containers' resource usage (/metrics/resource, KEP-1916).
 */
import { X509Certificate } from "node:crypto";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { type Clock, MetricsRegistry } from "@sagong/base";
import { registerBuildInfo, registerProcessMetrics } from "@sagong/base/real";
import type { PodStats, StatsSummary } from "@sagong/client/agent";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { PodSandbox } from "../runtime/model/pod-sandbox.ts";
import type { ClaimUsage } from "./claim-usage.ts";
import { findNewTerminations } from "./new-terminations.ts";
import type { LocalLimit } from "./pod-disks.ts";
import type { Signal } from "./signals.ts";

const POD_START = {
  name: "kubelet_pod_start_duration_seconds",
  help: "Duration in seconds from kubelet seeing a pod for the first time to the pod starting to run",
  /** The kubelet uses the same buckets. */
  buckets: [
    0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200,
    1800, 2700, 3600,
  ],
};

const TERMINATIONS = {
  name: "kubelet_terminated_containers_total",
  help: "Number of containers that have ended, by type, exit code and reason",
};

export interface ObservedPods extends Pick<StatsSummary, "pods"> {
  readonly containers: readonly Pick<ContainerState, "attempt" | "name" | "phase" | "sandboxId">[];
  readonly sandboxes: readonly Pick<PodSandbox, "config" | "id">[];
}

export class AgentMetrics {
  readonly #registry: MetricsRegistry;
  readonly #clock: Clock;
  /** Times at which pods were first reported as pending, by uid. */
  readonly #pendingMs = new Map<string, number>();
  /** The last reported statuses, by uid. */
  readonly #statuses = new Map<string, PodStatus>();

  constructor(
    nodeName: string,
    { clock, metrics }: { readonly clock: Clock; readonly metrics: MetricsRegistry },
  ) {
    this.#clock = clock;
    this.#registry = metrics;
    registerProcessMetrics(this.#registry, clock);
    registerBuildInfo(this.#registry);
    const help = "The node's name. The count is always 1.";
    this.#registry.gauge({ name: "kubelet_node_name", help }, { node: nodeName }).set(1);
  }

  /** Called with each status that the agent reports. */
  followPod({ metadata: { uid = "" }, status: stored }: Pod, status: PodStatus): void {
    this.#measureStart(uid, status);
    const ended = findNewTerminations(this.#statuses.get(uid) ?? stored, status);
    this.#statuses.set(uid, status);
    for (const { containerType, exitCode, reason } of ended) {
      const labels = { container_type: containerType, exit_code: String(exitCode), reason };
      this.#registry.counter(TERMINATIONS, labels).increment();
    }
  }

  /** Records the time from the first report of a pod until it runs. */
  #measureStart(uid: string, { phase }: PodStatus): void {
    const nowMs = this.#clock.monotonicMs();
    const sinceMs = this.#pendingMs.get(uid);
    if (phase === "Pending") {
      this.#pendingMs.set(uid, sinceMs ?? nowMs);
      return;
    }
    this.#pendingMs.delete(uid);
    if (sinceMs === undefined || phase !== "Running") return;
    this.#registry.histogram(POD_START).observe((nowMs - sinceMs) / 1_000);
  }

  forgetPod(uid: string): void {
    this.#pendingMs.delete(uid);
    this.#statuses.delete(uid);
  }

  countEviction(signal: Signal | LocalLimit): void {
    const help = "Cumulative number of pod evictions by eviction signal";
    this.#registry
      .counter({ name: "kubelet_evictions", help }, { eviction_signal: signal })
      .increment();
  }

  /**
   * Reports the remaining lifetime of the agent's certificate. The agent uses the same certificate
   * for its server and for its requests to the API server.
   */
  trackCertificateExpiry(certificate: string): void {
    const endMs = Date.parse(new X509Certificate(certificate).validTo);
    for (const use of ["client", "server"]) {
      const options = {
        name: `kubelet_certificate_manager_${use}_ttl_seconds`,
        help: `Time in seconds until the kubelet's ${use} certificate expires. Negative if it has expired.`,
        kind: "gauge",
      } as const;
      this.#registry.read(options, () => Math.round((endMs - this.#clock.wallMs()) / 1_000));
    }
  }

  /** Returns the text of /metrics, including the containers and the usage of claims. */
  render({ containers, sandboxes, pods }: ObservedPods): string {
    const running = containers.filter(({ phase }) => phase === "running");
    const help = "Number of pods that have a running pod sandbox";
    this.#registry
      .gauge({ name: "kubelet_running_pods", help })
      .set(new Set(running.map(({ sandboxId }) => sandboxId)).size);
    const states = "Number of containers currently running";
    for (const state of ["created", "running", "exited"] as const) {
      this.#registry
        .gauge({ name: "kubelet_running_containers", help: states }, { container_state: state })
        .set(containers.filter(({ phase }) => phase === state).length);
    }
    return this.#registry.render() + restartMetrics({ containers, sandboxes }) + claimMetrics(pods);
  }
}

const RESTARTS = {
  name: "sagong_container_restarts_total",
  help: "Number of times that the container was restarted",
};

/**
 * Returns the number of restarts per container. The kubelet has no such metric; in Kubernetes it
 * comes from kube-state-metrics. The metric disappears with the pod.
 */
function restartMetrics({ containers, sandboxes }: Omit<ObservedPods, "pods">): string {
  const registry = new MetricsRegistry();
  const podOf = new Map(sandboxes.map(({ id, config }) => [id, config]));
  // The attempts of a container are numbered, and old ones remain for a while.
  for (const { name: container, sandboxId, attempt } of containers.toSorted(
    (one, other) => one.attempt - other.attempt,
  )) {
    const pod = podOf.get(sandboxId);
    if (!pod) continue;
    const labels = { namespace: pod.namespace, pod: pod.name, container };
    registry.read({ ...RESTARTS, kind: "counter" }, () => attempt, labels);
  }
  return registry.render();
}

const CLAIM_METRICS: readonly (readonly [name: string, help: string, key: keyof ClaimUsage])[] = [
  ["available_bytes", "Number of available bytes in the volume", "availableBytes"],
  ["capacity_bytes", "Capacity in bytes of the volume", "capacityBytes"],
  ["used_bytes", "Number of used bytes in the volume", "usedBytes"],
  ["inodes", "Maximum number of inodes in the volume", "inodes"],
  ["inodes_free", "Number of free inodes in the volume", "inodesFree"],
  ["inodes_used", "Number of used inodes in the volume", "inodesUsed"],
];

/** Returns the metrics for mounted claims. A claim's metrics disappear with its last pod. */
function claimMetrics(pods: StatsSummary["pods"]): string {
  const registry = new MetricsRegistry();
  for (const { pvcRef, ...used } of pods.flatMap(({ volume = [] }) => volume)) {
    if (!pvcRef) continue;
    const labels = { namespace: pvcRef.namespace, persistentvolumeclaim: pvcRef.name };
    for (const [name, help, key] of CLAIM_METRICS)
      registry.gauge({ name: `kubelet_volume_stats_${name}`, help }, labels).set(used[key] ?? 0);
  }
  return registry.render();
}

/** Returns the text of /metrics/resource. */
export function resourceMetrics({ node, pods }: StatsSummary): string {
  const registry = new MetricsRegistry();
  const report = (
    what: "node" | "pod" | "container",
    labels: Readonly<Record<string, string>>,
    { cpu, memory }: Pick<PodStats, "cpu" | "memory">,
  ): void => {
    const cpuName = `${what}_cpu_usage_seconds_total`;
    const cpuHelp = `Cumulative cpu time consumed by the ${what} in core-seconds`;
    if (cpu?.usageCoreNanoSeconds !== undefined) {
      registry
        .counter({ name: cpuName, help: cpuHelp }, labels)
        .increment(cpu.usageCoreNanoSeconds / 1e9);
    }
    const memoryName = `${what}_memory_working_set_bytes`;
    const memoryHelp = `Current working set of the ${what} in bytes`;
    if (memory?.workingSetBytes !== undefined) {
      registry.gauge({ name: memoryName, help: memoryHelp }, labels).set(memory.workingSetBytes);
    }
  };
  report("node", {}, node);
  for (const { podRef, containers, ...pod } of pods) {
    const { name, namespace } = podRef;
    report("pod", { namespace, pod: name }, pod);
    for (const { name: container, startTime, ...used } of containers) {
      const labels = { container, namespace, pod: name };
      report("container", labels, used);
      const help = "Start time of the container since unix epoch in seconds";
      registry
        .gauge({ name: "container_start_time_seconds", help }, labels)
        .set(Date.parse(startTime) / 1_000);
    }
  }
  registry
    .gauge({
      name: "resource_scrape_error",
      help: "1 if there was an error while getting container metrics, 0 otherwise",
    })
    .set(0);
  return registry.render();
}
