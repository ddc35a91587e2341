/** Parses eviction thresholds in the format of the kubelet's --eviction-hard and related flags. Pure. */
import { bytesText, toWholeUnits } from "@sagong/api/meta";
import { parseDurationMs } from "@sagong/base";
import type { AvailableAndCapacity, Signal, Signals } from "../stats/signals.ts";

/** An absolute amount, or a share of the capacity. */
export interface AmountOrShare {
  readonly least: number;
  readonly isShare: boolean;
}

/** A resource is scarce if less than this amount is available. */
export interface Threshold extends AmountOrShare {
  readonly signal: Signal;
  /**
   * Defines how long the threshold must stay crossed before pods are evicted. 0 for a hard
   * threshold.
   */
  readonly graceMs: number;
}

/** Supported signal names. Signals of the image disk are measured on the disk of the agent's data folder. */
const SIGNALS: Readonly<Record<string, Signal>> = {
  "memory.available": "memory.available",
  "nodefs.available": "nodefs.available",
  "nodefs.inodesFree": "nodefs.inodesFree",
  "imagefs.available": "nodefs.available",
  "imagefs.inodesFree": "nodefs.inodesFree",
  "pid.available": "pid.available",
};

/**
 * Default thresholds: the minimum that a pod's logs and volumes need. The kubelet requires a tenth
 * of the disk to be free, which developers' machines often do not have; kind and minikube disable
 * that threshold.
 */
const DEFAULTS =
  "memory.available<100Mi,nodefs.available<100Mi,nodefs.inodesFree<1000,pid.available<100";

/**
 * Returns the default thresholds, capped at half of what was free when the agent started. Pods
 * should not be evicted because of usage that predates the agent.
 */
export function defaultThresholds(atStart: Signals): readonly Threshold[] {
  return parseThresholds(DEFAULTS).map((threshold) => {
    const amount = atStart[threshold.signal];
    if (!amount) return threshold;
    const least = Math.min(thresholdAmountOf(threshold, amount), amount.available / 2);
    return { ...threshold, least, isShare: false };
  });
}

/** Formats thresholds by signal: `500Mi`, `10%`. */
export function thresholdTexts(thresholds: readonly Threshold[]): Readonly<Record<string, string>> {
  return Object.fromEntries(
    thresholds.map(({ signal, least, isShare }) => {
      const isCount = signal === "nodefs.inodesFree" || signal === "pid.available";
      const amount = isCount ? String(Math.floor(least)) : bytesText(Math.floor(least));
      return [signal, isShare ? `${least * 100}%` : amount];
    }),
  );
}

/** Returns the absolute amount in the unit of the signal. */
export function thresholdAmountOf(
  { least, isShare }: AmountOrShare,
  { capacity }: AvailableAndCapacity,
): number {
  return isShare ? least * capacity : least;
}

/** Parses `memory.available<500Mi,nodefs.available<10%`. Throws an error that describes an invalid entry. */
export function parseThresholds(text: string, graces?: ReadonlyMap<Signal, number>): Threshold[] {
  return splitCommaList(text).map((word) => {
    const [, name = "", value = ""] = /^([^<]+)<(.+)$/.exec(word) ?? [];
    const signal = signalOf(name, word);
    const { least, isShare } = parseAmountOrShare(value);
    if (!(least > 0)) {
      throw new Error(
        `Cannot read threshold "${word}": expected a positive quantity or percentage`,
      );
    }
    const graceMs = graces?.get(signal) ?? 0;
    if (graces && graceMs === 0) {
      // The kubelet's message (eviction/helpers.go).
      throw new Error(`grace period must be specified for the soft eviction threshold ${signal}`);
    }
    return { signal, least, isShare, graceMs };
  });
}

/** Parses `memory.available=1m30s`. Throws an error that describes an invalid entry. */
export function parseGracePeriods(text: string): ReadonlyMap<Signal, number> {
  return new Map(
    splitCommaList(text).map((word) => {
      const [name = "", value = ""] = word.split("=");
      const graceMs = parseDurationMs(value);
      if (graceMs === undefined || graceMs <= 0) {
        throw new Error(`Cannot read grace period "${word}": expected a duration as in 1m30s`);
      }
      return [signalOf(name, word), graceMs];
    }),
  );
}

/** Parses `memory.available=0Mi,nodefs.available=5%`. Throws an error that describes an invalid entry. */
export function parseMinimumReclaim(text: string): ReadonlyMap<Signal, AmountOrShare> {
  return new Map(
    splitCommaList(text).map((word) => {
      const [name = "", value = ""] = word.split("=");
      const portion = parseAmountOrShare(value);
      if (value === "" || !(portion.least >= 0)) {
        throw new Error(
          `Cannot read minimum reclaim "${word}": expected a quantity or percentage as in 500Mi`,
        );
      }
      return [signalOf(name, word), portion];
    }),
  );
}

function parseAmountOrShare(value: string): AmountOrShare {
  const isShare = value.endsWith("%");
  return { least: isShare ? Number(value.slice(0, -1)) / 100 : toWholeUnits(value), isShare };
}

function splitCommaList(text: string): string[] {
  return text
    .split(",")
    .map((word) => word.trim())
    .filter(Boolean);
}

function signalOf(name: string, word: string): Signal {
  const signal = SIGNALS[name];
  if (signal) return signal;
  const names = Object.keys(SIGNALS).join(", ");
  throw new Error(`Cannot read "${word}": unsupported eviction signal, expected one of ${names}`);
}
