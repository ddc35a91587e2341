/** The options and the result of a simulation. */
import type { ScheduledFault } from "../faults/fault.ts";
import type { History, Violation } from "../history/history.ts";
import type { MemberFlags } from "../member/simulated-member.ts";
import type { TraceEvent } from "../trace/trace.ts";
import type { Conditions } from "../traffic/conditions.ts";
import type { TrafficProfile } from "../traffic/traffic-profile.ts";

export interface SimulateOptions {
  /** The seed, a safe integer that determines the whole run. */
  readonly seed: number;
  readonly members?: 1 | 2 | 3 | 5;
  /** Duration of the safety phase in simulated time. */
  readonly safetyMs?: number;
  /** Names of faults or groups in the catalogue. Default: all that are covered. */
  readonly faults?: readonly string[];
  /** Replaces the schedule derived from the seed, to replay or shrink a schedule. */
  readonly schedule?: readonly ScheduledFault[];
  /** By default, the seed chooses the kind of run. */
  readonly conditions?: RunConditions;
  /** The behaviour of the clients. By default it is derived from the seed. */
  readonly profile?: TrafficProfile;
  /** Flags for all members. By default they are derived from the seed. */
  readonly flags?: MemberFlags;
  /** Smaller blocks are stored in LevelDB. By default it is derived from the seed. */
  readonly blockBytesMin?: number;
  /** Number of final events to keep. The digest still covers all events. */
  readonly keepEvents?: number;
}

/**
 * `plain`: a local network, fast disks, little data and tiny limits. `drawn`: the seed draws the
 * conditions. `calm`: the same conditions, and the seed plans no faults.
 */
export type RunConditions = "plain" | "drawn" | "calm";

export interface SimulationResult {
  readonly seed: number;
  /** Undefined in a plain run. */
  readonly conditions?: Conditions | undefined;
  readonly violations: readonly Violation[];
  /** A digest of all events in order. Two runs with the same seed have the same digest. */
  readonly digest: string;
  readonly simulatedMs: number;
  readonly operations: number;
  /** Number of entries that a follower committed before its leader. */
  readonly earlyCommits: number;
  readonly faultsByKind: Readonly<Record<string, number>>;
  /** Number of faults during which clients had operations in progress. */
  readonly faultsMet: number;
  readonly schedule: readonly ScheduledFault[];
  readonly members: readonly string[];
  readonly events: readonly TraceEvent[];
  /** The history of the clients. Only set if events are kept. */
  readonly history?: History;
}

/** A result from a separate process, with its CPU time. */
export interface MeasuredResult extends SimulationResult {
  /** CPU time in milliseconds, including the threads of the garbage collector and the compiler. */
  readonly cpuMs: number;
}
