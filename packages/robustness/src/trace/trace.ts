/**
 * The events of a run in order, with one line of text each. Everything in them follows from the
 * seed. The determinism check compares the digests of two runs, and the reports show the events
 * that are kept.
 */

export type TraceKind =
  /** A fault begins or ends, or strikes once. */
  | "fault"
  /** A member starts, stops, or stops itself. */
  | "process"
  /** A member's role or term has changed. */
  | "raft"
  /** A message between members is sent, arrives or is lost. */
  | "message"
  /** A client makes a call, or gets its answer. */
  | "client"
  /** A notable write, sync or read of a disk. */
  | "disk"
  /** A guarantee is violated. */
  | "violation";

export interface TraceEvent {
  /** Milliseconds since the run began: simulated time, or real time in chaos tests. */
  readonly atMs: number;
  readonly kind: TraceKind;
  /** The lane: the name of a member or a client; undefined for the whole run. */
  readonly who?: string;
  /** The receiver of a message. */
  readonly to?: string;
  /** One line for people. The same seed always gives the same text. */
  readonly text: string;
  /**
   * Marks the beginning or the end of an event that has a duration: a fault, a message in transit,
   * a client's call, or the life of a process. `lost` ends a message that never arrived. Undefined
   * for events without a duration.
   */
  readonly phase?: "begin" | "end" | "lost";
  /**
   * Links the beginning and the end of an event with a duration: both have this number. It is
   * unique among events of its kind.
   */
  readonly pair?: number;
  /** For raft events: the member's new role and term. */
  readonly role?: TraceRole;
  readonly term?: number;
}

export type TraceRole = "leader" | "follower" | "candidate" | "pre-candidate";

export interface Trace {
  /** Adds an event. `text` may be a function, which is only called if events are kept. */
  add(event: Omit<TraceEvent, "atMs" | "text"> & { readonly text: string | (() => string) }): void;
}
