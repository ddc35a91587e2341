/** `sagong plan`: predicts what an apply would do to objects, pods and nodes. Changes nothing. */
import { fieldChangeText } from "@sagong/api/patch";
import { isComplete, losesData, planManifests, type PlannedObject } from "@sagong/insight/fork";
import { type Command, type Style, styleOf } from "@sagong/base/terminal";
import {
  CommandError,
  type FileFlags,
  readManifests,
  requireFiles,
  type Session,
  throwAll,
} from "@sagong/client/session";
import { checkReportFormat, REPORT_OPTION, reportText } from "./output/report-format.ts";
import * as common from "../session/common-options.ts";
import { switchOption } from "../session/kubectl-flags.ts";
import { type SchedulerFlags, withSchedulerSettings } from "@sagong/apps/project";
import { SCHEDULER_CONFIG_OPTION } from "../session/common-options.ts";
import { objectCommand } from "../session/session.ts";
import { checkOutcome } from "./what-if/exit-codes.ts";
import { outcomeText } from "./what-if/outcome-text.ts";

interface PlanFlags extends FileFlags, SchedulerFlags {
  readonly output?: string;
  readonly strict: boolean;
}

export const planCommand: Command = objectCommand<PlanFlags>({
  name: "plan",
  description:
    "Show what apply would do to objects, pods and nodes, and what it would break. The changes are simulated on a copy in memory, and the cluster is not changed. Exit code 3: not everything would get ready. Exit code 4: data would be lost.",
  usage: "-f FILE [flags]",
  examples: [
    "sagong plan -f web.yaml",
    "sagong plan -f manifests/ -R",
    "sagong plan -f web.yaml --strict -o json",
    "cat web.yaml | sagong plan -f -",
  ],
  options: [
    SCHEDULER_CONFIG_OPTION,
    common.manifestFiles,
    REPORT_OPTION,
    common.recursive,
    switchOption("--strict", "also fail, with exit code 4, if something would break"),
  ],
  check: (words, flags) => {
    requireFiles(words, flags);
    checkReportFormat(flags.output);
  },
  run: (session, _words, flags) => plan(session, flags),
});

/** Plans all valid manifests. Reports the invalid manifests' errors at the end. */
async function plan(session: Session, flags: PlanFlags): Promise<void> {
  const { output } = flags;
  const { manifests, errors: unread } = await readManifests(flags, session.io);
  if (manifests.length === 0 && unread.length === 0)
    throw new CommandError("no objects passed to plan");
  const {
    objects,
    errors: failed,
    predict,
  } = await planManifests({ ...session, ...withSchedulerSettings(session, flags) }, manifests);
  const errors = [...unread, ...failed];
  const style = styleOf(session.io);
  if (output === undefined) session.io.out(objects.map((one) => objectText(one, style)).join(""));
  if (objects.some(({ outcome }) => outcome !== "unchanged") || output !== undefined) {
    const outcome = await predict();
    const completes = isComplete(outcome);
    const warning = completes
      ? ""
      : `${style.bad("The rollout would not complete: not everything would get ready.")}\n`;
    const loss = losesData(outcome)
      ? `${style.bad("The plan fails because it loses data. If you want that, apply it without a plan.")}\n`
      : "";
    const text = (): string => `\n${outcomeText(outcome, style)}${warning}${loss}`;
    session.io.out(reportText(output, { objects, ...outcome, isComplete: completes }, text));
    if (errors.length === 0) checkOutcome(outcome, { isStrict: flags.strict });
  }
  throwAll(errors);
}

const MAX_CHANGES = 10;

function objectText({ about, outcome, changes }: PlannedObject, style: Style): string {
  const more = changes.length - MAX_CHANGES;
  return [
    outcome === "unchanged"
      ? `${style.dim(`${about} would not change`)}\n`
      : `${style.strong(about)} would be ${outcome}\n`,
    ...changes.slice(0, MAX_CHANGES).map((change) => `  ${fieldChangeText(change)}\n`),
    more > 0 ? `  and ${more} more fields (sagong diff shows all)\n` : "",
  ].join("");
}
