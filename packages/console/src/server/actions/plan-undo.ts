/** Plans the undo of one change, or of all since a time, with the code of `sagong undo`. */
import { keyOf } from "@sagong/api";
import { formatCount } from "@sagong/base";
import {
  authorText,
  ObjectError,
  type ObjectSession,
  planUndo,
  planUndoSince,
  undo,
  undoContents,
  undoSince,
} from "@sagong/client/objects";
import { predictUndo } from "@sagong/insight/fork";
import type { Intents } from "../../protocol/actions.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { restartNotes } from "./data-notes.ts";
import {
  contentOf,
  type Plan,
  type PlannedStep,
  type Planning,
  refusalOf,
  stepOf,
} from "./plan.ts";

const CONFLICTS = "The undo would overwrite later changes.";

export async function planChangeUndo(
  { place, revision, force }: Intents["undo"],
  planning: Planning,
): Promise<Plan> {
  if (!Number.isSafeInteger(revision))
    throw new ObjectError(`revision is ${revision}, expected a whole number`);
  const target = await planning.locate(place);
  const plan = await planUndo(planning.session, target, { only: revision });
  const { undone, changes, notes, conflicts = [] } = plan;
  const step = { ...stepOf(plan, changes), notes };
  const run = async (session: ObjectSession, dryRun: boolean): Promise<Plan> => {
    await undo(session, plan, { dryRun });
    const contents = await undoContents(session, plan, { dryRun });
    const steps: PlannedStep[] = [step];
    for await (const { resource, object, ...result } of contents.objects)
      steps.push({ ...stepOf({ resource, key: keyOf(object) }, []), ...result });
    return { steps, notes: [...contents.notes, ...(await restartNotes(session, plan))] };
  };
  return {
    ...(await run(planning.session, true)),
    summary: undone && `This undoes what ${authorText(undone)} ${undone.what}.`,
    conflicts: conflicts.map((text) => ({ about: step.about, text })),
    refusal: conflicts.length > 0 && !force ? CONFLICTS : undefined,
    write: (session) => run(session(), false),
  };
}

export async function planIncidentUndo(
  { sinceMs, by, namespace, except, force, deleteData }: Intents["undoSince"],
  planning: Planning,
  cluster: ClusterAccess,
): Promise<Plan> {
  if (!Number.isSafeInteger(sinceMs) || Number.isNaN(new Date(sinceMs).getTime()))
    throw new ObjectError(`the time is ${sinceMs}, expected one such as 2026-01-31 14:00:00`);
  await cluster.refresh(); // The incident may concern a custom kind that is newer than the console.
  const { session } = planning;
  const since = new Date(sinceMs).toISOString();
  const plan = await planUndoSince(session, { since, by, namespace, except, force, deleteData });
  const { count, users, conflicts, spared, notes } = plan;
  const steps = plan.steps.map(({ resource, object, current, changes, ...own }): PlannedStep => {
    const step = { ...stepOf({ resource, key: keyOf(object), current }, changes), ...own };
    if (own.action === "delete") return { ...step, action: "delete", basis: contentOf(object) };
    return { ...step, action: current ? "change" : "create" };
  });
  const refusal = plan.isRefused
    ? CONFLICTS
    : await undoSince(session.calls, plan, { dryRun: true }).then(() => undefined, refusalOf);
  const subject = `${formatCount(count, "change")} of ${users.join(", ")}`;
  return {
    steps,
    conflicts,
    spared,
    notes,
    summary:
      count > 0 ? `${subject}. All steps happen together.` : "Nothing has changed since then.",
    refusal,
    predict: steps.length > 0 ? () => predictUndo(session, plan.steps) : undefined,
    write: async (writer) => {
      await undoSince(writer().calls, plan);
      const outcome = plan.isPartial ? "Partly undone" : "Undone";
      return {
        summary: `${outcome}. The undo is one change, which you can take back in the same way.`,
      };
    },
  };
}
