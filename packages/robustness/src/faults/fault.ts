/**
 * Types for the fault catalogue, which has one entry per item in the fault matrix. A fault is
 * planned randomly as plain data, which can be printed, replayed and reduced. Applying a fault to a
 * simulated cluster uses only this data and the cluster's state.
 */
import type { Random } from "@sagong/base";
import type { SimulatedMember } from "../member/simulated-member.ts";
import { randomBetween } from "../traffic/random-choices.ts";
import type { FaultContext, Undo } from "./fault-context.ts";

/** In the same order as in the matrix. */
export const FAULT_GROUPS = [
  "process",
  "network",
  "clock",
  "disk-errors",
  "disk-lies",
  "membership",
  "snapshot",
  "storage-work",
  "service",
  "versions",
] as const;

export type FaultGroup = (typeof FAULT_GROUPS)[number];

export type Fault = CoveredFault | UncoveredFault;

interface FaultEntry {
  readonly group: FaultGroup;
  /** A unique name in kebab-case. */
  readonly name: string;
  /** The matrix items that the fault covers, named as in the matrix. */
  readonly items: readonly string[];
}

export interface UncoveredFault extends FaultEntry {
  /** Says why the item is not covered, and names the most similar covered fault. */
  readonly isCovered: string;
}

export interface CoveredFault extends FaultEntry {
  readonly isCovered: true;
  /**
   * The store's guarantee during this fault, beyond the guarantees that always apply
   * (docs/store/guarantees.md).
   */
  readonly promise: string;
  /**
   * Set if the fault removes data that a member's disk had confirmed, or makes the disk lie; see
   * minority-limit.ts. The parameter `member` is then the number of the affected member.
   */
  readonly damages?: true;
  /** Minimum number of members for this fault. */
  readonly membersMin?: number;
  readonly plan: (random: Random, setting: PlanContext) => PlannedFault;
  /** Starts the fault. Returns a function that ends it, or nothing if it ends immediately. */
  readonly apply: (context: FaultContext, planned: ScheduledFault) => Undo | void;
}

export interface PlanContext {
  /** Number of members. */
  readonly members: number;
  /** Zero-based numbers of the members that may be damaged. These members are always a minority. */
  readonly damageable: readonly number[];
}

export type PlannedFault = Pick<ScheduledFault, "durationMs" | "parameters">;

/** The parameters of a fault that may strike any member. */
export function pickAnyMember(
  random: Random,
  { members }: PlanContext,
): { readonly member: number } {
  return { member: randomBetween(random, [0, members - 1]) };
}

// ── Reading plans, which may come from a file ───────────────────────────────────────────────────

export function numberParameter({ fault, parameters }: ScheduledFault, name: string): number {
  const value = parameters[name];
  if (typeof value === "number") return value;
  throw new Error(`Cannot apply ${fault}: ${name} is ${String(value)}, expected a number`);
}

export function textParameter({ fault, parameters }: ScheduledFault, name: string): string {
  const value = parameters[name];
  if (typeof value === "string") return value;
  throw new Error(`Cannot apply ${fault}: ${name} is ${String(value)}, expected a text`);
}

/** The current leader if the parameter `leader` is set. Otherwise the member with the planned number. */
export function leaderOrMember(context: FaultContext, planned: ScheduledFault): SimulatedMember {
  const leader = isParameterSet(planned, "leader") ? context.leader : undefined;
  return leader ?? context.member(numberParameter(planned, "member"));
}

export function isParameterSet({ parameters }: ScheduledFault, name: string): boolean {
  return parameters[name] === true;
}

/** A fault in a schedule, as plain data. */
export interface ScheduledFault {
  readonly fault: string;
  readonly atMs: number;
  readonly durationMs: number;
  readonly parameters: Readonly<Record<string, unknown>>;
}
