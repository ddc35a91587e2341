/** `sagong undo`: restores an earlier state of an object, or takes back all changes since a time. */
import { fieldChangeText } from "@sagong/api/patch";
import { escapeLine } from "@sagong/base";
import {
  authorText,
  findColleagueChanges,
  formatObjectName,
  keyIn,
  planUndo,
  undo,
  undoContents,
  type UndoPlan,
} from "@sagong/client/objects";
import {
  askYesOrNo,
  canAsk,
  type Command,
  errStyleOf,
  type Style,
  styleOf,
} from "@sagong/base/terminal";
import { parseWholeNumber } from "../command-line.ts";
import { parseNamedObject } from "./history/named-object.ts";
import { checkReportFormat, REPORT_OPTION, reportText } from "./output/report-format.ts";
import { type IncidentFlags, undoIncident } from "./history/undo-incident.ts";
import { MAX_VALUE_LENGTH } from "./history/undo-plan-text.ts";
import * as common from "../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../session/dry-run.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { collectCommaSeparated, option, switchOption } from "../session/kubectl-flags.ts";
import { objectCommand } from "../session/session.ts";

interface UndoFlags extends IncidentFlags {
  readonly to?: number;
  readonly at?: string;
  readonly since?: string;
}

export const undoCommand: Command = objectCommand<UndoFlags>({
  name: "undo",
  writes: true,
  description:
    "Restore an object to its state before its last change, or at an earlier time. A deleted object is created again, and a deleted namespace with its objects. With --since, take back all changes since a time, with a plan first and as one change.",
  usage: "TYPE/NAME [--to REVISION | --at WHEN] | --since WHEN [--by USER] [flags]",
  examples: [
    "sagong undo deployment/web",
    "sagong undo deployment/web --at 2h --dry-run",
    "sagong undo configmap/settings --to 4711",
    "sagong undo namespace/shop --dry-run",
    "sagong undo --since 20m --by dave -n shop",
  ],
  optionals: { "--dry-run": "server" },
  options: [
    option(
      "--to <revision>",
      "restore the state after this revision of `sagong history`",
      parseWholeNumber,
    ),
    option("--at <when>", "restore the state at this time: 10m (ago), 2026-01-31T14:00:00Z"),
    option("--since <when>", "undo all later changes: 10m (ago), 2026-01-31T14:00:00Z, a revision"),
    option("--by <user>", "with --since: undo only the changes of this user"),
    common.allNamespaces,
    option(
      "--except <object>",
      "with --since: leave this [NAMESPACE/]TYPE/NAME as it is",
      collectCommaSeparated,
    ),
    switchOption("--force", "with --since: overwrite later changes of the same fields"),
    switchOption("--delete-data", "with --since: also delete new claims, volumes and namespaces"),
    switchOption("-y, --yes", "do not ask"),
    common.dryRun,
    REPORT_OPTION,
  ],
  check: checkCommandLine,
  run: (session, words, flags) =>
    flags.since === undefined
      ? undoObject(session, words, flags)
      : undoIncident(session, flags.since, flags),
});

function checkCommandLine(words: readonly string[], flags: UndoFlags): void {
  const { to, at, since, by, except, allNamespaces, force, deleteData } = flags;
  parseDryRun(flags.dryRun);
  checkReportFormat(flags.output);
  if (since !== undefined) {
    if (words.length === 0 && to === undefined && at === undefined) return;
    throw new CommandError(
      "--since undoes the changes of all objects: expected no object, --to or --at",
    );
  }
  if (words.length === 0) {
    throw new CommandError(
      'name an object or a time, as in "sagong undo deployment/web" or "sagong undo --since 10m"',
    );
  }
  if (to !== undefined && at !== undefined)
    throw new CommandError("--to and --at cannot be combined");
  if (by !== undefined || except !== undefined || allNamespaces || force || deleteData)
    throw new CommandError("--by, -A, --except, --force and --delete-data need --since");
}

