/**
 * Decides how many processes serve an ingress, and which of them have too many connections. Pure:
 * ingress-workers.ts measures the load and carries out the decisions.
 */

/** Load of one process since the last measurement. */
export interface ProcessLoad {
  /** Share of the time in which the event loop was busy, from 0 to 1. */
  readonly utilization: number;
  /** Open connections of clients. */
  readonly connections: number;
  /** Number of connections that had requests and can move to another process. */
  readonly active: number;
}

/** Tracks how long the load has been high, or low enough to remove one process. */
export interface LoadHistory {
  readonly busyMs: number;
  readonly quietMs: number;
}

export interface ProcessPlan {
  /** Number of processes to add; -1 to remove one. */
  readonly change: -1 | 0 | 1;
  readonly history: LoadHistory;
}

export const NO_HISTORY: LoadHistory = { busyMs: 0, quietMs: 0 };

/** Average utilization at which another process is added. Above it, responses begin to queue. */
const BUSY = 0.7;
/** Minimum duration of high load. A shorter peak is over before another process can help. */
const BUSY_MS = 2_000;
/**
 * A process is removed if the average utilization of the remaining ones would be at most this
 * value.
 */
const QUIET = 0.3;
const QUIET_MS = 180_000;
/**
 * Each second above the quiet level subtracts this many seconds from the quiet time. Short peaks
 * thus do not prevent the removal of a process.
 */
const PEAK_WEIGHT = 3;
/**
 * Utilization at which a process is saturated. Above this level, utilization no longer shows how
 * many requests wait.
 */
const FULL = 0.95;
/** Fraction of a process's load that is too small to justify moving connections. */
const TOLERANCE = 0.15;

export function planProcesses(
  before: LoadHistory,
  loads: readonly ProcessLoad[],
  { elapsedMs, processesMax }: { readonly elapsedMs: number; readonly processesMax: number },
): ProcessPlan {
  const count = loads.length;
  const busy = sum(loads.map(({ utilization }) => utilization));
  const connections = sum(loads.map((load) => load.connections));
  // Another process only helps if there are more connections than processes. Load without clients
  // is other work, such as the startup.
  const isBusy = count < processesMax && busy / count >= BUSY && connections > count;
  const isQuiet = count > 1 && busy / (count - 1) <= QUIET;
  const busyMs = isBusy ? before.busyMs + elapsedMs : 0;
  const change = isQuiet ? elapsedMs : -PEAK_WEIGHT * elapsedMs;
  const quietMs = count > 1 ? Math.max(0, before.quietMs + change) : 0;
  if (busyMs >= BUSY_MS) return { change: 1, history: NO_HISTORY };
  if (quietMs >= QUIET_MS) return { change: -1, history: NO_HISTORY };
  return { change: 0, history: { busyMs, quietMs } };
}

/**
 * The share of active connections that each process should hand over to the others. Clients keep
 * their connections open, so a new process would otherwise get no work.
 */
export function sharesToMove(loads: readonly ProcessLoad[]): readonly number[] {
  const areFull = loads.every(({ utilization }) => utilization >= FULL);
  const weights = loads.map(({ active, utilization }) => (areFull ? active : utilization));
  const average = sum(weights) / loads.length;
  return loads.map(({ utilization }, index) => {
    const weight = weights[index] ?? 0;
    const share = (weight - average) / weight;
    return utilization >= BUSY && share > TOLERANCE ? share : 0;
  });
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
