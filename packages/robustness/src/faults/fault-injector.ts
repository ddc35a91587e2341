/**
 * Applies a schedule's faults to a simulated cluster, each at its planned time and for its planned
 * duration. Can also end all faults. The trace records when each fault starts and ends.
 */
import type { Timer } from "@sagong/base";
import type { SimulatedMember } from "../member/simulated-member.ts";
import { findCoveredFault } from "./all-faults.ts";
import type { ScheduledFault } from "./fault.ts";
import {
  type DiskHealth,
  FaultContext,
  type FaultContextOptions,
  type Undo,
} from "./fault-context.ts";
import { describeUnfairness } from "./minority-limit.ts";

export class FaultInjector {
  /** Number of times that each fault has struck. */
  readonly struck: Record<string, number> = {};
  readonly #context: FaultContext;
  readonly #timers: Timer[] = [];
  readonly #active = new Set<() => void>();
  #pairs = 0;

  constructor(options: FaultContextOptions) {
    this.#context = new FaultContext(options);
  }

  /**
   * Schedules the faults. If the schedule is unfair or contains an unknown fault, throws before
   * applying any fault.
   */
  start(schedule: readonly ScheduledFault[]): void {
    const { world, members } = this.#context;
    const unfair = describeUnfairness(schedule, { members: members.length });
    if (unfair !== undefined) throw new Error(`Cannot inject a schedule: ${unfair}`);
    const known = schedule.map((planned) => ({ planned, fault: findCoveredFault(planned.fault) }));
    for (const { planned, fault } of known) {
      const begin = (): void => this.#activateFault(planned, fault.apply(this.#context, planned));
      this.#timers.push(world.after(Math.max(0, planned.atMs - world.nowMs), begin));
    }
  }

  /**
   * The state of a member's disk, which determines whether the member may stop itself or refuse to
   * restart.
   */
  standingOf(member: SimulatedMember): DiskHealth {
    return this.#context.standingOf(member);
  }

  /** Whether the member lost all of its data, and needs every other member to restore it. */
  wasEmptied(member: SimulatedMember): boolean {
    return this.#context.wasEmptied(member);
  }

  /**
   * Ends all faults and repairs links, disks and clocks. Starts members that are down. Paused
   * members resume at the planned time. Members whose flags a fault changed are restarted one at a
   * time. Healing is complete only when `isAtRest` is true.
   */
  heal(): void {
    for (const timer of this.#timers.splice(0)) timer.cancel();
    for (const end of this.#active) end();
    const { network, members } = this.#context;
    network.heal();
    this.#context.onHealed();
    for (const member of members) {
      member.disk.faults.clear();
      member.clock.setRate(1);
      this.#context.start(member);
    }
  }

  get isAtRest(): boolean {
    return this.#context.isAtRest;
  }

  #activateFault(planned: ScheduledFault, undo: Undo | void): void {
    const { world } = this.#context;
    const { fault, durationMs, parameters } = planned;
    this.struck[fault] = (this.struck[fault] ?? 0) + 1;
    const text = (): string => `${fault} ${JSON.stringify(parameters)}`;
    if (durationMs === 0) {
      world.trace.add({ kind: "fault", text });
      return undo?.();
    }
    const pair = ++this.#pairs;
    world.trace.add({ kind: "fault", text, pair, phase: "begin" });
    const end = (): void => {
      if (!this.#active.delete(end)) return;
      timer.cancel();
      world.trace.add({ kind: "fault", text, pair, phase: "end" });
      undo?.();
    };
    this.#active.add(end);
    const timer = world.after(durationMs, end);
  }
}
