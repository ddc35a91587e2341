/**
 * The conditions of a run: its network, disks, data and watchers. They are not faults. They last for
 * the whole run, and the store must work in all of them. Simulations and chaos runs share them.
 */
import type { Random } from "@sagong/base";
import { oneOf, randomChance } from "./random-choices.ts";

export interface Conditions {
  /** The round trip between two members. Clients are close to their member. */
  readonly roundTripMs: number;
  /** The rate at which a member sends to all other members together. */
  readonly megabitsPerSecond: number;
  /** The share of packets between members that are lost, from 0 to 1. */
  readonly lossShare: number;
  readonly syncMs: number;
  readonly readMs: number;
  /** The size of the values in the data set (data-set-client.ts). */
  readonly valueBytes: number;
  /** The order in which the keys of the data set are written. */
  readonly keyOrder: (typeof KEY_ORDERS)[number];
  /** The data set has one watcher of each of these kinds. */
  readonly watchers: readonly WatcherKind[];
}

export type WatcherKind = (typeof WATCHER_KINDS)[number];

const ROUND_TRIPS_MS = [0.5, 2, 20, 60, 150, 200];
const MEGABITS_PER_SECOND = [20, 100, 1_000, 10_000];
const LOSS_SHARES = [0, 0, 0.0001, 0.001];
const SYNCS_MS = [0.2, 1, 10, 100];
const READS_MS = [0.1, 0.5, 2];
const VALUE_BYTES = [20, 300, 300, 8_000, 100_000, 1_500_000];
const KEY_ORDERS = ["ascending", "descending", "scattered", "scattered"] as const;
const WATCHER_KINDS = ["prev-kv", "old-revision", "slow", "fragments"] as const;

/** Draws each condition independently of the others. */
export function drawConditions(random: Random): Conditions {
  return {
    roundTripMs: oneOf(random, ROUND_TRIPS_MS),
    megabitsPerSecond: oneOf(random, MEGABITS_PER_SECOND),
    lossShare: oneOf(random, LOSS_SHARES),
    syncMs: oneOf(random, SYNCS_MS),
    readMs: oneOf(random, READS_MS),
    valueBytes: oneOf(random, VALUE_BYTES),
    keyOrder: oneOf(random, KEY_ORDERS),
    watchers: WATCHER_KINDS.filter(() => randomChance(random, 0.5)),
  };
}

/** One line for a report. */
export function describeConditions(conditions: Conditions): string {
  const { roundTripMs, megabitsPerSecond, lossShare, syncMs, readMs } = conditions;
  const { valueBytes, keyOrder, watchers } = conditions;
  return [
    `round trip ${roundTripMs} ms`,
    `${megabitsPerSecond} Mbit/s`,
    `loss ${100 * lossShare}%`,
    `sync ${syncMs} ms`,
    `read ${readMs} ms`,
    `values of ${valueBytes} bytes`,
    `${keyOrder} keys`,
    `watchers: ${watchers.join(" ") || "none"}`,
  ].join(", ");
}
