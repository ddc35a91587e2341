/** `sagong undo`: restores an earlier state of an object. */
import { fieldChangeText } from "@sagong/api/patch";
import { escapeLine } from "@sagong/base";
import {
  authorText,
  keyIn,
  planUndo,
  formatObjectName,
  undo,
  undoContents,
  type UndoPlan,
} from "@sagong/client/objects";
import { parseWholeNumber } from "../command-line.js";
import type { Command } from "../terminal.js";
import { parseNamedObject } from "./history/named-object.js";
import * as common from "./session/common-options.js";
import { dryRunSuffix, parseDryRun } from "./session/dry-run.js";
import { CommandError } from "./session/errors.js";
import { option } from "./session/kubectl-flags.js";
import { objectCommand, type Session } from "./session/session.js";

/** Maximum length of a printed value. Long enough that users see what they agree to. */
const MAX_LENGTH = 2_000;

interface UndoFlags {
  readonly to?: number;
  readonly at?: string;
  readonly dryRun: string;
}

export const undoCommand: Command = objectCommand<UndoFlags>({
  name: "undo",
  description:
    "Restore an object to its state before its last change, or at an earlier time. A deleted object is created again, and a deleted namespace with its objects.",
  usage: "TYPE/NAME [--to REVISION | --at WHEN] [flags]",
  examples: [
    "sagong undo deployment/web",
    "sagong undo deployment/web --at 2h --dry-run",
    "sagong undo configmap/settings --to 4711",
    "sagong undo namespace/shop --dry-run",
  ],
  optionals: { "--dry-run": "server" },
  options: [
    option(
      "--to <revision>",
      "restore the state after this revision of `sagong history`",
      parseWholeNumber,
    ),
    option("--at <when>", "restore the state at this time: 10m (ago), 2026-01-31T14:00:00Z"),
    common.dryRun,
  ],
  check: (words, flags) => {
    if (words.length === 0) {
      throw new CommandError(
        'name an object: expected TYPE/NAME, as in "sagong undo deployment/web"',
      );
    }
    if (flags.to !== undefined && flags.at !== undefined) {
      throw new CommandError("--to and --at cannot be combined");
    }
    parseDryRun(flags.dryRun);
  },
  run,
});

async function run(session: Session, words: readonly string[], flags: UndoFlags): Promise<void> {
  const { io } = session;
  const { resource, name } = parseNamedObject(session, words, "undo");
  const key = keyIn(session.namespace, { resource, name });
  const plan = await planUndo(session, { resource, key }, flags);
  io.out(planText(plan));
  const shown = formatObjectName(resource, name);
  if (!plan.isNew && plan.changes.length === 0) {
    io.out(`${shown} unchanged\n`);
    return;
  }
  const dryRun = parseDryRun(flags.dryRun);
  if (dryRun !== "client") await undo(session, plan, { dryRun: dryRun === "server" });
  io.out(`${shown} ${plan.isNew ? "created" : "configured"}${dryRunSuffix(dryRun)}\n`);
  if (plan.contentsAt !== undefined) await restoreContents(session, plan, dryRun !== "none");
}

async function restoreContents(session: Session, plan: UndoPlan, dryRun: boolean): Promise<void> {
  const { io } = session;
  const { objects, notes } = await undoContents(session, plan, { dryRun });
  let faults = 0;
  for await (const { resource, object, notes: own, fault } of objects) {
    const shown = formatObjectName(resource, object.metadata.name ?? "");
    if (fault === undefined) io.out(`${shown} created${dryRun ? " (dry run)" : ""}\n`);
    else io.err(`${shown} was not created again: ${fault}\n`);
    if (fault !== undefined) faults++;
    for (const note of own) io.out(`  ${note}\n`);
  }
  for (const note of notes) io.out(`${note}\n`);
  if (faults === 0) return;
  throw new CommandError(
    `${faults} of the objects were not created again: remove the cause, then run "sagong undo TYPE/NAME --at ${plan.contentsAt}" for each`,
  );
}

function planText({ undone, isNew, changes, notes }: UndoPlan): string {
  const time = undone?.time === undefined ? "" : ` at ${undone.time}`;
  return [
    ...(undone ? [`Undoing what ${authorText(undone)} ${undone.what}${time}:`] : []),
    ...(isNew
      ? ["  it is created again"]
      : changes.map((one) => `  ${fieldChangeText(one, MAX_LENGTH)}`)),
    ...notes.map((note) => `  ${note}`),
  ]
    .map((line) => `${escapeLine(line)}\n`)
    .join("");
}
