/**
 * The plans that one agent has seen and applied, in memory. An agent often signs in as the person who
 * runs it, so its changes are known by their revisions, and not by their user.
 */
import { type Random, randomId } from "@sagong/base";
import { ObjectError, type ObjectSession, planUndoSince, undoSince } from "@sagong/client/objects";
import type { AnswerMask } from "@sagong/insight/secrets";
import { type PlannedWrite, writtenName } from "./planned-write.ts";
import { writePlan } from "./write-plan.ts";

interface ShownPlan {
  readonly writes: readonly PlannedWrite[];
  /** Wall-clock time, which also passes while a laptop sleeps. */
  readonly shownMs: number;
}

interface AppliedPlan {
  readonly revision: number;
  /** Undefined unless all objects are in one namespace. */
  readonly namespace: string | undefined;
  /** Revision of its undo. */
  undoneAt?: number;
}

const MAX_SHOWN = 20;
const MAX_APPLIED = 1_000;
/** A prediction also depends on nodes and other objects, which are not compared. */
const PLAN_MINUTES = 15;

export class AgentChanges {
  readonly #random: Random;
  readonly #shown = new Map<string, ShownPlan>();
  readonly #applied = new Map<string, AppliedPlan>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** Ids are random, so that one from before a restart names no other plan. */
  createPlanId(): string {
    return `plan-${randomId(this.#random).toString(36)}`;
  }

  addShown(planId: string, plan: ShownPlan): void {
    dropOldest(this.#shown.set(planId, plan), MAX_SHOWN);
  }

  async apply(session: ObjectSession, planId: string, secrets: AnswerMask): Promise<object> {
    const plan = this.#shown.get(planId);
    this.#shown.delete(planId);
    if (!plan || session.clock.wallMs() - plan.shownMs > PLAN_MINUTES * 60_000)
      throw new ObjectError(
        `planId "${planId}": expected one of the last ${MAX_SHOWN} plans, unused and at most ${PLAN_MINUTES} minutes old: plan again`,
      );
    for (const { target, live } of plan.writes) secrets.add(target.object, live);
    const revision = await writePlan(session, plan.writes);
    const written = plan.writes.filter(({ request }) => request);
    const [first, ...others] = new Set(written.map(({ target }) => target.namespace));
    const namespace = others.length === 0 ? first : undefined;
    if (revision !== undefined)
      dropOldest(this.#applied.set(planId, { revision, namespace }), MAX_APPLIED);
    return { applied: written.map(writtenName), revision, canUndo: revision !== undefined };
  }

  async undo(session: ObjectSession, planId: string, secrets: AnswerMask): Promise<object> {
    const applied = this.#applied.get(planId);
    if (!applied || applied.undoneAt !== undefined)
      throw new ObjectError(
        `planId "${planId}": expected a plan that this process has applied on Sagong's API server, and has not undone`,
      );
    const ignoredRevisions = [...this.#applied.values()].flatMap(({ revision, undoneAt }) =>
      undoneAt ? [revision, undoneAt] : [],
    );
    const plan = await planUndoSince(session, {
      ...applied,
      since: String(applied.revision - 1),
      ignoredRevisions,
    });
    const { count, conflicts, steps, spared, notes } = plan;
    if (count === 0)
      throw new ObjectError(
        `nothing was changed: revision ${applied.revision} is not in the history`,
      );
    // The texts of conflicts quote pieces of values, which cannot be hidden.
    const changed = [...new Set(conflicts.map(({ about }) => about))].join(", ");
    if (plan.isRefused)
      throw new ObjectError(
        `nothing was changed: the undo would overwrite later changes of ${changed}: see history`,
      );
    for (const { object, current } of steps) secrets.add(object, current);
    applied.undoneAt = await undoSince(session.calls, plan);
    const undone = steps.map(({ about, namespace, action, changes }) => ({
      about,
      namespace,
      action,
      changes,
    }));
    return { undone, spared, notes: [...notes, ...steps.flatMap((step) => step.notes)] };
  }
}

function dropOldest(plans: Map<string, unknown>, limit: number): void {
  for (const id of [...plans.keys()].slice(0, -limit)) plans.delete(id);
}
