/**
 * Chooses the pod to evict when a node is short of a resource, and builds the message. Uses the
 * kubelet's order and texts (eviction/helpers.go). Pure.
 */
import type { Stored } from "@sagong/api";
import { staysOnFullDisk } from "@sagong/api/extensions";
import type { Pod } from "@sagong/api/gen/core-v1";
import { canonicalQuantity, toWholeUnits } from "@sagong/api/meta";
import { podRequests, priorityOf } from "@sagong/scheduler/framework";
import type { Signal, Signals } from "../stats/signals.ts";
import { thresholdAmountOf, type Threshold } from "./thresholds.ts";

export interface PodUsage {
  readonly pod: Stored<Pod>;
  /**
   * Usage of the scarce resource, keyed by container name. Entries with other keys only count
   * towards the pod's total.
   */
  readonly used: ReadonlyMap<string, number>;
}

/** Priority of system-cluster-critical and above. The node itself needs these pods. */
const CRITICAL_PRIORITY = 2_000_000_000;
/** A pod that asks to stay on a full disk is evicted only if it holds this much. */
const WORTHWHILE_BYTES = 100 * 1024 * 1024;

export const RESOURCE_OF: Readonly<Record<Signal, string>> = {
  "memory.available": "memory",
  "nodefs.available": "ephemeral-storage",
  "nodefs.inodesFree": "inodes",
  "pid.available": "pids",
};

export function isCritical(pod: Pod): boolean {
  return priorityOf(pod) >= CRITICAL_PRIORITY;
}

/** Whether the pod stays, because its eviction would end a service and leave the disk full. */
export function isSpared(signal: Signal, use: PodUsage): boolean {
  const isSmall = totalOf(use) < WORTHWHILE_BYTES;
  return signal === "nodefs.available" && isSmall && staysOnFullDisk(use.pod);
}

/**
 * Ranks pods by whether their usage exceeds their request, then by lowest priority, then by the
 * largest excess.
 */
export function chooseVictim(signal: Signal, pods: readonly PodUsage[]): PodUsage | undefined {
  const judged = pods
    .filter((use) => !isCritical(use.pod) && !isSpared(signal, use))
    .map((use) => {
      const { metadata, spec } = use.pod;
      const asked = podRequests({ metadata, spec })[RESOURCE_OF[signal]] ?? 0;
      return { use, excess: totalOf(use) - asked, priority: priorityOf(use.pod) };
    });
  const hasRequests = signal === "memory.available" || signal === "nodefs.available";
  const [first] = judged.toSorted(
    (a, b) =>
      (hasRequests ? Number(b.excess > 0) - Number(a.excess > 0) : 0) ||
      a.priority - b.priority ||
      b.excess - a.excess,
  );
  return first?.use;
}

export function evictionMessage(
  { pod, used }: PodUsage,
  { threshold, signals }: { readonly threshold: Threshold; readonly signals: Signals },
): string {
  const resource = RESOURCE_OF[threshold.signal];
  const amount = signals[threshold.signal] ?? { available: 0, capacity: 0 };
  const least = Math.floor(thresholdAmountOf(threshold, amount));
  const texts = [
    `The node was low on resource: ${resource}. `,
    `Threshold quantity: ${amountText(least)}, available: ${amountText(amount.available)}. `,
  ];
  if (resource !== "memory" && resource !== "ephemeral-storage") return texts.join("");
  for (const { name, resources } of pod.spec?.containers ?? []) {
    const [use = 0, asked = "0"] = [used.get(name), resources?.requests?.[resource]];
    if (use <= toWholeUnits(asked)) continue;
    texts.push(
      `Container ${name} was using ${amountText(use)}, request is ${asked}, has larger consumption of ${resource}. `,
    );
  }
  return texts.join("");
}

function totalOf({ used }: PodUsage): number {
  return [...used.values()].reduce((sum, amount) => sum + amount, 0);
}

/**
 * Formats an amount as a Kubernetes binary quantity, using the largest unit that divides it evenly.
 */
function amountText(amount: number): string {
  return amount > 0 && amount % 1024 === 0 ? canonicalQuantity(`${amount / 1024}Ki`) : `${amount}`;
}
