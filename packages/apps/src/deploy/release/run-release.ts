/**
 * Changes the cluster from the current release to the next one, and back if that fails.
 *
 * X1 The record exists before the first change, so the next command finds what a dead one began.
 * X2 The reason of a failure is stored before the release is taken back.
 * X3 Objects are deleted only after the outcome is stored. The old writer of a volume ends earlier:
 *    before the stage that starts the new one.
 */
import type { ReleaseFailure } from "@sagong/addons/annotations";
import { errorText, escapeLine } from "@sagong/base";
import { errStyleOf } from "@sagong/base/terminal";
import { discover } from "@sagong/client/objects";
import { isFoundation } from "../../project/object-kinds.ts";
import { secretValues } from "./describe-changes.ts";
import { waitForEarlierMigrations } from "./earlier-migrations.ts";
import { explainFailure } from "./explain-failure.ts";
import { modeOf, planObjects } from "./plan-objects.ts";
import { type PlannedObject, planStages, type Stage } from "./plan-stages.ts";
import type { Release } from "./release.ts";
import { createRelease, listReleases, type StoredRelease, updateRelease } from "./release-store.ts";
import { endOldWriters, type ReleaseContext, runStage, withInterrupt } from "./run-stage.ts";
import { cleanUp, closeUnfinished, takeBack } from "./take-back.ts";

interface StagedRelease {
  readonly planned: readonly PlannedObject[];
  readonly stages: readonly Stage[];
}

const INTERRUPTED: ReleaseFailure = { reason: "the command was interrupted", details: [] };

/** Resolves with whether the release has succeeded. The caller holds the Lease. */
export async function runRelease(
  release: Release,
  releases: readonly StoredRelease[],
  context: ReleaseContext,
): Promise<boolean> {
  const { session, say, checkLease } = context;
  const mode = modeOf(release, releases);
  const interruptible = withInterrupt(context);
  if (mode !== "restore") await waitForEarlierMigrations(releases, interruptible);
  const planned = await planObjects(interruptible.session, release, mode, releases);
  const stages = planStages(planned, mode);
  checkLease();
  const record = await createRelease(session, release);
  try {
    if (!(await runOrTakeBack(record, { planned, stages }, context))) return false;
  } catch (error) {
    say(
      `Release ${release.number} is not finished. The next sagong deploy or sagong rollback cleans up.`,
    );
    throw error;
  }
  try {
    await closeUnfinished(releases, context);
    await cleanUp(context);
  } catch (error) {
    session.calls.warn(`the next deployment removes the old objects: ${errorText(error)}`);
  }
  return true;
}

async function runOrTakeBack(
  record: StoredRelease,
  staged: StagedRelease,
  context: ReleaseContext,
): Promise<boolean> {
  const { session, say, interrupt, checkLease } = context;
  try {
    await runStages(staged, context);
  } catch (error) {
    checkLease();
    session.signal.throwIfAborted();
    const secrets = secretValues(record.content.objects);
    const failure = interrupt.aborted ? INTERRUPTED : await explainFailure(session, error, secrets);
    const failed = errStyleOf(session.io).bad(`Release ${record.number} failed:`);
    say(escapeLine(`${failed} ${failure.reason}`));
    for (const line of failure.details) say(escapeLine(`  ${line}`));
    await updateRelease(session, record, { state: "reverting", failure });
    await takeBack(await listReleases(session), context);
    return false;
  }
  checkLease();
  await updateRelease(session, record, { state: "succeeded" });
  return true;
}

async function runStages(
  { planned, stages }: StagedRelease,
  context: ReleaseContext,
): Promise<void> {
  let { session } = withInterrupt(context);
  for (const [at, stage] of stages.entries()) {
    const later = stages.slice(at + 1).flatMap(({ applied }) => applied);
    await endOldWriters(planned, { next: stage.applied, later }, { ...context, session });
    await runStage(stage, { ...context, session });
    if (stage.applied.some(({ object }) => isFoundation(object)))
      session = { ...session, resources: await discover(session.calls) };
  }
}
