/** `sagong rollout restart`, `pause` and `resume`: each sends one small patch. */
import { isRecord } from "@sagong/base";
import type { Command } from "@sagong/base/terminal";
import { keyIn, formatObjectName, restartPatch } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { objectCommand } from "../../session/session.ts";
import { checkSelection, type SelectionFlags } from "../choose-objects.ts";
import {
  CHOICE_OPTIONS,
  forEachRollout,
  isDeployment,
  formatQuotedName,
  type RolloutObject,
} from "./rollout-objects.ts";

export type RolloutChange = "restart" | "pause" | "resume";

interface RolloutChangeTexts {
  readonly done: string;
  readonly doing: string;
  readonly description: string;
}

const WORDS: Readonly<Record<RolloutChange, RolloutChangeTexts>> = {
  restart: {
    done: "restarted",
    doing: "restarting",
    description: "Replace all pods of a workload step by step, as in a rollout.",
  },
  pause: {
    done: "paused",
    doing: "pausing",
    description: "Hold back changes of a deployment until it is resumed.",
  },
  resume: {
    done: "resumed",
    doing: "resuming",
    description: "Roll out the changes of a paused deployment.",
  },
};
const RESTARTABLE = ["deployments", "daemonsets", "statefulsets"];
const FIELD_MANAGER = "kubectl-rollout";

export function rolloutChangeCommand(change: RolloutChange): Command {
  return objectCommand<SelectionFlags>({
    name: `rollout ${change}`,
    writes: true,
    description: WORDS[change].description,
    usage: "(TYPE NAME | TYPE/NAME…) [flags]",
    examples: [
      `sagong rollout ${change} deployment/web`,
      `sagong rollout ${change} deployment -l app=web`,
    ],
    options: CHOICE_OPTIONS,
    check: (words, flags) => checkSelection({ words, flags, verb: change }),
    run: (session, words, flags) =>
      forEachRollout(session, { words, flags, verb: `rollout ${change}` }, (rolled) =>
        sendChange(session, rolled, change),
      ),
  });
}

async function sendChange(
  session: Session,
  rolled: RolloutObject,
  change: RolloutChange,
): Promise<void> {
  const { resource, namespace, name } = rolled;
  const { calls, clock, io } = session;
  checkChangeAllowed(rolled, change);
  const now = `${new Date(clock.wallMs()).toISOString().slice(0, 19)}Z`;
  const patch =
    change === "restart"
      ? restartPatch(now)
      : { spec: { paused: change === "pause" ? true : null } };
  await calls.patch(resource, keyIn(namespace, { resource, name }), {
    type: "strategic-merge",
    patch,
    fieldManager: FIELD_MANAGER,
  });
  io.out(`${formatObjectName(resource, name)} ${WORDS[change].done}\n`);
}

function checkChangeAllowed(rolled: RolloutObject, change: RolloutChange): void {
  const { resource, object } = rolled;
  const isPossible =
    change === "restart"
      ? resource.group === "apps" && RESTARTABLE.includes(resource.resource)
      : isDeployment(resource);
  if (!isPossible) {
    throw new CommandError(`${formatQuotedName(rolled)} ${WORDS[change].doing} is not supported`);
  }
  const spec: unknown = isRecord(object) ? object["spec"] : undefined;
  const isPaused = isRecord(spec) && spec["paused"] === true;
  if (change === "restart" && isPaused) {
    throw new CommandError(
      `${formatQuotedName(rolled)} can't restart paused deployment (run rollout resume first)`,
    );
  }
  if (change === "pause" && isPaused)
    throw new CommandError(`${formatQuotedName(rolled)} is already paused`);
  if (change === "resume" && !isPaused)
    throw new CommandError(`${formatQuotedName(rolled)} is not paused`);
}
