/**
 * Builds the kubelet's /stats/summary (k8s.io/kubelet pkg/apis/stats/v1alpha1), without values that
 * are not measured. The API server uses it for metrics.k8s.io. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import type {
  FsStats,
  InterfaceStats,
  MachineStats,
  PodNetworkStats,
  PodStats,
  StatsSummary,
} from "@sagong/client/agent";
import type { FolderUsage } from "../runtime/folder-usage.ts";
import type { ContainerState } from "../runtime/model/container-state.ts";
import type { InterfaceCounters } from "../runtime/network-stats.ts";
import type { PodDisk } from "./pod-disks.ts";
import type { AvailableAndCapacity, Signals } from "./signals.ts";
import type { Usage } from "./usage-sampler.ts";

export interface StatsInput {
  readonly nodeName: string;
  /** Keyed by container id. */
  readonly usage: ReadonlyMap<string, Usage>;
  readonly machine: Usage | undefined;
  readonly pods: readonly Pod[];
  readonly containers: readonly ContainerState[];
  /** Keyed by sandbox id. */
  readonly podUids: ReadonlyMap<string, string>;
  /** Keyed by pod uid. New pods may be missing. */
  readonly disks: ReadonlyMap<string, PodDisk>;
  readonly signals: Signals;
  readonly interfaces: readonly InterfaceStats[];
}

export function statsSummary(input: StatsInput): StatsSummary {
  const { nodeName, usage, machine, pods, containers, podUids, disks, interfaces } = input;
  const time = timeText(machine?.atMs ?? 0);
  const fs = nodeFs(input.signals, time);
  const processes = input.signals["pid.available"];
  return {
    node: {
      nodeName,
      ...(machine ? machineStats(machine, input.signals) : { startTime: timeText(0) }),
      ...(processes ? { rlimit: processLimit(processes, time) } : {}),
      ...(fs ? { fs } : {}),
      ...(interfaces.length > 0
        ? { network: { time, interfaces: interfaces.map(summaryFields) } }
        : {}),
    },
    pods: pods.flatMap(({ metadata: { name = "", namespace = "", uid = "" } }) => {
      const disk = disks.get(uid);
      const own = containers.flatMap((container) => {
        const used = usage.get(container.id);
        const isOurs = podUids.get(container.sandboxId) === uid;
        if (!used || !isOurs) return [];
        const [root, log] = [disk?.roots.get(container.name), disk?.logs.get(container.name)];
        const files = {
          ...(root ? { rootfs: fsOf(time, [root]) } : {}),
          ...(log ? { logs: fsOf(time, [log]) } : {}),
        };
        return [{ name: container.name, ...statsOf(used), ...files }];
      });
      if (own.length === 0) return [];
      const interfaces = interfacesOf(uid, input);
      const sum = {
        podRef: { name, namespace, uid },
        ...sumOf(own),
        ...(interfaces ? { network: podNetwork(interfaces, time) } : {}),
        containers: own,
      };
      return [disk ? { ...sum, ...diskOf(disk, { time, namespace }) } : sum];
    }),
  };
}

/**
 * Returns the interfaces of a pod, which all its containers share. Undefined if it uses the
 * machine's network.
 */
export function interfacesOf(
  uid: string,
  { containers, podUids, usage }: Pick<StatsInput, "containers" | "podUids" | "usage">,
): readonly InterfaceCounters[] | undefined {
  return containers
    .filter(({ sandboxId }) => podUids.get(sandboxId) === uid)
    .map(({ id }) => usage.get(id)?.interfaces)
    .find((one) => one !== undefined);
}

/** The kubelet's DefaultInterfaceName. */
const DEFAULT_INTERFACE = "eth0";

function podNetwork(counters: readonly InterfaceCounters[], time: string): PodNetworkStats {
  const interfaces = counters.map(summaryFields);
  const main = interfaces.find(({ name }) => name === DEFAULT_INTERFACE);
  return { time, ...main, interfaces };
}

function summaryFields(one: InterfaceStats): InterfaceStats {
  const { name, rxBytes, rxErrors, txBytes, txErrors } = one;
  return { name, rxBytes, rxErrors, txBytes, txErrors };
}

function diskOf(
  { volumes, roots, logs, claims = new Map() }: PodDisk,
  { time, namespace }: { readonly time: string; readonly namespace: string },
): Pick<PodStats, "volume" | "ephemeral-storage"> {
  const all = [...volumes.values(), ...roots.values(), ...logs.values()];
  return {
    volume: [
      ...[...volumes].map(([name, used]) => ({ name, ...fsOf(time, [used]) })),
      ...[...claims].map(([name, { claimName, ...used }]) => ({
        name,
        pvcRef: { name: claimName, namespace },
        time,
        ...used,
      })),
    ],
    "ephemeral-storage": fsOf(time, all),
  };
}

function fsOf(time: string, folders: readonly FolderUsage[]): FsStats {
  const sum = (unit: keyof FolderUsage): number =>
    folders.reduce((total, folder) => total + folder[unit], 0);
  return { time, usedBytes: sum("bytes"), inodesUsed: sum("inodes") };
}

function nodeFs(signals: Signals, time: string): FsStats | undefined {
  const { "nodefs.available": bytes, "nodefs.inodesFree": inodes } = signals;
  if (!bytes) return undefined;
  const { available = 0, capacity = 0 } = inodes ?? {};
  return {
    time,
    availableBytes: bytes.available,
    capacityBytes: bytes.capacity,
    usedBytes: bytes.capacity - bytes.available,
    inodes: capacity,
    inodesFree: available,
    inodesUsed: capacity - available,
  };
}

/** Returns the total of a pod's containers. */
function sumOf(all: readonly MachineStats[]): MachineStats {
  const [first] = all;
  const add = (of: (one: MachineStats) => number | undefined): number =>
    all.reduce((sum, one) => sum + (of(one) ?? 0), 0);
  const time = first?.cpu?.time ?? timeText(0);
  return {
    startTime: all.map(({ startTime }) => startTime).toSorted()[0] ?? time,
    cpu: {
      time,
      usageNanoCores: add(({ cpu }) => cpu?.usageNanoCores),
      usageCoreNanoSeconds: add(({ cpu }) => cpu?.usageCoreNanoSeconds),
    },
    memory: { time, workingSetBytes: add(({ memory }) => memory?.workingSetBytes) },
  };
}

const NANO = 1_000_000_000;

function machineStats(machine: Usage, signals: Signals): MachineStats {
  const stats = statsOf(machine);
  const memory = signals["memory.available"];
  if (!stats.memory || !memory) return stats;
  return { ...stats, memory: { ...stats.memory, availableBytes: memory.available } };
}

function processLimit(
  { available, capacity }: AvailableAndCapacity,
  time: string,
): NonNullable<StatsSummary["node"]["rlimit"]> {
  return { time, maxpid: capacity, curproc: capacity - available };
}

function statsOf(usage: Usage): MachineStats {
  const {
    atMs,
    startedAtMs,
    cores,
    cpuSeconds,
    memoryBytes,
    residentBytes,
    cacheBytes = 0,
  } = usage;
  const time = timeText(atMs);
  return {
    startTime: timeText(startedAtMs),
    cpu: {
      time,
      usageNanoCores: Math.round(cores * NANO),
      usageCoreNanoSeconds: Math.round(cpuSeconds * NANO),
    },
    memory: {
      time,
      workingSetBytes: memoryBytes,
      ...(residentBytes !== undefined && {
        rssBytes: residentBytes,
        usageBytes: Math.max(memoryBytes, residentBytes + cacheBytes),
      }),
    },
  };
}
