/** The durations of the current writes to a member's disk. The owner measures them in ticks. */
export interface DiskWriteDurations {
  /** Ticks that have passed during the log's current write; 0 if there is none. */
  readonly logTicks: number;
  /** Duration of the state machine's current write, in ticks. */
  readonly stateTicks: number;
}

export const NO_WAITS: DiskWriteDurations = { logTicks: 0, stateTicks: 0 };

/**
 * A write is late after this many ticks. Any write may happen to overlap one tick, but two ticks
 * mean that a whole heartbeat interval has passed.
 */
const LATE_TICKS = 2;

/** No client waits for the state machine's writes, and a busy database may pause them for seconds. */
const STATE_ELECTION_TIMEOUTS = 5;

/** Whether the log's current write takes longer than a heartbeat interval. */
export function isLogSlow({ logTicks }: DiskWriteDurations): boolean {
  return logTicks >= LATE_TICKS;
}

/** Whether the log's current write has taken an election timeout. */
export function isLogStalled({ logTicks }: DiskWriteDurations, electionTicks: number): boolean {
  return logTicks >= electionTicks;
}

/** Whether the state machine's current write has taken several election timeouts. */
export function isStateStalled({ stateTicks }: DiskWriteDurations, electionTicks: number): boolean {
  return stateTicks >= STATE_ELECTION_TIMEOUTS * electionTicks;
}

/**
 * Whether any write has taken an election timeout. A member with such a write is a poor choice as
 * the next leader.
 */
export function isStalled(
  { logTicks, stateTicks }: DiskWriteDurations,
  electionTicks: number,
): boolean {
  return Math.max(logTicks, stateTicks) >= electionTicks;
}
