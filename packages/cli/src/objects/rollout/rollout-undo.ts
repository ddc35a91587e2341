/** `sagong rollout undo`: returns to an earlier revision. */
import type { Stored } from "@sagong/api";
import type { Integer } from "@sagong/api/codec";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import { keyIn, formatObjectName } from "@sagong/client/objects";
import type { Command } from "@sagong/base/terminal";
import { checkSelection, type SelectionFlags } from "../choose-objects.ts";
import * as common from "../../session/common-options.ts";
import { dryRunSuffix, parseDryRun } from "../../session/dry-run.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { option, parseRevision } from "../../session/kubectl-flags.ts";
import { objectCommand } from "../../session/session.ts";
import { planRestore, skippedText } from "./restore-revision.ts";
import { revisionsOf, revisionText } from "./revisions.ts";
import {
  CHOICE_OPTIONS,
  forEachRollout,
  isDeployment,
  type RolloutObject,
} from "./rollout-objects.ts";

interface UndoFlags extends SelectionFlags {
  readonly toRevision: Integer;
  readonly dryRun: string;
}

export const rolloutUndo: Command = objectCommand<UndoFlags>({
  name: "rollout undo",
  writes: true,
  description: "Restore the pod template of an earlier revision of a deployment.",
  usage: "(TYPE NAME | TYPE/NAME…) [flags]",
  examples: [
    "sagong rollout undo deployment/web",
    "sagong rollout undo deploy/web --to-revision=3",
    "sagong rollout undo deploy/web --dry-run=client",
  ],
  optionals: { "--dry-run": "client" },
  options: [
    option("--to-revision <n>", "revision to restore; 0: the previous one", parseRevision, 0),
    common.dryRun,
    ...CHOICE_OPTIONS,
  ],
  check: (words, flags) => {
    checkSelection({ words, flags, verb: "undo" });
    if (flags.toRevision < 0) {
      throw new CommandError(`revision must be a positive integer: ${flags.toRevision}`);
    }
    parseDryRun(flags.dryRun);
  },
  run: (session, words, flags) =>
    forEachRollout(session, { words, flags, verb: "rollout undo" }, (rolled) =>
      undo(session, rolled, flags),
    ),
});

async function undo(
  session: Session,
  { resource, namespace, name, object }: RolloutObject,
  flags: UndoFlags,
): Promise<void> {
  const { calls, io } = session;
  const shown = formatObjectName(resource, name);
  if (!isDeployment(resource)) {
    throw new CommandError(`cannot undo ${shown}: only deployments are supported`);
  }
  const dryRun = parseDryRun(flags.dryRun);
  const deployment = object as Stored<Deployment>; // The resource determines the type.
  const revisions = await revisionsOf(session, deployment);
  const { patch, replicaSet } = planRestore(deployment, revisions, flags.toRevision);
  if (dryRun === "client") {
    io.out(`${shown} ${revisionText(replicaSet)}${dryRunSuffix(dryRun)}\n`);
    return;
  }
  if (patch) {
    const key = keyIn(namespace, { resource, name });
    await calls.patch(resource, key, { type: "json", patch, dryRun: dryRun === "server" });
  }
  const what = patch ? "rolled back" : skippedText(replicaSet);
  io.out(`${shown} ${what}${dryRunSuffix(dryRun)}\n`);
}
