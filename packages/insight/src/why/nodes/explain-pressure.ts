/**
 * Explains why a node is under pressure: the remaining resources, the eviction threshold, the
 * largest consumers, and solutions. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Node, NodeCondition } from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { type Answer, nameOf, problemAnswer } from "../answer.ts";
import type { Facts } from "../facts.ts";
import type { NodeHeadroom, PodUsage, HeadroomSignal } from "../questions.ts";
import { amountText } from "../placement/amount-text.ts";

interface Pressure {
  /** The kubelet's signals for this condition. */
  readonly signals: readonly string[];
  readonly noun: string;
  readonly usedBy?: (pod: PodUsage) => number;
  readonly help: string;
}

const PRESSURES: Readonly<Record<string, Pressure>> = {
  DiskPressure: {
    signals: ["nodefs.available", "nodefs.inodesFree"],
    noun: "disk space",
    usedBy: ({ diskBytes }) => diskBytes,
    help: "free disk space on the machine: remove unused images (in Sagong: sagong image prune), old logs and files; to find the largest ones, type there: du -ax / | sort -n | tail -n 20",
  },
  MemoryPressure: {
    signals: ["memory.available"],
    noun: "memory",
    usedBy: ({ memoryBytes }) => memoryBytes,
    help: "stop programs on the machine that use much memory, or set memory limits for its pods",
  },
  PIDPressure: {
    signals: ["pid.available"],
    noun: "room for processes",
    help: "find the program that starts so many processes (ps -eo user,comm | sort | uniq -c | sort -n), and end it",
  },
};
const MAX_PODS = 3;

/** Undefined if the node is not under this pressure. */
export function explainPressure(
  facts: Facts,
  node: Stored<Node>,
  { type, status, message, lastTransitionTime }: NodeCondition,
): Answer | undefined {
  if (status !== "True") return undefined;
  const about = nameOf("node", node);
  const field = `status.conditions[type=${type}]`;
  if (type === "NetworkUnavailable") {
    return problemAnswer(about, `has ${type}${message ? `: ${message}` : ""}`, { field });
  }
  const pressure = PRESSURES[type];
  if (!pressure) return undefined;
  const room = facts.freeResourcesOf(node.metadata.name);
  const scarce = room && findScarcestSignal(room, pressure);
  if (!room || !scarce) {
    const text = `has too little ${pressure.noun}${message ? `: ${message}` : ""}`;
    return problemAnswer(about, text, { field, help: [pressure.help] });
  }
  const [signal, { available, capacity, threshold }] = scarce;
  const amount = (value: number): string => signalText(signal, value);
  const left = `${amount(available)} of ${amount(capacity)} ${LEFT[signal] ?? "free"}`;
  if (threshold !== undefined && available >= threshold) {
    const text = `had too little ${pressure.noun}, but has enough again: ${left}`;
    return problemAnswer(about, text, {
      field,
      help: ["wait: the condition ends some minutes later"],
    });
  }
  const least = threshold === undefined ? "" : `; below ${amount(threshold)} it evicts pods`;
  const since =
    lastTransitionTime === undefined ? "" : ` for ${ageOf(lastTransitionTime, facts.nowMs)}`;
  return problemAnswer(about, `has too little ${pressure.noun}${since}: ${left}${least}`, {
    field,
    evidence: largestPods(room, pressure),
    help: [pressure.help],
  });
}

const LEFT: Readonly<Record<string, string>> = {
  "nodefs.inodesFree": "inodes free (files that the disk can still hold)",
  "pid.available": "processes can still start",
};

/** The signal that is closest to its threshold. */
function findScarcestSignal(
  { signals }: NodeHeadroom,
  pressure: Pressure,
): readonly [name: string, signal: HeadroomSignal] | undefined {
  const ratio = ({ available, capacity, threshold }: HeadroomSignal): number =>
    available / (threshold || capacity || 1);
  return pressure.signals
    .flatMap((name) => {
      const signal = signals[name];
      return signal ? [[name, signal] as const] : [];
    })
    .toSorted(([, a], [, b]) => ratio(a) - ratio(b))[0];
}

function largestPods({ pods }: NodeHeadroom, { usedBy }: Pressure): readonly string[] {
  if (!usedBy) return [];
  return pods
    .filter((pod) => usedBy(pod) > 0)
    .toSorted((a, b) => usedBy(b) - usedBy(a))
    .slice(0, MAX_PODS)
    .map((pod) => `pod/${pod.name} -n ${pod.namespace} uses ${amountText("memory", usedBy(pod))}`);
}

function signalText(signal: string, value: number): string {
  const isCount = signal === "nodefs.inodesFree" || signal === "pid.available";
  return isCount ? String(Math.floor(value)) : amountText("memory", Math.floor(value));
}
