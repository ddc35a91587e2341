/** Building blocks for hints: faults in a fixed order that is repeated, and clients that are always busy. */
import type { ScheduledFault } from "../faults/fault.ts";
import type { MemberFlags } from "../member/simulated-member.ts";
import type { TrafficProfile } from "../traffic/traffic-profile.ts";

/** A fault in a round. `atMs` is relative to the start of the round. */
export type RoundFault = Pick<ScheduledFault, "fault" | "atMs"> &
  Partial<Pick<ScheduledFault, "durationMs" | "parameters">>;

export interface Rounds {
  readonly count: number;
  readonly everyMs: number;
}

/** Delay before the first round. Faults reveal little until a leader is elected. */
const FIRST_MS = 3_000;

export function repeatInRounds(
  { count, everyMs }: Rounds,
  faults: readonly RoundFault[],
): ScheduledFault[] {
  return Array.from({ length: count }, (_, round) =>
    faults.map(({ fault, atMs, durationMs = 0, parameters = {} }) => ({
      fault,
      atMs: FIRST_MS + round * everyMs + atMs,
      durationMs,
      parameters,
    })),
  ).flat();
}

/** A fault that lasts from the start of the first round to the end of the last one. */
export function spanAllRounds(
  { count, everyMs }: Rounds,
  fault: string,
  parameters: ScheduledFault["parameters"],
): ScheduledFault {
  return { fault, atMs: FIRST_MS, durationMs: count * everyMs, parameters };
}

/** A member that misses a few writes needs a snapshot. */
export const SHORT_LOG: MemberFlags = { snapshotCount: 20, snapshotCatchUpEntries: 2 };

/** Many reads and writes of two keys, and nothing else. */
export const CONTENDED: TrafficProfile = {
  name: "contended, and nothing else",
  kvClients: 8,
  services: [],
  thinkMs: 100,
  keys: 2,
  weights: {
    put: 40,
    get: 60,
    list: 0,
    "old-revision": 0,
    limited: 0,
    serializable: 0,
    delete: 0,
    "delete-range": 0,
    txn: 0,
    "compare-and-swap": 0,
    "txn-old-read": 0,
  },
  watchClients: 0,
  slowWatchClients: 0,
  leaseClients: 0,
  leaseSecondsMax: 6,
  lockClients: 0,
  unusualClients: 0,
  longKeyBytes: 300,
  compactionMs: undefined,
};

/** Many keys, each rarely written, with constant compactions. */
export const RARELY_CHANGED: TrafficProfile = {
  ...CONTENDED,
  name: "rarely changed",
  keys: 60,
  weights: { ...CONTENDED.weights, list: 10 },
  compactionMs: 400,
};

/** Many watches of a few keys. */
export const WATCHED: TrafficProfile = { ...CONTENDED, name: "watched", watchClients: 8 };

/** Many leases that are renewed and revoked. */
export const LEASED: TrafficProfile = {
  ...CONTENDED,
  name: "leased, and little else",
  kvClients: 1,
  leaseClients: 20,
};
