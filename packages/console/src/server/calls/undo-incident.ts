/** Plans and applies the undo of all changes since a time. */
import { createHash } from "node:crypto";
import { isApiError } from "@sagong/api";
import { fieldChangeText } from "@sagong/api/patch";
import { ObjectError, planUndoSince, undoSince, type UndoSincePlan } from "@sagong/client/objects";
import { predictUndo } from "@sagong/insight/fork";
import type { IncidentPlan, IncidentRequest, IncidentStep } from "../../protocol/timeline.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/** Maximum length of a shown value. Long enough that users see what they agree to. */
const MAX_VALUE_LENGTH = 2_000;

/** Changes nothing. */
export async function planIncidentUndo(
  request: IncidentRequest,
  cluster: ClusterAccess,
): Promise<IncidentPlan> {
  const plan = await readPlan(request, cluster);
  const { session } = cluster;
  const shown = { ...plan, steps: shownSteps(plan), digest: digestOf(plan) };
  if (plan.isRefused || plan.steps.length === 0) return shown;
  try {
    await undoSince(session.calls, plan, { dryRun: true });
  } catch (error) {
    if (!(error instanceof ObjectError)) throw error;
    return { ...shown, refusal: error.message };
  }
  try {
    return { ...shown, outcome: await predictUndo(session, plan.steps) };
  } catch (error) {
    if (!isApiError(error)) throw error;
    const note = `the effect on pods cannot be predicted: ${error.message}`;
    return { ...shown, notes: [...plan.notes, note] };
  }
}

/** Applies the undo, if it is still what the user has seen. */
export async function undoIncident(
  { digest, ...request }: IncidentRequest & Pick<IncidentPlan, "digest">,
  cluster: ClusterAccess,
): Promise<{ readonly revision: number }> {
  const plan = await readPlan(request, cluster);
  if (digestOf(plan) !== digest)
    throw new ObjectError("nothing was changed: the plan is different now, so look at it again");
  return { revision: await undoSince(cluster.session.calls, plan) };
}

async function readPlan(request: IncidentRequest, cluster: ClusterAccess): Promise<UndoSincePlan> {
  const { sinceMs, by, namespace, except, force, deleteData } = request;
  if (!Number.isSafeInteger(sinceMs) || Number.isNaN(new Date(sinceMs).getTime()))
    throw new ObjectError(`sinceMs is ${String(sinceMs)}, expected a time in milliseconds`);
  const since = new Date(sinceMs).toISOString();
  // The incident may concern a custom kind that is newer than the console.
  const session = await cluster.refresh();
  return planUndoSince(session, { since, by, namespace, except, force, deleteData });
}

/** The steps without their objects, which contain the values of secrets. */
function shownSteps({ steps }: UndoSincePlan): readonly IncidentStep[] {
  return steps.map(({ about, namespace, action, changes, notes, loss }) => {
    const fields = changes.map((change) => fieldChangeText(change, MAX_VALUE_LENGTH));
    return { about, namespace, action, fields, notes, loss };
  });
}

function digestOf(plan: UndoSincePlan): string {
  const uids = plan.steps.map(({ current }) => current?.metadata.uid);
  const text = JSON.stringify([shownSteps(plan), plan.conflicts, uids]);
  return createHash("sha256").update(text).digest("hex");
}
