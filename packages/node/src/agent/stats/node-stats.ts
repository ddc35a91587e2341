/** Resource usage of this node's pods, for clients of its agent. */
import type { Pod } from "@sagong/api/gen/core-v1";
import type { Clock, Logger } from "@sagong/base";
import type { StatsSummary } from "@sagong/client/agent";
import { networkStats } from "../runtime/network-stats.js";
import type { ContainerRuntime } from "../runtime/runtime.js";
import { type CadvisorInput, cadvisorMetrics } from "./cadvisor-metrics.js";
import type { DriverUsage } from "./claim-usage.js";
import { DiskStats } from "./disk-stats.js";
import { MACHINE, machineCapacity, machineUsage } from "./machine-usage.js";
import type { PodPlace } from "./pod-disks.js";
import type { Signals } from "./signals.js";
import { statsSummary } from "./stats-summary.js";
import { UsageSampler } from "./usage-sampler.js";

export interface NodeStatsDependencies {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly pods: () => readonly Pod[];
  /** Returns the running pods. */
  readonly places: () => readonly PodPlace[];
  readonly readSignals: () => Signals;
  /** Returns the usage that a storage driver reports for its volume. */
  readonly driverUsage?: DriverUsage;
}

export class NodeStats {
  readonly #dependencies: NodeStatsDependencies;
  readonly #sampler: UsageSampler;
  readonly #disks: DiskStats;

  constructor(dependencies: NodeStatsDependencies) {
    const { clock, runtime } = dependencies;
    this.#dependencies = dependencies;
    this.#disks = new DiskStats(dependencies);
    this.#sampler = new UsageSampler({
      ...dependencies,
      read: async () => [
        machineUsage(clock.wallMs()),
        ...((await runtime.listContainerUsage?.()) ?? []),
      ],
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
  async cadvisor(): Promise<string> {
    return cadvisorMetrics({ ...(await this.#read()), capacity: machineCapacity() });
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
      disks: this.#disks.latest(),
      signals: readSignals(),
      interfaces: networkStats(),
      podUids: new Map(sandboxes.map(({ id, config }) => [id, config.uid])),
    };
  }
}