async function undoObject(
  session: Session,
  words: readonly string[],
  flags: UndoFlags,
): Promise<void> {
  const { io } = session;
  const { resource, name } = parseNamedObject(session, words, "undo");
  const key = keyIn(session.namespace, { resource, name });
  const plan = await planUndo(session, { resource, key }, flags);
  const { isNew, changes, notes, contentsAt } = plan;
  const say = (text: string): void => (flags.output === undefined ? io.out(text) : undefined);
  say(planText(plan, styleOf(io)));
  const about = formatObjectName(resource, name);
  const outcome = isNew ? "created" : changes.length > 0 ? "configured" : "unchanged";
  const dryRun = outcome === "unchanged" ? "none" : parseDryRun(flags.dryRun);
  if (outcome !== "unchanged" && dryRun !== "client") {
    if (dryRun === "none" && !flags.yes && canAsk(io)) await askAboutColleagues(session, plan);
    await undo(session, plan, { dryRun: dryRun === "server" });
  }
  say(`${about} ${styleOf(io).good(outcome)}${dryRunSuffix(dryRun)}\n`);
  const { contents, unread } = await restoreContents(session, plan, {
    dryRun: dryRun !== "none",
    say,
  });
  const isApplied = outcome !== "unchanged" && dryRun === "none";
  if (isApplied) await warnOfOldValues(session, plan);
  const report = { about, namespace: key.namespace, outcome, changes, notes, contents, isApplied };
  io.out(reportText(flags.output, report, () => ""));
  if (unread.length > 0)
    throw new CommandError(
      `not everything is undone: ${unread.join(", ")} cannot be read as they were`,
    );
  const faults = contents.filter(({ fault }) => fault !== undefined).length;
  if (faults === 0) return;
  throw new CommandError(
    `${faults} of the objects were not created again: remove the cause, then run "sagong undo TYPE/NAME --at ${contentsAt}" for each`,
  );
}

/** A container reads its variables only when it starts. */
async function warnOfOldValues(session: Session, { resource, key }: UndoPlan): Promise<void> {
  if (resource.group !== "" || !["ConfigMap", "Secret"].includes(resource.kind)) return;
  const { Inquiry } = await import("@sagong/insight/inquiry");
  const names = await new Inquiry(session).staleWorkloads(resource, key);
  if (names.length === 0) return;
  const line = `To get the restored values into their variables, restart the pods of: ${names.join(", ")}`;
  session.io.err(`${errStyleOf(session.io).warn(escapeLine(line))}\n`);
}

async function askAboutColleagues({ calls, io }: Session, plan: UndoPlan): Promise<void> {
  const theirs = await findColleagueChanges(calls, plan);
  if (theirs.length === 0) return;
  const users = [...new Set(theirs.map(({ user = "an unknown user" }) => user))].join(", ");
  const warning = errStyleOf(io).warn(escapeLine(`This takes back the work of ${users}.`));
  if (await askYesOrNo(`${warning} Continue?`, io)) return;
  throw new CommandError(
    'nothing was changed: to undo only your own changes, type "sagong undo --since WHEN --by USER"',
  );
}

interface RestoredContent {
  readonly about: string;
  readonly notes: readonly string[];
  readonly fault: string | undefined;
}

/** Restores the objects of a namespace or of a definition. */
async function restoreContents(
  session: Session,
  plan: UndoPlan,
  { dryRun, say }: { readonly dryRun: boolean; readonly say: (text: string) => void },
): Promise<{ readonly contents: readonly RestoredContent[]; readonly unread: readonly string[] }> {
  const { io } = session;
  const { objects, notes, unread = [] } = await undoContents(session, plan, { dryRun });
  const contents: RestoredContent[] = [];
  for await (const { resource, object, notes: own, fault } of objects) {
    const about = formatObjectName(resource, object.metadata.name ?? "");
    contents.push({ about, notes: own, fault });
    if (fault !== undefined) io.err(`${about} was not created again: ${fault}\n`);
    else say(`${about} ${styleOf(io).good("created")}${dryRun ? " (dry run)" : ""}\n`);
    for (const note of own) say(`  ${note}\n`);
  }
  for (const note of notes) say(`${note}\n`);
  return { contents, unread };
}

function planText({ undone, isNew, changes, notes }: UndoPlan, { strong, warn }: Style): string {
  const time = undone?.time === undefined ? "" : ` at ${undone.time}`;
  return [
    ...(undone ? [strong(`Undoing what ${authorText(undone)} ${undone.what}${time}:`)] : []),
    ...(isNew
      ? ["  it is created again"]
      : changes.map((one) => `  ${fieldChangeText(one, MAX_VALUE_LENGTH)}`)),
    ...notes.map((note) => `  ${warn(note)}`),
  ]
    .map((line) => `${escapeLine(line)}\n`)
    .join("");
}
