/** Finds out what a release would change, and describes it. Changes nothing. */
import { INGRESSES, isApiError, type KubeObject, NODES } from "@sagong/api";
import { DATA_FOLDERS } from "@sagong/api/extensions";
import { deletesClaims } from "@sagong/client/objects";
import { CommandError, type Session } from "@sagong/client/session";
import { findPlanLosses } from "../../project/find-plan-losses.ts";
import { holdsData, isMigration, objectId, objectName } from "../../project/object-kinds.ts";
import { needsWrite, type PlanStep } from "../../project/plan-project.ts";
import { RELEASE_WRITER } from "./cluster-objects.ts";
import { groupByService } from "./compose-changes.ts";
import { type Change, describeChanges, NO_CONTENT } from "./describe-changes.ts";
import { findLeftovers } from "./find-leftovers.ts";
import { modeOf, planObjects } from "./plan-objects.ts";
import { type PlannedObject, planStages } from "./plan-stages.ts";
import {
  changeWarnings,
  describeTakenRoutes,
  emptyVolumeWarnings,
  folderWarnings,
  repositoryFolders,
  unmountedPathWarnings,
} from "./plan-warnings.ts";
import { currentRelease, isUnfinished, type Release } from "./release.ts";
import { compressContent, type StoredRelease } from "./release-store.ts";

export interface ReleasePlan {
  /**
   * `repair` needs no new release: the content is that of the current release, but the cluster
   * differs from it.
   */
  readonly kind: "release" | "repair" | "nothing";
  readonly heading: string;
  readonly changes: readonly Change[];
  readonly notes: readonly string[];
}

export interface ReleaseWish {
  readonly release: Release;
  /** The project's releases so far. */
  readonly releases: readonly StoredRelease[];
  /** Names of the project's servers. Empty for the cluster of a kubeconfig. */
  readonly servers: readonly string[];
}

/** Rejects if the server refuses an object. */
export async function planRelease(
  session: Session,
  { release, releases, servers }: ReleaseWish,
): Promise<ReleasePlan> {
  const current = currentRelease(releases);
  const old = current?.content ?? NO_CONTENT;
  const changes = describeChanges(old, release.content);
  const notes = releases
    .filter(isUnfinished)
    .map(
      ({ number, author }) =>
        `Release ${number} of ${author} is not finished. Unless it still runs, it is given up.`,
    );
  const place = `in namespace ${session.namespace} on ${servers.join(", ") || session.server}`;
  if (current && changes.length === 0) {
    const planned = await planObjects(session, current, "restore", releases);
    const { unneeded } = await findLeftovers(session, releases);
    const repairs = [
      ...planned.filter(({ object }) => !isMigration(object)).flatMap(repairOf),
      ...unneeded.map(({ object }): Change => ({
        sign: "-",
        title: objectName(object),
        details: [],
      })),
    ];
    if (repairs.length + notes.length === 0) {
      const heading = `Nothing has changed since release ${current.number}.`;
      return { kind: "nothing", heading, changes, notes };
    }
    const heading = `Repair of release ${current.number} ${place}:`;
    const losses = await checkData(
      session,
      planned,
      unneeded.map(({ object }) => object),
    );
    return { kind: "repair", heading, changes: repairs, notes: [...notes, ...losses] };
  }
  compressContent(release.content);
  const mode = modeOf(release, releases);
  const planned = await planObjects(session, release, mode, releases);
  const migrations = planStages(planned, mode).flatMap(({ applied }) =>
    applied.filter(({ object }) => isMigration(object)).map(({ title }) => title),
  );
  const others = planned.filter(({ object }) => !isMigration(object));
  const isListed = ({ title }: PlannedObject): boolean =>
    changes.some((one) => one.title === title);
  const replaced = others.filter(({ action }) => action === "replace");
  const repairs = others.filter((one) => !isListed(one)).flatMap(repairOf);
  const { number, project, restores } = release;
  const purpose = restores === undefined ? "" : ` restores release ${restores}`;
  const heading = `Release ${number} of ${project}${purpose} ${place}:`;
  const [before, after] = [old.objects, release.content.objects];
  await checkOwners(session, deletionsOf(planned, before));
  return {
    kind: "release",
    heading,
    changes: [...groupByService(changes, old, release.content), ...repairs],
    notes: [
      ...replaced.map(
        ({ title }) => `${title} is deleted and created again, because it cannot be changed.`,
      ),
      ...(migrations.length > 0 ? [`Migrations, each run once: ${migrations.join(", ")}`] : []),
      ...(mode === "restore" ? ["No migration runs. Changes to data are not taken back."] : []),
      ...notes,
      ...changeWarnings(before, after),
      ...emptyVolumeWarnings(before, planned),
      ...unmountedPathWarnings(before, planned),
      ...(await checkData(session, planned, before)),
      ...(await checkRoutes(session, before, after)),
      ...(await checkBackupFolders(session, before, after)),
    ],
  };
}

