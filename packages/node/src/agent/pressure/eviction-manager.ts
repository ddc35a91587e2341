/**
 * The eviction manager, as in the kubelet. Checks the machine's free resources every 10 s. While a
 * resource is scarce, evicts one pod at a time. Also evicts pods that exceed their own disk limits.
 * Scarce resources are reported in the Node's conditions, and a controller turns these conditions
 * into taints.
 */
import { qosClass, type Stored, tolerates } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { type Clock, errorText, type Logger, TaskGroup, type Timer } from "@sagong/base";
import type { KubeletConfiguration } from "@sagong/client/agent";
import type { Refusal } from "../pod/admit-pod.ts";
import type { PodTermination } from "../pod/pod-observation.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { type LocalLimit, podDisks, type PodLocation } from "../stats/pod-disks.ts";
import type { Signal, Signals } from "../stats/signals.ts";
import {
  chooseVictim,
  evictionMessage,
  isCritical,
  isSpared,
  type PodUsage,
  RESOURCE_OF,
} from "./choose-victim.ts";
import { findExceededLimit, hasStorageLimit } from "./ephemeral-storage-limits.ts";
import { NO_PRESSURE, type NodePressure, PRESSURE_CONDITIONS } from "./node-pressure.ts";
import { AT_START, evaluatePressure, withoutDiskTransition } from "./pressure-state.ts";
import {
  defaultThresholds,
  type AmountOrShare,
  type Threshold,
  thresholdTexts,
} from "./thresholds.ts";

export interface EvictionOptions {
  /** Default: the kubelet's signals with smaller thresholds. An empty list disables them. */
  readonly hard?: readonly Threshold[] | undefined;
  readonly soft?: readonly Threshold[];
  /** Extra amount to free beyond a threshold after that threshold was crossed. Default: none. */
  readonly reclaim?: ReadonlyMap<Signal, AmountOrShare>;
  /** Defines how long a condition stays set after it was last observed. */
  readonly transitionMs: number;
  /** Maximum grace period for pods that are evicted because of a soft threshold. */
  readonly podGraceSecondsMax: number;
}

/** The kubelet's defaults. */
export const EVICTION_DEFAULTS: EvictionOptions = { transitionMs: 300_000, podGraceSecondsMax: 0 };

export interface EvictionDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly runtime: ContainerRuntime;
  readonly readSignals: () => Signals;
  /** Returns the running pods. */
  readonly pods: () => readonly PodLocation[];
  readonly evict: (pod: Stored<Pod>, end: PodTermination) => void;
  /** Called with the message for an event of the Node. */
  readonly onStarved: (message: string) => void;
  readonly onEvicted: (signal: Signal | LocalLimit) => void;
}

const PERIOD_MS = 10_000;
/** Grace period for pods that are evicted because of a hard threshold. */
const HARD_GRACE_SECONDS = 1;
const REASON = "Evicted";

export class EvictionManager {
  readonly #options: EvictionOptions;
  readonly #dependencies: EvictionDependencies;
  readonly #thresholds: readonly Threshold[];
  readonly #tasks: TaskGroup;
  #state = AT_START;
  #pressure = NO_PRESSURE;
  #timer: Timer | undefined;
  #closed = false;
  #lastEvictionMs = Number.NEGATIVE_INFINITY;

