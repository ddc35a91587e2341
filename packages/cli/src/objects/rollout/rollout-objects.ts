/** Common code of the `rollout` commands: the choice of objects, and the error for unsupported kinds. */
import type { KubeObject } from "@sagong/api";
import { keyIn, type ServerResource } from "@sagong/client/objects";
import type { Command as Program } from "commander";
import {
  type ChoiceFlags,
  chooseObjects,
  type ChosenObject,
  forEachObject,
} from "../choose-objects.js";
import { CommandError } from "../session/errors.js";
import { addSwitch, collect } from "../session/kubectl-flags.js";
import type { Session } from "../session/session.js";

export interface RolledObject extends ChosenObject {
  readonly object: KubeObject;
}

export function declareChoice(program: Program): Program {
  program
    .option("-l, --selector <query>", "select objects by labels, such as app=web")
    .option(
      "-f, --filename <file>",
      "read the objects from these files or folders; -: standard input",
      collect,
    );
  return addSwitch(program, "-R, --recursive", "also read the subfolders of -f");
}

/** Runs `body` for each object. Like in kubectl, a type without a name means all its objects. */
export async function forEachRollout(
  session: Session,
  {
    words,
    flags,
    verb,
  }: { readonly words: readonly string[]; readonly flags: ChoiceFlags; readonly verb: string },
  body: (rolled: RolledObject) => Promise<void>,
): Promise<void> {
  const chosen = await chooseObjects(session, { words, flags, verb, bareTypeIsAll: true });
  if (chosen.length === 0) throw new CommandError("no matching resources found");
  await forEachObject(chosen, async (one) => {
    const key = keyIn(one.namespace, one);
    await body({ ...one, object: await session.calls.get(one.resource, key) });
  });
}

export function isDeployment({ group, resource }: ServerResource): boolean {
  return group === "apps" && resource === "deployments";
}

/** For example `deployments.apps "web"`. */
export function quoted({ resource, name }: ChosenObject): string {
  return `${resource.group === "" ? resource.resource : `${resource.resource}.${resource.group}`} "${name}"`;
}