/** The objects of `old` that the plan lacks are deleted. */
function deletionsOf(
  planned: readonly PlannedObject[],
  old: readonly KubeObject[],
): readonly PlanStep[] {
  const ids = new Set(planned.map(({ object }) => objectId(object)));
  return old
    .filter((object) => !ids.has(objectId(object)) && !holdsData(object))
    .map((object) => ({ action: "delete", object }));
}

/** A StatefulSet's retention policy names the loss of its claims. Other owners name nothing. */
async function checkOwners(session: Session, deletions: readonly PlanStep[]): Promise<void> {
  const unnamed = deletions.filter(({ object }) => !deletesClaims(object, undefined));
  const losses = unnamed.length > 0 ? await findPlanLosses(session, unnamed, RELEASE_WRITER) : [];
  if (losses.length > 0)
    throw new CommandError(
      `this release would delete data: ${losses.join("; ")}. Keep the owner in the project, or delete it yourself first`,
    );
}

async function checkData(
  session: Session,
  planned: readonly PlannedObject[],
  old: readonly KubeObject[],
): Promise<readonly string[]> {
  const steps = [...planned, ...deletionsOf(planned, old)];
  const losses = await findPlanLosses(session, steps, RELEASE_WRITER);
  return losses.map((text) => `Warning: ${text}.`);
}

async function checkBackupFolders(
  { calls }: Session,
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): Promise<readonly string[]> {
  const folders = repositoryFolders(after);
  if (folders.length === 0) return [];
  try {
    return folderWarnings(folders, (await calls.list(NODES)).items);
  } catch (error) {
    if (!isApiError(error, "Forbidden")) throw error;
    // A member of a team may not list nodes, and is told once.
    return folders
      .filter((folder) => !repositoryFolders(before).includes(folder))
      .map(
        (folder) =>
          `An administrator must create ${folder} on each node, and allow it in the node's annotation ${DATA_FOLDERS}.`,
      );
  }
}

/** Rejects if the release adds a route of another namespace. An older conflict must not stop releases. */
async function checkRoutes(
  { calls, namespace }: Session,
  before: readonly KubeObject[],
  objects: readonly KubeObject[],
): Promise<readonly string[]> {
  if (!objects.some(({ kind }) => kind === "Ingress")) return [];
  try {
    const { items } = await calls.list(INGRESSES);
    const old = describeTakenRoutes(before, items, namespace);
    const taken = describeTakenRoutes(objects, items, namespace);
    const added = taken.filter((text) => !old.includes(text));
    if (added.length > 0) throw new CommandError(added.join("\n"));
    return taken.map((text) => `Warning: ${text}.`);
  } catch (error) {
    if (isApiError(error, "Forbidden")) return []; // A member of a team sees only one namespace.
    throw error;
  }
}

function repairOf(planned: PlannedObject): readonly Change[] {
  const { action, title } = planned;
  if (!needsWrite(planned)) return [];
  return action === "create"
    ? [{ sign: "+", title, details: ["is missing in the cluster"] }]
    : [{ sign: "~", title, details: ["differs in the cluster"] }];
}