  constructor(options: EvictionOptions, dependencies: EvictionDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    const { hard = defaultThresholds(dependencies.readSignals()), soft = [] } = options;
    this.#thresholds = [...hard, ...soft];
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("free memory and disk space could not be read", {
        error: errorText(error),
      }),
    );
  }

  /** The state at the last check. */
  get pressure(): NodePressure {
    return this.#pressure;
  }

  /** The active thresholds in the kubelet's format. */
  get configuration(): KubeletConfiguration {
    const { transitionMs } = this.#options;
    const hard = this.#thresholds.filter(({ graceMs }) => graceMs === 0);
    const soft = this.#thresholds.filter(({ graceMs }) => graceMs > 0);
    return {
      kind: "KubeletConfiguration",
      apiVersion: "kubelet.config.k8s.io/v1beta1",
      evictionHard: thresholdTexts(hard),
      ...(soft.length > 0 ? { evictionSoft: thresholdTexts(soft) } : {}),
      evictionPressureTransitionPeriod: `${transitionMs / 1_000}s`,
    };
  }

  start(): void {
    if (this.#closed) return;
    this.#tasks.run("look", () => this.#check());
    this.#timer = this.#dependencies.clock.schedule(PERIOD_MS, () => this.start());
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#timer?.cancel();
    await this.#tasks.settled();
  }

  /**
   * Returns the reason why a pod is refused while the node is short of a resource. Undefined if the
   * pod is accepted.
   */
  refusalOf(pod: Pod): Refusal | undefined {
    const names = PRESSURE_CONDITIONS.filter(([name]) => this.#pressure[name]).map(
      ([, type]) => type,
    );
    if (names.length === 0 || isCritical(pod)) return undefined;
    const taint = { key: "node.kubernetes.io/memory-pressure", effect: "NoSchedule" };
    const isOnlyMemory = names.length === 1 && this.#pressure.memory;
    if (isOnlyMemory && (qosClass(pod) !== "BestEffort" || tolerates(pod, taint))) return undefined;
    return { reason: REASON, message: `The node had condition: [${names.join(" ")}]. ` };
  }

  async #check(): Promise<void> {
    const { clock, readSignals, onStarved, onEvicted } = this.#dependencies;
    const { transitionMs, podGraceSecondsMax, reclaim } = this.#options;
    const signals = readSignals();
    const thresholds = this.#thresholds;
    const input = { thresholds, signals, nowMs: clock.monotonicMs(), transitionMs, reclaim };
    const { state, pressure, starved } = evaluatePressure(this.#state, input);
    this.#state = state;
    this.#pressure = pressure;
    // The resources that these pods release may be enough.
    if ((await this.#evictOverLimitPods()) || !starved) return;
    onStarved(`Attempting to reclaim ${RESOURCE_OF[starved.signal]}`);
    const usage = await this.#podUsage(starved.signal);
    const victim = chooseVictim(starved.signal, usage);
    const isCalm = !victim && input.nowMs - this.#lastEvictionMs >= transitionMs;
    if (isCalm && usage.some((use) => isSpared(starved.signal, use)))
      this.#state = withoutDiskTransition(this.#state);
    if (!victim || this.#closed) return;
    this.#lastEvictionMs = input.nowMs;
    const message = evictionMessage(victim, { threshold: starved, signals });
    const graceSeconds = starved.graceMs === 0 ? HARD_GRACE_SECONDS : podGraceSecondsMax;
    this.#evict(victim.pod, { message, graceSeconds, isDisruption: true });
    onEvicted(starved.signal);
  }

  /** Evicts pods that exceed their own disk limits. Returns whether there were any. */
  async #evictOverLimitPods(): Promise<boolean> {
    const { runtime, pods, onEvicted } = this.#dependencies;
    const limited = pods().filter(({ pod }) => hasStorageLimit(pod) && !isCritical(pod));
    if (limited.length === 0) return false;
    const disks = await podDisks(runtime, limited);
    let hasEvicted = false;
    for (const { pod } of limited) {
      const disk = disks.get(pod.metadata.uid);
      const excess = disk && findExceededLimit(pod, disk);
      if (!excess || this.#closed) continue;
      this.#evict(pod, { message: excess.message, graceSeconds: HARD_GRACE_SECONDS });
      onEvicted(excess.limit);
      hasEvicted = true;
    }
    return hasEvicted;
  }

  #evict(pod: Stored<Pod>, end: Omit<PodTermination, "reason">): void {
    const { evict, logger } = this.#dependencies;
    const { namespace, name } = pod.metadata;
    logger.warn("evicting a pod", { pod: `${namespace}/${name}`, message: end.message });
    evict(pod, { reason: REASON, ...end });
  }

  async #podUsage(signal: Signal): Promise<PodUsage[]> {
    const { pods } = this.#dependencies;
    if (signal === "pid.available") return pods().map(({ pod }) => ({ pod, used: new Map() }));
    return signal === "memory.available" ? this.#memoryUsage() : this.#diskUsage(signal);
  }

  async #memoryUsage(): Promise<PodUsage[]> {
    const { runtime, pods } = this.#dependencies;
    const sandboxes = await runtime.listPodSandboxes();
    const containers = await runtime.listContainers();
    const usage = new Map((await runtime.listContainerUsage?.())?.map((one) => [one.id, one]));
    return pods().map(({ pod }) => {
      const sandbox = sandboxes.find(({ config }) => config.uid === pod.metadata.uid);
      const running = containers.filter(
        ({ sandboxId, phase }) => sandboxId === sandbox?.id && phase === "running",
      );
      const used = running.map(({ id, name }) => [name, usage.get(id)?.memoryBytes ?? 0] as const);
      return { pod, used: new Map(used) };
    });
  }

  async #diskUsage(signal: "nodefs.available" | "nodefs.inodesFree"): Promise<PodUsage[]> {
    const { runtime, pods } = this.#dependencies;
    const unit = signal === "nodefs.available" ? "bytes" : "inodes";
    const places = pods();
    const disks = await podDisks(runtime, places);
    return places.map(({ pod }) => {
      const { volumes = [], roots = [], logs = [] } = disks.get(pod.metadata.uid) ?? {};
      const used = new Map([["", 0]]);
      for (const [, found] of volumes) used.set("", (used.get("") ?? 0) + found[unit]);
      for (const [name, found] of [...roots, ...logs]) {
        used.set(name, (used.get(name) ?? 0) + found[unit]);
      }
      return { pod, used };
    });
  }
}
