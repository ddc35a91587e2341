/** Finds the reason of a failed release, before taking it back removes the evidence. */
import type { ReleaseFailure } from "@sagong/addons/annotations";
import { PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { createSecretMask, errorText } from "@sagong/base";
import { keyOfTarget } from "@sagong/client/objects";
import { CommandError, errorLine, type Session } from "@sagong/client/session";
import { Inquiry } from "@sagong/insight/inquiry";
import { explanationText } from "@sagong/insight/text";
import { withoutHelp } from "@sagong/insight/why";
import { useComposeFieldNames } from "../../project/compose-fields.ts";
import { objectName, podTemplateOf } from "../../project/object-kinds.ts";
import { targetOf } from "../../project/plan-project.ts";
import { withSchedulerSettings } from "../../project/scheduler-settings.ts";
import type { RenderedObject } from "./render-release.ts";

/** Limits of the stored explanation. */
const LINES_MAX = 40;
const LINE_LENGTH_MAX = 400;

/** A workload did not become ready. */
export class RolloutError extends CommandError {
  override readonly name: string = "RolloutError";
  readonly workload: RenderedObject;
  /** The pod that shows the problem. */
  readonly pod: Pod | undefined;

  constructor(workload: RenderedObject, text: string, pod: Pod | undefined) {
    super(`${workload.title} ${text}`);
    this.workload = workload;
    this.pod = pod;
  }
}

/** Hides `secrets`, because a program may log its settings, and the output often goes to a CI log. */
export async function explainFailure(
  session: Session,
  error: unknown,
  secrets: readonly string[],
): Promise<ReleaseFailure> {
  const lines = errorLine(error, "").split("\n");
  if (error instanceof RolloutError) {
    const text = await explainRollout(session, error).catch(
      (cause: unknown) => `Cannot find the cause: ${errorText(cause)}`,
    );
    lines.push(...text.split("\n").filter((line) => line !== ""));
  }
  // A user of the database is often named like its service, and the reason's command needs that name.
  const name = error instanceof RolloutError ? error.workload.object.metadata.name : undefined;
  const maskReason = createSecretMask(secrets, (run) => (run === name ? run : "***"));
  const mask = createSecretMask(secrets);
  const [reason = "", ...details] = lines
    .slice(0, LINES_MAX)
    .map((line, at) => (at === 0 ? maskReason(line) : mask(line)))
    .map((line) => line.replaceAll(/(@sha256:[a-f\d]{12})[a-f\d]{52}/g, "$1"))
    .map((line) => line.slice(0, LINE_LENGTH_MAX));
  return { reason, details };
}

async function explainRollout(session: Session, { workload, pod }: RolloutError): Promise<string> {
  const { object, title } = workload;
  const target = targetOf(session, pod ? { ...pod, apiVersion: "v1", kind: PODS.kind } : object);
  const inquiry = new Inquiry(withSchedulerSettings(session, {}));
  const { answer } = await inquiry.why(target.resource, keyOfTarget(target));
  if (answer.isWell) return "";
  // The advice is about pods that will be gone in a moment.
  const text = explanationText(withoutHelp(answer), { nodes: false });
  if (title === objectName(object)) return text;
  const hasEntrypoint = podTemplateOf(object)?.spec?.containers[0]?.command !== undefined;
  return useComposeFieldNames(text, { name: title, hasEntrypoint });
}
