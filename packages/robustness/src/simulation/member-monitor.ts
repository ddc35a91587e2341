/**
 * Checks members after every event: raft's invariants, rebuilt states, and changes of role and term
 * for the trace, and the cost of its turns in time and memory. Usually an event affects a single process. Members whose process has received nothing have not
 * changed (world/process-gate.ts, G1), and are skipped.
 */
import type { RaftView } from "@sagong/raft";
import type { RaftInvariants } from "../check/raft-invariants.ts";
import { RebuiltStates } from "../check/rebuilt-states.ts";
import { RepeatedSnapshots } from "../check/repeated-snapshots.ts";
import type { Violation } from "../history/history.ts";
import type { Machine } from "../member/machine.ts";
import { SLICE_MS } from "../member/member-process.ts";
import type { Trace, TraceRole } from "../trace/trace.ts";

interface ObservedMember {
  readonly member: Machine;
  role: TraceRole | undefined;
  term: number;
  /** The machine's step counter at the last check. */
  steps: number | undefined;
}

/** Several requests can each run a slice in one turn. */
const TURN_MS_MAX = 8 * SLICE_MS;
/** Half of a heartbeat interval. */
const BLOCKED_MS_MAX = 50;
/** Beyond its caches, a member may hold this many times the data of the largest request. */
const HELD_FACTOR = 4;

export class MemberMonitor {
  readonly #invariants: RaftInvariants;
  readonly #trace: Trace;
  readonly #seen: readonly ObservedMember[];
  readonly #rebuilt: RebuiltStates;
  readonly #snapshots = new RepeatedSnapshots();
  /** A state violation that has not been reported yet. */
  #stateViolation: Violation | undefined;
  #onLeader: () => void = () => {};
  #calm: { readonly dataBytes: number } | undefined;

  constructor(members: readonly Machine[], invariants: RaftInvariants, trace: Trace) {
    this.#invariants = invariants;
    this.#trace = trace;
    this.#seen = members.map((member) => ({ member, role: undefined, term: 0, steps: undefined }));
    const byName = new Map(members.map((member) => [member.name, member]));
    this.#rebuilt = new RebuiltStates((name) => byName.get(name)?.servedState());
    for (const member of members)
      member.onEnding(() => this.#recordViolation(this.#rebuilt.end(member.name)));
  }

  /** Calls `listener` each time a member becomes leader. */
  onLeader(listener: () => void): void {
    this.#onLeader = listener;
  }

  /** From now on there are no faults. `dataBytes` is the most that one request reads or changes. */
  expectCalm(dataBytes: number): void {
    this.#calm = { dataBytes };
  }

  /** Returns the first violation. */
  checkMembers(nowMs: number): Violation | undefined {
    const views: RaftView[] = [];
    for (const seen of this.#seen) {
      const { steps } = seen.member;
      if (steps === seen.steps) continue;
      seen.steps = steps;
      const view = seen.member.raftView();
      if (view === undefined) {
        seen.role = undefined;
        continue;
      }
      views.push(view);
      this.#recordViolation(this.#rebuilt.observe(seen.member.name));
      this.#recordViolation(checkTurns(seen.member));
      this.#recordViolation(checkDiskWaits(seen.member));
      if (this.#calm) this.#recordViolation(checkMemory(seen.member, this.#calm.dataBytes));
      this.#recordViolation(this.#snapshots.observe(seen.member.name, view, nowMs));
      if (seen.role === view.role && seen.term === view.term) continue;
      seen.role = view.role;
      seen.term = view.term;
      const { role, term } = view;
      if (role === "leader") this.#onLeader();
      const who = seen.member.name;
      this.#trace.add({ kind: "raft", who, role, term, text: `${role} in term ${term}` });
      if (!this.#calm) continue;
      const text = `${who} became ${role} in term ${term}, although there was no fault`;
      this.#recordViolation({ guarantee: "no-election-without-fault", text, atMs: nowMs });
    }
    const ofState = this.#stateViolation;
    this.#stateViolation = undefined;
    return (views.length === 0 ? undefined : this.#invariants.observe(views)) ?? ofState;
  }

  #recordViolation(violation: Violation | undefined): void {
    this.#stateViolation ??= violation;
  }
}

function checkTurns({ name, longestWorkMs }: Machine): Violation | undefined {
  if (longestWorkMs <= TURN_MS_MAX) return undefined;
  const text = `${name} worked for ${longestWorkMs} ms in one turn, expected at most ${TURN_MS_MAX}`;
  return { guarantee: "short-turns", text };
}

function checkDiskWaits({ name, reads }: Machine): Violation | undefined {
  const blockedMs = Math.round(reads?.longestBlockedMs ?? 0);
  if (blockedMs <= BLOCKED_MS_MAX) return undefined;
  const text = `${name} waited ${blockedMs} ms for its disk in one turn, expected at most ${BLOCKED_MS_MAX}`;
  return { guarantee: "short-disk-waits", text };
}

/** Measures only when the member has read enough to exceed the limit, because it is expensive. */
function checkMemory(member: Machine, dataBytes: number): Violation | undefined {
  const { name, reads, cacheBytes } = member;
  const limitBytes = cacheBytes + HELD_FACTOR * dataBytes;
  if (!reads || reads.newBytes <= 2 * limitBytes) return undefined;
  const heldBytes = reads.measureHeldBytes();
  if (heldBytes <= limitBytes) return undefined;
  const text =
    `${name} holds ${heldBytes} bytes that it has read, expected at most ${cacheBytes} ` +
    `in its caches and ${HELD_FACTOR} times the ${dataBytes} bytes of the largest request`;
  return { guarantee: "bounded-memory", text };
}
