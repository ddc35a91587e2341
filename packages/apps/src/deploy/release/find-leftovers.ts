/** Finds the objects that releases have created, but that the project no longer needs. */
import { isNotifySecret } from "@sagong/addons/annotations";
import { type KubeObject, qualifiedResource } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { ManifestTarget } from "@sagong/client/objects";
import type { Session } from "@sagong/client/session";
import { holdsData, isMigration } from "../../project/object-kinds.ts";
import { isServed, targetOf } from "../../project/plan-project.ts";
import { currentRelease, keptReleases } from "./release.ts";
import type { StoredRelease } from "./release-store.ts";
import { renderRelease } from "./render-release.ts";

export interface Leftovers {
  readonly unneeded: readonly ManifestTarget[];
  /** Objects that a user has handed over, but that no successful release has had. They stay. */
  readonly handedOver: readonly ManifestTarget[];
}

/**
 * Searches by label, so it also finds what a dead command has left. Volumes and running migrations
 * stay. The numbered copies of kept releases stay, too, because pods may still use them.
 */
export async function findLeftovers(
  session: Session,
  releases: readonly StoredRelease[],
): Promise<Leftovers> {
  const { calls, namespace: project } = session;
  const [current, kept] = [currentRelease(releases), keptReleases(releases)];
  const wanted = new Set<string>();
  const users = new Map<string, readonly StoredRelease[]>();
  const places = new Map<string, ManifestTarget>();
  for (const release of releases) {
    for (const { object, isCopy } of renderRelease(release, project)) {
      if (holdsData(object) || !isServed(session, object)) continue;
      const target = targetOf(session, object);
      places.set(placeOf(target), target);
      users.set(idOf(target), [...(users.get(idOf(target)) ?? []), release]);
      if (release === current || (isCopy && kept.includes(release))) wanted.add(idOf(target));
      // The cluster needs the webhook of a failed release to report it.
      if (release === releases.at(-1) && isNotifySecret(object)) wanted.add(idOf(target));
    }
  }
  const lists = [...places.values()].map(async ({ resource, namespace }) => {
    const labelSelector = `${RELEASED_BY}=${project}`;
    const { items } = await calls.list(resource, { namespace, labelSelector });
    return items.filter(mayBeDeleted).map((object) => targetOf(session, object));
  });
  const found = (await Promise.all(lists)).flat().filter((target) => !wanted.has(idOf(target)));
  const unneeded = found.filter((one) => isReleased(one.object, users.get(idOf(one)) ?? []));
  return { unneeded, handedOver: found.filter((one) => !unneeded.includes(one)) };
}

/** Whether one of the releases that describe the object has created it, or has succeeded. */
function isReleased(object: KubeObject, releases: readonly StoredRelease[]): boolean {
  // A long migration may outlive the record of its release.
  if (releases.length === 0) return isMigration(object);
  const { creationTimestamp = "" } = object.metadata;
  return releases.some(
    ({ state, createdAt = "" }) => state === "succeeded" || createdAt <= creationTimestamp,
  );
}

const placeOf = ({ resource, namespace = "" }: ManifestTarget): string =>
  `${qualifiedResource(resource)}/${namespace}`;
const idOf = (target: ManifestTarget): string => `${placeOf(target)}/${target.name}`;

function mayBeDeleted(object: KubeObject): boolean {
  const { ownerReferences = [], deletionTimestamp, annotations = {} } = object.metadata;
  if (annotations["helm.sh/resource-policy"] === "keep") return false;
  const { spec, status } = object as Job; // Only read for a Job.
  const isRunning = isMigration(object) && !spec?.suspend && (status?.active ?? 0) > 0;
  return ownerReferences.length === 0 && deletionTimestamp === undefined && !isRunning;
}
