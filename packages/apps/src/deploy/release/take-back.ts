/** Ends unfinished releases, and removes what no release needs. Each function can be repeated. */
import type { ReleaseFailure } from "@sagong/addons/annotations";
import { discover } from "@sagong/client/objects";
import { applyPlan } from "../../project/apply-plan.ts";
import { writtenPlaces } from "../../project/handover/written-places.ts";
import {
  isFoundation,
  isMigration,
  isWorkload,
  objectId,
  objectName,
} from "../../project/object-kinds.ts";
import { deletionOf } from "../../project/plan-project.ts";
import { RELEASE_WRITER } from "./cluster-objects.ts";
import { stopIdleMigrations } from "./earlier-migrations.ts";
import { RolloutError } from "./explain-failure.ts";
import { findLeftovers } from "./find-leftovers.ts";
import { planObjects } from "./plan-objects.ts";
import { type PlannedObject, planStages } from "./plan-stages.ts";
import { currentRelease, isUnfinished, keptReleases } from "./release.ts";
import { deleteRelease, listReleases, type StoredRelease, updateRelease } from "./release-store.ts";
import {
  endOldWriters,
  type ReleaseContext,
  runStage,
  type StageContext,
  withInterrupt,
} from "./run-stage.ts";

const DIED: ReleaseFailure = {
  reason: "the command ended before the release was done",
  details: [],
};
/** Maximum wait for old pods after Ctrl-C. */
const AFTER_INTERRUPT_MS = 20_000;

/**
 * Restores the current release. All objects change at once, so that none can hold up the others.
 * Only the writers of volumes wait, until the writers of the abandoned release have ended.
 */
export async function takeBack(
  releases: readonly StoredRelease[],
  context: ReleaseContext,
): Promise<void> {
  const { session, say } = context;
  const current = currentRelease(releases);
  const isMigrating = (await stopIdleMigrations(releases, context)).length > 0;
  if (isMigrating) say("A migration still runs. The next release waits for it.");
  if (current) {
    const planned = await planObjects(session, current, "restore", releases);
    const applied = planStages(planned, "restore").flatMap((stage) => stage.applied);
    if (applied.length > 0) say(`Returning to release ${current.number}`);
    const writers = applied.filter(({ id }) => hasWritten(id, releases));
    const others = applied.filter((one) => !writers.includes(one));
    await runStage({ applied: others, awaited: [] }, context);
    await endOldWriters(planned, { next: writers, later: [] }, context);
    await runStage({ applied: writers, awaited: [] }, context);
    const awaited = planned.filter(
      ({ object, action }) => isWorkload(object) && !isMigration(object) && action !== "keep",
    );
    const problem = await waitForRestored(awaited, context);
    const state = problem === undefined ? "" : `, but ${problem}: see sagong why`;
    say(`Release ${current.number} is live${state}. Changes to data are not taken back.`);
  } else say("There is no earlier release to return to, so the app is removed. Its volumes stay.");
  await closeUnfinished(releases, context);
  await cleanUp(context);
}

export async function closeUnfinished(
  releases: readonly StoredRelease[],
  { session, checkLease }: StageContext,
): Promise<void> {
  for (const release of releases.filter(isUnfinished)) {
    checkLease();
    await updateRelease(session, release, { state: "failed", failure: release.failure ?? DIED });
  }
}

/** Deletes the objects and the records that are no longer needed. */
export async function cleanUp({ session: given, say, checkLease }: StageContext): Promise<void> {
  const releases = await listReleases(given);
  const hasKinds = releases.some(({ content }) => content.objects.some(isFoundation));
  const session = hasKinds ? { ...given, resources: await discover(given.calls) } : given;
  const { unneeded, handedOver } = await findLeftovers(session, releases);
  if (!currentRelease(releases) && handedOver.length > 0)
    return say("Some objects existed before the first release, so all stay as they are now.");
  for (const { object } of handedOver)
    say(`${objectName(object)} stays, because it existed before a release had it.`);
  await applyPlan(session, unneeded.map(deletionOf), RELEASE_WRITER, checkLease);
  const kept = keptReleases(releases);
  for (const release of releases)
    if (!kept.includes(release)) await deleteRelease(session, release);
}

/** Whether the object writes to a volume in one of the releases. */
function hasWritten(id: string, releases: readonly StoredRelease[]): boolean {
  return releases.some(({ content }) =>
    content.objects.some((one) => objectId(one) === id && writtenPlaces(one).length > 0),
  );
}

/** Resolves with undefined if all workloads are ready, or else with a sentence. */
async function waitForRestored(
  workloads: readonly PlannedObject[],
  context: ReleaseContext,
): Promise<string | undefined> {
  const { interrupt } = context;
  const unknown = "its pods may still be starting";
  try {
    if (!interrupt.aborted) {
      await runStage({ applied: [], awaited: workloads }, withInterrupt(context));
      return undefined;
    }
    // Only a StatefulSet needs the command's help to replace a broken pod.
    const awaited = workloads.filter(({ object }) => object.kind === "StatefulSet");
    await runStage({ applied: [], awaited }, { ...context, timeoutMs: AFTER_INTERRUPT_MS });
    return awaited.length === workloads.length ? undefined : unknown;
  } catch (error) {
    if (error instanceof RolloutError) return error.message;
    if (interrupt.aborted) return unknown;
    throw error;
  }
}
