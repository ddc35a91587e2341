/** `sagong undo --since`: shows the plan, asks, and takes back all changes as one. */
import { isApiError } from "@sagong/api";
import { formatCount } from "@sagong/base";
import { askYesOrNo, canAsk, styleOf } from "@sagong/base/terminal";
import { planUndoSince, undoSince, type UndoSincePlan } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import type { Outcome } from "@sagong/insight/fork";
import { parseDryRun } from "../../session/dry-run.ts";
import { reportText } from "../output/report-format.ts";
import { undoPlanText } from "./undo-plan-text.ts";

export interface IncidentFlags {
  readonly by?: string;
  readonly allNamespaces: boolean;
  readonly except?: readonly string[];
  readonly force: boolean;
  readonly deleteData: boolean;
  readonly yes: boolean;
  readonly dryRun: string;
  readonly output?: string;
}

export async function undoIncident(
  session: Session,
  since: string,
  flags: IncidentFlags,
): Promise<void> {
  const { io, calls } = session;
  const { allNamespaces: hasNamespace, by, except, force, deleteData, output } = flags;
  const namespace = hasNamespace ? undefined : session.namespace;
  const plan = await planUndoSince(session, { since, by, namespace, except, force, deleteData });
  const say = (text: string): void => (output === undefined ? io.out(text) : undefined);
  say(undoPlanText(plan, { since, hasNamespace, style: styleOf(io) }));
  const dryRun = parseDryRun(flags.dryRun);
  let outcome: Outcome | undefined;
  let revision: number | undefined;
  try {
    if (plan.steps.length === 0) {
      if (plan.isPartial) throw partialError(plan);
      return say(nothingText(plan, { by, namespace }));
    }
    // The server checks every step before the user is asked.
    if (dryRun !== "client" || plan.isRefused) await undoSince(calls, plan, { dryRun: true });
    outcome = await predict(session, plan, say);
    if (dryRun !== "none") return say("\nNothing was changed (dry run).\n");
    if (!flags.yes) await requireConsent(session, plan, output === undefined);
    revision = await undoSince(calls, plan);
    say(doneText(session, plan, { revision, namespace }));
    if (plan.isPartial) throw partialError(plan);
  } finally {
    const steps = plan.steps.map(
      ({ object: _new, current: _old, resource: _type, ...step }) => step,
    );
    const report = { ...plan, steps, outcome, isApplied: revision !== undefined, revision };
    io.out(reportText(output, report, () => ""));
  }
}

function partialError({ spared }: UndoSincePlan): CommandError {
  const cure =
    spared.length > 0
      ? "add --delete-data, or name the kept objects with --except"
      : "see the notes of the plan";
  return new CommandError(`not everything is undone: ${cure}`);
}

/** Prints the effect on pods. Undefined if the user may not read enough to predict it. */
async function predict(
  session: Session,
  { steps }: UndoSincePlan,
  say: (text: string) => void,
): Promise<Outcome | undefined> {
  // Imported late: the undo of one object needs no copy of the cluster.
  const [{ predictUndo }, { outcomeText }] = await Promise.all([
    import("@sagong/insight/fork"),
    import("../what-if/outcome-text.ts"),
  ]);
  try {
    const outcome = await predictUndo(session, steps);
    say(`\n${outcomeText(outcome, styleOf(session.io))}`);
    return outcome;
  } catch (error) {
    if (!isApiError(error)) throw error;
    session.calls.warn(`the effect on pods cannot be predicted: ${error.message}`);
    return undefined;
  }
}

async function requireConsent(
  { io }: Session,
  { steps }: UndoSincePlan,
  isPlanShown: boolean,
): Promise<void> {
  if (!canAsk(io) || !isPlanShown)
    throw new CommandError("nothing was changed: to apply this plan without a question, add --yes");
  const loss = steps.some((step) => step.loss !== undefined) ? ", and destroy this data" : "";
  if (!(await askYesOrNo(`\nChange ${formatCount(steps.length, "object")}${loss}?`, io)))
    throw new CommandError("nothing was changed");
}

function nothingText(
  { count }: UndoSincePlan,
  { by, namespace }: { readonly by: string | undefined; readonly namespace: string | undefined },
): string {
  if (count > 0) return "\nNothing to undo: no object would change.\n";
  const author = by === undefined ? "" : ` of ${by}`;
  const place = namespace === undefined ? "" : ` in the namespace ${namespace}`;
  return `Nothing to undo: no changes${author} were found${place} since then, among the objects that you may list.\n`;
}

function doneText(
  { io }: Session,
  { steps, isPartial }: UndoSincePlan,
  { revision, namespace }: { readonly revision: number; readonly namespace: string | undefined },
): string {
  const { good, warn, command } = styleOf(io);
  const place = namespace === undefined ? "-A" : `-n ${namespace}`;
  const again = command(`sagong undo --since ${revision - 1} ${place}`);
  return `\n${isPartial ? warn("Partly undone") : good("Undone")}: ${formatCount(steps.length, "object")} changed at revision ${revision}.\nTo take this back: ${again}\n`;
}
