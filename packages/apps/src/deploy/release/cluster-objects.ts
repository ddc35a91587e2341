/** Compares the objects of a release with the cluster. */
import { RELEASE_MANAGER } from "@sagong/addons/annotations";
import { isApiError, type KubeObject } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import { changedFields } from "@sagong/api/patch";
import { errorText, escapeLine } from "@sagong/base";
import type { ManifestTarget } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { type PlanWriter, writeObject } from "../../project/apply-plan.ts";
import {
  holdsData,
  isFoundation,
  isMigration,
  isReplaceable,
  objectName,
} from "../../project/object-kinds.ts";
import { isServed, planProject, targetOf } from "../../project/plan-project.ts";
import { OWN_LABEL } from "../../project/project-apps.ts";
import type { PlannedObject, ReleaseMode } from "./plan-stages.ts";
import type { RenderedObject } from "./render-release.ts";

export const RELEASE_WRITER: PlanWriter = {
  fieldManager: RELEASE_MANAGER,
  replacement: { propagationPolicy: "Background", ms: 120_000 },
};
const CONCURRENCY = 8;

/**
 * Finds the action for each object, and lets the server validate it. Changes nothing. Rejects if an
 * object is invalid or belongs to another project.
 */
export function inspectObjects(
  session: Session,
  objects: readonly RenderedObject[],
  mode: ReleaseMode,
): Promise<readonly PlannedObject[]> {
  const quiet = { ...session, calls: session.calls.withoutWarnings() };
  const definesKinds = objects.some(({ object }) => object.kind === "CustomResourceDefinition");
  const decide = async (one: RenderedObject, live?: KubeObject): Promise<PlannedObject> => {
    if (definesKinds && !isServed(session, one.object)) return { ...one, action: "create" };
    return { ...one, action: await findAction(quiet, targetOf(session, one.object), live, mode) };
  };
  return planProject(quiet, objects, { concurrency: CONCURRENCY, decide });
}

async function findAction(
  session: Session,
  target: ManifestTarget,
  live: KubeObject | undefined,
  mode: ReleaseMode,
): Promise<PlannedObject["action"]> {
  const { resource, object } = target;
  if (live) checkOwner(live, session.namespace);
  // A volume cannot shrink again, and the old definition of a kind may not fit the stored objects.
  if (live && mode === "restore" && holdsData(object)) return "keep";
  if (live && !isMigration(object) && live.metadata.deletionTimestamp === undefined) {
    try {
      const predicted = await writeObject(session, target, RELEASE_WRITER, "server");
      return changedFields(live, predicted).length === 0 ? "keep" : "update";
    } catch (error) {
      if (!isApiError(error, "Invalid") || holdsData(object)) throw error;
      if (!isReplaceable(live)) {
        const text = `${objectName(live)} cannot be changed, and its deletion may delete data: ${errorText(error)}`;
        if (mode !== "restore") throw new CommandError(text);
        // The other objects must still return to the earlier release.
        session.io.err(`Warning: ${escapeLine(text)}. It stays as it is.\n`);
        return "keep";
      }
    }
  }
  // The server validates an object before it checks the name. If it refuses only the change, a
  // field is immutable.
  await session.calls
    .create(resource, object, { dryRun: true, fieldValidation: "Strict" })
    .catch((error: unknown) => {
      // The namespace or a pod's service account may not exist yet.
      const isEarly = isApiError(error, "Forbidden") && object.kind === "Pod";
      if (!isEarly && !isApiError(error, "AlreadyExists", "NotFound")) throw error;
    });
  return live ? "replace" : "create";
}

function checkOwner(live: KubeObject, project: string): void {
  const { labels = {}, namespace } = live.metadata;
  const owner = labels[RELEASED_BY];
  if (owner === project || isFoundation(live)) return;
  const name = `${objectName(live)}${namespace === undefined ? "" : ` -n ${namespace}`}`;
  if (owner !== undefined)
    throw new CommandError(
      `${name} belongs to the project in namespace ${owner}: use another name`,
    );
  if (labels[OWN_LABEL] !== undefined)
    throw new CommandError(`${name} belongs to sagong dev: choose another namespace with -n`);
  if (holdsData(live)) return;
  throw new CommandError(
    `${name} exists, but no release has created it. To hand it over: sagong label ${name} ${RELEASED_BY}=${project}`,
  );
}
