import type { TraceEvent, TraceRole } from "../trace/trace.ts";

/** The state of a member at one moment of a run, derived from the events. */
export interface MemberState {
  readonly role?: TraceRole;
  readonly term?: number;
  readonly isDown: boolean;
}

const UNHEARD: MemberState = { isDown: false };

/** Follows the events of a run, in order. */
export class MemberStates {
  readonly #states = new Map<string, MemberState>();

  of(member: string): MemberState {
    return this.#states.get(member) ?? UNHEARD;
  }

  /** Adds an event. Returns whether the state of its member has changed. */
  add({ kind, who, phase, role, term }: TraceEvent): boolean {
    if (who === undefined) return false;
    const before = this.of(who);
    const after = nextState(before, { kind, phase, role, term });
    if (after === before) return false;
    this.#states.set(who, after);
    return true;
  }
}

function nextState(
  before: MemberState,
  { kind, phase, role, term }: { [K in "kind" | "phase" | "role" | "term"]: TraceEvent[K] },
): MemberState {
  // A member that starts has no role or term yet.
  if (kind === "process" && phase !== undefined) return { isDown: phase !== "begin" };
  if (kind !== "raft" || (role === undefined && term === undefined)) return before;
  if (before.role === (role ?? before.role) && before.term === (term ?? before.term)) return before;
  return {
    ...before,
    ...(role === undefined ? {} : { role }),
    ...(term === undefined ? {} : { term }),
  };
}
