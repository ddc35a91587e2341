/** Resource usage of this node's pods, for clients of its agent. */
import { cpus, freemem, totalmem, uptime } from "node:os";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { StatsSummary, UsageReport } from "@sagong/client/agent";
import { ControlGroup } from "../runtime/cgroups/control-group.ts";
import { type MachineLimits, readMachineLimits } from "../runtime/cgroups/machine-limits.ts";
import type { ContainerUsage } from "../runtime/model/container-state.ts";
import { networkStats } from "../runtime/network-stats.ts";
import { readProcBytes } from "../runtime/proc-files.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { type CadvisorInput, cadvisorMetrics } from "./cadvisor-metrics.ts";
import type { DriverUsage } from "./claim-usage.ts";
import { type PodDisk, podDisks, type PodLocation } from "./pod-disks.ts";
import type { Signals } from "./signals.ts";
import { statsSummary } from "./stats-summary.ts";
import { type Measurement, UsageRecorder } from "./usage-recorder.ts";
import { type Usage, UsageSampler } from "./usage-sampler.ts";

export interface NodeStatsDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly pods: () => readonly Pod[];
  /** Returns the running pods. */
  readonly places: () => readonly PodLocation[];
  readonly readSignals: () => Signals;
  /** Returns the usage that a storage driver reports for its volume. */
  readonly driverUsage?: DriverUsage;
}

/** Placeholder container id for the machine's own usage. */
const MACHINE = "machine";

/** Minimum time between two measurements of disk usage: the kubelet's --volume-stats-agg-period. */
const DISK_PERIOD_MS = 60_000;

export class NodeStats {
  readonly #dependencies: NodeStatsDependencies;
  readonly #sampler: UsageSampler;
  readonly #limits = readMachineLimits();
  readonly #recorder = new UsageRecorder();
  #disks: ReadonlyMap<string, PodDisk> = new Map();
  #disksAtMs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: NodeStatsDependencies) {
    const { clock, runtime } = dependencies;
    this.#dependencies = dependencies;
    this.#sampler = new UsageSampler({
      ...dependencies,
      read: async () => [
        { ...machineUsage(clock.wallMs()), ...limitedUsage(this.#limits) },
        ...((await runtime.listContainerUsage?.()) ?? []),
      ],
      onSample: (usage, isFirst) => this.#recordUsage(usage, isFirst),
    });
  }

  start(): void {
    this.#sampler.start();
  }

  stop(): void {
    this.#sampler.stop();
  }

  async summary(): Promise<StatsSummary> {
    return statsSummary(await this.#read());
  }

  /** Returns the text of `/metrics/cadvisor`. */
  async renderCadvisorMetrics(): Promise<string> {
    const { cpus: cores, memoryBytes } = this.#limits;
    return cadvisorMetrics({ ...(await this.#read()), capacity: { cores, memoryBytes } });
  }

  /** Answers `/stats/usage`: the last hour of the machine or, with a namespace, of its pods. */
  pastUsage(query: URLSearchParams): Pick<UsageReport, "history"> {
    const endMs = Number(query.get("endMs")) || this.#dependencies.clock.wallMs();
    const namespace = query.get("namespace");
    if (namespace === null) return { history: this.#recorder.ofMachine(endMs) };
    const history = this.#recorder.ofPods(endMs, {
      namespace,
      uid: query.get("uid") ?? undefined,
      labelSelector: query.get("labelSelector") ?? undefined,
      createdSinceMs: Number(query.get("createdSinceMs")),
    });
    return { history };
  }

  async #recordUsage(usage: ReadonlyMap<string, Usage>, isFirst: boolean): Promise<void> {
    const { runtime, pods, readSignals } = this.#dependencies;
    const machine = usage.get(MACHINE);
    if (!machine) return;
    const sum = (all: readonly Usage[]): Measurement => ({
      cpu: isFirst ? undefined : all.reduce((total, { cores }) => total + cores * 1_000, 0),
      memory: all.reduce((total, { memoryBytes }) => total + memoryBytes, 0),
    });
    const uids = new Map((await runtime.listPodSandboxes()).map((one) => [one.id, one.config.uid]));
    const byPod = Map.groupBy(await runtime.listContainers(), ({ sandboxId }) =>
      uids.get(sandboxId),
    );
    const measured = pods().flatMap((pod) => {
      const own = byPod.get(pod.metadata.uid)?.flatMap(({ id }) => usage.get(id) ?? []) ?? [];
      return own.length === 0 ? [] : [[pod, sum(own)] as const];
    });
    const disk = readSignals()["nodefs.available"];
    const { cpus: cores, memoryBytes } = this.#limits;
    const capacity = { cpu: cores * 1_000, memory: memoryBytes, disk: disk?.capacity };
    const used = { ...sum([machine]), disk: disk && disk.capacity - disk.available };
    this.#recorder.record(machine.atMs, { ...used, capacity }, new Map(measured));
  }

  async #read(): Promise<Omit<CadvisorInput, "capacity">> {
    const { nodeName, runtime, pods, readSignals } = this.#dependencies;
    const usage = await this.#sampler.read();
    const sandboxes = await runtime.listPodSandboxes();
    return {
      nodeName,
      usage,
      machine: usage.get(MACHINE),
      pods: pods(),
      containers: await runtime.listContainers(),
      disks: this.#latestDisks(),
      signals: readSignals(),
      interfaces: networkStats(),
      podUids: new Map(sandboxes.map(({ id, config }) => [id, config.uid])),
    };
  }

  /** Returns the last measurement. If it is stale, starts a new measurement in the background. */
  #latestDisks(): ReadonlyMap<string, PodDisk> {
    const { clock, logger, runtime, places, driverUsage } = this.#dependencies;
    if (clock.monotonicMs() - this.#disksAtMs >= DISK_PERIOD_MS) {
      this.#disksAtMs = clock.monotonicMs();
      podDisks(runtime, places(), { driverUsage }).then(
        (disks) => (this.#disks = disks),
        (error: unknown) =>
          logger.warn("the pods' folders could not be looked through", { error: errorText(error) }),
      );
    }
    return this.#disks;
  }
}

/** A node with a limit reports the usage of the limited group, so that usage and capacity match. */
function limitedUsage({ memoryGroup, cpuGroup }: MachineLimits): Partial<ContainerUsage> {
  const open = (group: string | undefined): ControlGroup | undefined =>
    group === undefined ? undefined : new ControlGroup([group]);
  const memory = open(memoryGroup)?.usage;
  const cpuSeconds = open(cpuGroup)?.cpuSeconds;
  return {
    ...(memory && {
      memoryBytes: memory.memoryBytes,
      residentBytes: memory.residentBytes,
      cacheBytes: memory.cacheBytes,
    }),
    // In version 1, the hierarchy with the limit may not count time.
    ...(cpuSeconds ? { cpuSeconds } : {}),
  };
}

/** Resource usage of the whole machine. Nodes that share a machine report the same values. */
function machineUsage(nowMs: number): ContainerUsage {
  const workedMs = cpus().reduce(
    (sum, { times }) => sum + times.user + times.nice + times.sys + times.irq,
    0,
  );
  return {
    id: MACHINE,
    startedAtMs: nowMs - uptime() * 1_000,
    cpuSeconds: workedMs / 1_000,
    // Unlike os.freemem(), MemAvailable includes caches that the kernel can free.
    memoryBytes: totalmem() - (readProcBytes("meminfo", "MemAvailable") ?? freemem()),
    residentBytes: readProcBytes("meminfo", "AnonPages"),
    cacheBytes: readProcBytes("meminfo", "Cached"),
  };
}
