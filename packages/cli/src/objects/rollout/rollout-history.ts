/** `sagong rollout history`: shows the revisions of a deployment, or one of them. */
import type { Integer } from "@sagong/api/codec";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import { formatObjectName } from "@sagong/client/objects";
import type { Command } from "@sagong/base/terminal";
import { checkSelection, type SelectionFlags } from "../choose-objects.ts";
import { parseResultFormat } from "../output/output-format.ts";
import { printObjects } from "../output/print-objects.ts";
import * as common from "../../session/common-options.ts";
import { CommandError, type Session } from "@sagong/client/session";
import { option, parseRevision } from "../../session/kubectl-flags.ts";
import { objectCommand } from "../../session/session.ts";
import { historyText, revisionAt, revisionsOf, revisionText } from "./revisions.ts";
import {
  CHOICE_OPTIONS,
  forEachRollout,
  isDeployment,
  type RolloutObject,
} from "./rollout-objects.ts";

interface HistoryFlags extends SelectionFlags {
  readonly revision: Integer;
  readonly output?: string;
}

export const rolloutHistory: Command = objectCommand<HistoryFlags>({
  name: "rollout history",
  description: "List the revisions of a deployment, or show the pod template of one.",
  usage: "(TYPE NAME | TYPE/NAME…) [flags]",
  examples: [
    "sagong rollout history deployment/web",
    "sagong rollout history deploy/web --revision=2",
  ],
  options: [
    option("--revision <n>", "revision to show; 0: list all", parseRevision, 0),
    common.output,
    ...CHOICE_OPTIONS,
  ],
  check: (words, flags) => {
    checkSelection({ words, flags, verb: "show" });
    if (flags.revision < 0) {
      throw new CommandError(`revision must be a positive integer: ${flags.revision}`);
    }
    parseResultFormat(flags.output);
  },
  run: (session, words, flags) =>
    forEachRollout(session, { words, flags, verb: "rollout history" }, (rolled) =>
      showHistory(session, rolled, flags),
    ),
});

async function showHistory(
  session: Session,
  { resource, name, object }: RolloutObject,
  { revision, output }: HistoryFlags,
): Promise<void> {
  const { io, resources } = session;
  if (!isDeployment(resource)) {
    throw new CommandError(
      `cannot show the history of ${formatObjectName(resource, name)}: only deployments are supported`,
    );
  }
  const revisions = await revisionsOf(session, object as Deployment); // The resource determines the type.
  const format = parseResultFormat(output);
  if (format) {
    const shown =
      revision === 0 ? revisions.map(([, one]) => one) : [revisionAt(revisions, revision)];
    const replicaSets = resources.find("replicasets.apps");
    const found = shown.map((one) => ({ resource: replicaSets, object: one }));
    printObjects(io, found, { format, isSingle: revision > 0 });
    return;
  }
  const shown = formatObjectName(resource, name);
  io.out(
    revision === 0
      ? `${shown} \n${historyText(revisions)}`
      : `${shown} with revision #${revision}\n${revisionText(revisionAt(revisions, revision))}\n`,
  );
}
