/** Asks the judge of data loss about a plan of `sagong dev` or `sagong deploy`. Changes nothing. */
import { ifFound, isApiError } from "@sagong/api";
import {
  DataLossReader,
  type DataWrite,
  deletesClaims,
  keyOfTarget,
  type ManifestTarget,
} from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { type PlanWriter, writeObject } from "./apply-plan.ts";
import { groupKind } from "./object-kinds.ts";
import { isServed, type PlanStep, targetOf } from "./plan-project.ts";

/** Kinds whose update can delete data. */
const STORAGE_KIND = /^(?:PersistentVolume|VolumeSnapshotContent\.snapshot\.storage\.k8s\.io)$/;

/**
 * A sentence for each claim, volume or snapshot that the steps delete. Ephemeral volumes do not
 * count. A `force` step counts as an update.
 */
export async function findPlanLosses(
  session: Session,
  steps: readonly PlanStep[],
  writer: PlanWriter,
): Promise<readonly string[]> {
  const writes: DataWrite[] = [];
  for (const { action, object, target: given } of steps) {
    if (!given && !isServed(session, object)) continue;
    const target = given ?? targetOf(session, object);
    const isUpdate = action === "update" || action === "force";
    if (action === "delete" || action === "replace")
      writes.push({ resource: target.resource, key: keyOfTarget(target) });
    else if (isUpdate && (deletesClaims(object, object) || STORAGE_KIND.test(groupKind(object))))
      writes.push(...(await predictUpdate(session, target, writer)));
  }
  // A user who may not list claims cannot be told more.
  const losses = (await new DataLossReader(session).find(writes)) ?? [];
  return losses
    .filter(({ isEphemeral, isStranded }) => !isEphemeral && !isStranded)
    .map(({ resource, object, cause }) =>
      `${resource.kind.toLowerCase()}/${object.metadata.name} is deleted ${cause}`.trim(),
    );
}

/** A manifest may leave the replicas to an autoscaler, so the server says what the object becomes. */
async function predictUpdate(
  session: Session,
  target: ManifestTarget,
  writer: PlanWriter,
): Promise<readonly DataWrite[]> {
  const quiet = { ...session, calls: session.calls.withoutWarnings() };
  try {
    const after = await ifFound(writeObject(quiet, target, writer, "server"));
    return after ? [{ resource: target.resource, key: keyOfTarget(target), after }] : [];
  } catch (error) {
    if (isApiError(error, "Invalid")) return []; // The real write reports it.
    throw error;
  }
}
