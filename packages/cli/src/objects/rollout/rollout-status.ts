/** `sagong rollout status`: reports the progress of a rollout until it is done or has failed. */
import type { KubeObject } from "@sagong/api";
import type { Integer } from "@sagong/api/codec";
import type { DaemonSet, Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import { revisionOf } from "@sagong/api/types";
import { type Command, styleOf } from "@sagong/base/terminal";
import {
  daemonSetStatus,
  deploymentStatus,
  followObject,
  keyIn,
  type RolloutStatus,
  type ServerResource,
  statefulSetStatus,
} from "@sagong/client/objects";
import { CommandError, type Session, withTimeout } from "@sagong/client/session";
import { printJson, type ReportFlags, reportFormatOption } from "../../report-format.ts";
import { goDurationMs, option, parseRevision, switchOption } from "../../session/kubectl-flags.ts";
import { objectCommand } from "../../session/session.ts";
import { checkSelection, type SelectionFlags } from "../choose-objects.ts";
import {
  CHOICE_OPTIONS,
  forEachRollout,
  isDeployment,
  type RolloutObject,
} from "./rollout-objects.ts";

interface StatusFlags extends SelectionFlags, ReportFlags {
  readonly watch: boolean;
  readonly timeout: number;
  readonly revision: Integer;
}

export const rolloutStatus: Command = objectCommand<StatusFlags>({
  name: "rollout status",
  description: "Watch a rollout until it is complete. Fails if the rollout fails.",
  usage: "(TYPE NAME | TYPE/NAME…) [flags]",
  examples: [
    "sagong rollout status deployment/web",
    "sagong rollout status deploy/web --timeout=2m",
    "sagong rollout status deploy/web --watch=false",
  ],
  options: [
    option("--timeout <duration>", "maximum time to watch; 0: no limit", goDurationMs, 0),
    option("--revision <n>", "revision to watch; 0: the latest", parseRevision, 0),
    switchOption("-w, --watch", "watch the rollout until it is complete", true),
    reportFormatOption(),
    ...CHOICE_OPTIONS,
  ],
  check: (words, flags) => checkSelection({ words, flags, verb: "watch" }),
  run: (session, words, flags) =>
    forEachRollout(session, { words, flags, verb: "rollout status" }, (rolled) =>
      watchRollout(session, rolled, flags),
    ),
});

async function watchRollout(
  session: Session,
  { resource, namespace, name }: RolloutObject,
  { watch, timeout, revision, output }: StatusFlags,
): Promise<void> {
  const { io } = session;
  const statusOf = statusReaderOf(resource);
  const message = (): string => "timed out waiting for the condition";
  await withTimeout(session, { ms: timeout, message }, async (signal) => {
    const key = { ...keyIn(namespace, { resource, name }), signal };
    let printed = "";
    for await (const object of followObject(session, resource, key)) {
      if (!object) throw new CommandError("object has been deleted");
      if (isDeployment(resource)) checkRevision(object, revision);
      const { text, isDone } = statusOf(object);
      const isLast = isDone || !watch;
      if (output === "json" && isLast)
        printJson(io, { kind: resource.kind, namespace, name, done: isDone, message: text.trim() });
      // Changes of other fields do not change the text.
      if (output === "text" && text !== printed)
        io.out(isDone ? text.replace(/.+/, styleOf(io).good) : text);
      printed = text;
      if (isLast) return;
    }
  });
}

function statusReaderOf(resource: ServerResource): (object: KubeObject) => RolloutStatus {
  const name = resource.group === "apps" ? resource.resource : "";
  // The cast is safe, because the resource determines the type.
  if (name === "deployments") return (object) => deploymentStatus(object as Deployment);
  if (name === "daemonsets") return (object) => daemonSetStatus(object as DaemonSet);
  if (name === "statefulsets") return (object) => statefulSetStatus(object as StatefulSet);
  throw new CommandError(`no status viewer has been implemented for ${resource.kind}`);
}

function checkRevision(object: KubeObject, wanted: Integer): void {
  const running = revisionOf(object);
  if (wanted > 0 && running > 0 && running !== wanted) {
    throw new CommandError(
      `desired revision (${wanted}) is different from the running revision (${running})`,
    );
  }
}
