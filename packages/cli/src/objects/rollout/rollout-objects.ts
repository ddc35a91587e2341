/** Common code of the `rollout` commands: the choice of objects, and the error for unsupported kinds. */
import { qualifiedResource, type Stored } from "@sagong/api";
import { keyIn, type ServerResource } from "@sagong/client/objects";
import type { Option } from "commander";
import {
  type ObjectSelection,
  chooseObjects,
  type ChosenObject,
  forEachObject,
} from "../choose-objects.ts";
import * as common from "../../session/common-options.ts";
import { CommandError, type Session } from "@sagong/client/session";

export interface RolloutObject extends ChosenObject {
  readonly object: Stored;
}

export const CHOICE_OPTIONS: readonly Option[] = [
  common.selector,
  common.objectFiles,
  common.recursive,
];

/** Runs `body` for each object. Like in kubectl, a type without a name means all its objects. */
export async function forEachRollout(
  session: Session,
  choice: ObjectSelection,
  body: (rolled: RolloutObject) => Promise<void>,
): Promise<void> {
  const chosen = await chooseObjects(session, { ...choice, bareTypeIsAll: true });
  if (chosen.length === 0) throw new CommandError("no matching resources found");
  await forEachObject(chosen, async (one) => {
    const key = keyIn(one.namespace, one);
    await body({ ...one, object: await session.calls.get(one.resource, key) });
  });
}

export function isDeployment({ group, resource }: ServerResource): boolean {
  return group === "apps" && resource === "deployments";
}

/** Formats the resource and the name, for example `deployments.apps "web"`. */
export function formatQuotedName({ resource, name }: ChosenObject): string {
  return `${qualifiedResource(resource)} "${name}"`;
}
