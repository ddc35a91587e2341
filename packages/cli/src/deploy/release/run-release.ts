/**
 * Changes the cluster from the current release to the next one, and back if that fails.
 *
 * X1 The record exists before the first change, so the next command finds what a dead one began.
 * X2 The reason of a failure is stored before the release is taken back.
 * X3 Objects are deleted only after the outcome is stored.
 */
import { ifFound, type KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ReleaseFailure } from "@sagong/api/types";
import { errorText, escapeLine } from "@sagong/base";
import { discover } from "@sagong/client/objects";
import type { Session } from "../../objects/session/session.js";
import { inspectObjects, keyOfTarget } from "./cluster-objects.js";
import { stopIdleMigrations, waitForEarlierMigrations } from "./earlier-migrations.js";
import { explainFailure, RolloutError } from "./explain-failure.js";
import { findLeftovers } from "./find-leftovers.js";
import { isFoundation, isWorkload } from "./object-kinds.js";
import { type PlannedObject, planStages, type ReleaseMode } from "./plan-stages.js";
import { currentRelease, isUnfinished, keptReleases, type Release } from "./release.js";
import {
  createRelease,
  deleteRelease,
  listReleases,
  type StoredRelease,
  updateRelease,
} from "./release-store.js";
import { renderRelease } from "./render-release.js";
import { runStage, type StageContext } from "./run-stage.js";
import { withSignal } from "./with-signal.js";

export interface ReleaseContext extends StageContext {
  /** Aborted by Ctrl-C. The session still works afterwards, so that the release can be taken back. */
  readonly interrupt: AbortSignal;
}

const INTERRUPTED: ReleaseFailure = { reason: "the command was interrupted", details: [] };
const DIED: ReleaseFailure = {
  reason: "the command ended before the release was done",
  details: [],
};

export function modeOf(
  { restores }: Pick<Release, "restores">,
  releases: readonly Release[],
): ReleaseMode {
  if (restores !== undefined) return "restore";
  return currentRelease(releases) ? "upgrade" : "install";
}

/** Resolves with whether the release has succeeded. The caller holds the Lease. */
export async function runRelease(
  release: Release,
  releases: readonly StoredRelease[],
  context: ReleaseContext,
): Promise<boolean> {
  const { session, say, interrupt, checkLease } = context;
  const mode = modeOf(release, releases);
  let interruptible = withInterrupt(context);
  if (mode !== "restore") await waitForEarlierMigrations(releases, interruptible);
  const planned = await planObjects(interruptible.session, release, mode, releases);
  const stages = planStages(planned, mode);
  checkLease();
  const record = await createRelease(session, release);
  // The new record now stands for everything that is unfinished.
  await closeUnfinished(releases, context);
  try {
    for (const stage of stages) {
      await runStage(stage, interruptible);
      if (!stage.applied.some(({ object }) => isFoundation(object))) continue;
      const resources = await discover(session.calls);
      interruptible = withInterrupt({ ...context, session: { ...session, resources } });
    }
  } catch (error) {
    checkLease();
    const failure = interrupt.aborted ? INTERRUPTED : await explainFailure(session, error);
    say(
      [
        `Release ${release.number} failed: ${failure.reason}`,
        ...failure.details.map((line) => `  ${line}`),
      ]
        .map(escapeLine)
        .join("\n"),
    );
    await updateRelease(session, record, { state: "reverting", failure });
    await takeBack(await listReleases(session), context);
    return false;
  }
  checkLease();
  await updateRelease(session, record, { state: "succeeded" });
  await cleanUp(context).catch((error: unknown) =>
    session.calls.warn(`the next deployment removes the old objects: ${errorText(error)}`),
  );
  return true;
}

/** Restores the current release after an unfinished one. All objects change at once. */
export async function takeBack(
  releases: readonly StoredRelease[],
  context: ReleaseContext,
): Promise<void> {
  const { session, say } = context;
  const current = currentRelease(releases);
  const isMigrating = (await stopIdleMigrations(releases, context)).length > 0;
  if (isMigrating) say("A migration still runs. The next release waits for it.");
  if (!current) {
    await closeUnfinished(releases, context);
    await cleanUp(context);
    return say("There is no earlier release to return to. Volumes stay.");
  }
  const stages = planStages(await planObjects(session, current, "restore", releases), "restore");
  const applied = stages.flatMap((stage) => stage.applied);
  if (applied.length > 0) say(`Returning to release ${current.number}`);
  await runStage({ applied, awaited: [] }, context);
  try {
    const awaited = applied.filter(({ object }) => isWorkload(object));
    if (!context.interrupt.aborted)
      await runStage({ applied: [], awaited }, withInterrupt(context));
    say(
      `Release ${current.number} ${context.interrupt.aborted ? "is restored" : "keeps serving"}. Changes to data are not taken back.`,
    );
  } catch (error) {
    if (!(error instanceof RolloutError) && !context.interrupt.aborted) throw error;
    const why = error instanceof RolloutError ? error.message : "its pods may still be starting";
    say(`Release ${current.number} is restored, but ${why}. See: sagong why`);
  }
  await closeUnfinished(releases, context);
  await cleanUp(context);
}

/** Deletes the objects and the records that are no longer needed. */
export async function cleanUp({ session: given, checkLease }: ReleaseContext): Promise<void> {
  const releases = await listReleases(given);
  const hasKinds = releases.some(({ content }) => content.objects.some(isFoundation));
  const session = hasKinds ? { ...given, resources: await discover(given.calls) } : given;
  const found = await findLeftovers(session, releases);
  // Workloads that were handed over ran before the first release. They have no release to return to.
  const keepsAll =
    !currentRelease(releases) && found.some(({ object }) => isOlder(object, releases));
  for (const target of keepsAll ? [] : found) {
    checkLease();
    const options = { propagationPolicy: "Background" };
    await ifFound(session.calls.delete(target.resource, keyOfTarget(target), options));
  }
  const kept = keptReleases(releases);
  for (const release of releases)
    if (!kept.includes(release)) await deleteRelease(session, release);
}

/** Also waits for the workloads that a dead command has changed, although they need no write. */
export async function planObjects(
  session: Session,
  release: Release,
  mode: ReleaseMode,
  releases: readonly Release[],
): Promise<readonly PlannedObject[]> {
  const planned = await inspectObjects(session, renderRelease(release, session.namespace), mode);
  const current = currentRelease(releases);
  const rendered = current ? renderRelease(current, session.namespace) : [];
  const proven = new Map(rendered.map(({ id, object }) => [id, object]));
  return planned.map((one) =>
    one.action === "keep" && isWorkload(one.object) && !equalTrees(proven.get(one.id), one.object)
      ? { ...one, action: "update" }
      : one,
  );
}

function isOlder({ metadata }: KubeObject, [first]: readonly StoredRelease[]): boolean {
  return (metadata.creationTimestamp ?? "") < (first?.createdAt ?? "");
}

function withInterrupt(context: ReleaseContext): StageContext {
  return { ...context, session: withSignal(context.session, context.interrupt) };
}

async function closeUnfinished(
  releases: readonly StoredRelease[],
  context: StageContext,
): Promise<void> {
  for (const release of releases.filter(isUnfinished)) {
    context.checkLease();
    await updateRelease(context.session, release, {
      state: "failed",
      failure: release.failure ?? DIED,
    });
  }
}
