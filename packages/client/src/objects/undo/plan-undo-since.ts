/** Plans the undo of all changes since a time. Changes nothing. */
import {
  ifFound,
  type KubeObject,
  PERSISTENT_VOLUMES,
  qualifiedResource,
  type Resource,
} from "@sagong/api";
import { changedFields } from "@sagong/api/patch";
import { assertDefined } from "@sagong/base";
import { formatObjectName } from "../discovery.ts";
import { ObjectError } from "../object-error.ts";
import type { RecentChange } from "../object-history-types.ts";
import type { ObjectSession } from "../object-session.ts";
import { CurrentObjects } from "./current-objects.ts";
import { creationRank } from "./deleted-contents.ts";
import { DataLossFinder } from "./find-data-loss.ts";
import { keepFixedFields } from "./keep-fixed-fields.ts";
import { checkHelmRecord, findReasonsToLeave } from "./left-objects.ts";
import { type Incident, type IncidentOptions, readIncident } from "./read-incident.ts";
import { restoreFields } from "./restore-fields.ts";
import { findExistingOwners, restoreObject } from "./restore-object.ts";
import { type RevertedObject, revertChanges } from "./revert-changes.ts";
import type { UndoRemark, UndoSincePlan, UndoStep, UndoSubject } from "./undo-since-types.ts";

interface Target extends UndoSubject, RevertedObject {
  readonly resource: Resource;
  readonly now: KubeObject | undefined;
}

/** Rejects with `ObjectError` or `ApiError` if no plan is possible. */
export async function planUndoSince(
  session: ObjectSession,
  options: IncidentOptions,
): Promise<UndoSincePlan> {
  const incident = await readIncident(session, options);
  const { targets, notes: left } = await findTargets(session, incident, options.except ?? []);
  const returning = targets.flatMap(({ now, wanted }) => (!now && wanted ? wanted : []));
  const present = new CurrentObjects(session, returning);
  const data = new DataLossFinder(session);
  const steps: UndoStep[] = [];
  const conflicts: UndoRemark[] = [];
  const spared: UndoRemark[] = [];
  const notes = [...incident.notes, ...left];
  let isPartial = incident.unread.length > 0;
  for (const target of targets) {
    const { about, namespace } = target;
    const planned = await planTarget(target, present);
    isPartial ||= planned.isMissed ?? false;
    notes.push(...[...target.notes, ...planned.notes].map((note) => `${about}: ${note}`));
    for (const step of planned.steps) {
      const loss = await data.find(step);
      if (loss !== undefined && !options.deleteData) {
        spared.push({ about, namespace, text: loss });
        continue;
      }
      steps.push({ ...step, loss });
      const texts = [
        ...target.conflicts,
        ...conflictsWithin(step, incident),
        ...conflictsOfDependents(step, incident),
      ];
      conflicts.push(...texts.map((text) => ({ about, namespace, text })));
    }
  }
  return {
    count: incident.count,
    users: [...new Set(incident.undone.flatMap(({ user }) => user ?? []))].toSorted(),
    steps: steps.toSorted((a, b) => rankOf(a) - rankOf(b)),
    conflicts,
    isRefused: conflicts.length > 0 && !options.force,
    spared,
    isPartial: isPartial || spared.length > 0,
    notes: [...new Set(notes)],
  };
}

async function findTargets(
  { calls, resources }: ObjectSession,
  { undone, others, unknown }: Incident,
  except: readonly string[],
): Promise<{ readonly targets: readonly Target[]; readonly notes: readonly string[] }> {
  const excepted = except.map((text) => {
    const [name, type, ...place] = text.split("/").toReversed();
    if (name && type && place.length <= 1)
      return [...place, formatObjectName(resources.find(type), name)].join("/");
    throw new ObjectError(
      `"${text}" is no object to leave out: expected TYPE/NAME or NAMESPACE/TYPE/NAME`,
    );
  });
  const namesOf = ({ resource, namespace, name }: RecentChange): readonly string[] => {
    const about = formatObjectName(resource, name);
    return [about, `${namespace}/${about}`, `namespace/${namespace}`];
  };
  const changed = new Set([...undone, ...unknown].flatMap(namesOf));
  const notes = excepted
    .filter((about) => !changed.has(about))
    .map((about) => `${about} is left out, but has no changes to undo: check its name`);
  const isExcepted = (change: RecentChange): boolean =>
    namesOf(change).some((one) => excepted.includes(one));
  const missed = unknown.find((change) => !isExcepted(change));
  if (missed) {
    const about = formatObjectName(missed.resource, missed.name);
    throw new ObjectError(
      `nothing was changed: the author of revision ${missed.revision} of ${about} is not known: add --except ${about}, and check that object with "sagong history ${about}"`,
    );
  }
  const ofOthers = Map.groupBy(others, idOf);
  const targets: Target[] = [];
  for (const [id, own] of Map.groupBy(
    undone.filter((change) => !isExcepted(change)),
    idOf,
  )) {
    const { resource, namespace, name } = assertDefined(own[0], "a group has a change");
    const about = formatObjectName(resource, name);
    const found = await ifFound(calls.get(resource, { namespace, name }));
    const now = found?.metadata.deletionTimestamp === undefined ? found : undefined;
    const reverted = revertChanges({ now, undone: own, others: ofOthers.get(id) ?? [] });
    const versions = { resource, now, wanted: reverted.wanted };
    const reasons = findReasonsToLeave(versions);
    if (reasons) {
      notes.push(...reasons);
      continue;
    }
    checkHelmRecord(versions);
    if (found && !now && reverted.wanted) {
      throw new ObjectError(
        `nothing was changed: ${about} is still being deleted, and can only come back afterwards: try again then, or leave it out with --except ${about}`,
      );
    }
    targets.push({ about, namespace, resource, now, ...reverted });
  }
  return { targets, notes };
}

function idOf({ resource, namespace = "", name }: RecentChange): string {
  return `${qualifiedResource(resource)}/${namespace}/${name}`;
}

interface PlannedTarget {
  readonly steps: readonly UndoStep[];
  /** Differences that remain. */
  readonly notes: readonly string[];
  /** Whether the object should come back, and cannot. */
  readonly isMissed?: boolean;
}

async function planTarget(target: Target, present: CurrentObjects): Promise<PlannedTarget> {
  const { about, namespace, resource, now, wanted } = target;
  const base = { about, namespace, resource, current: now, changes: [], notes: [] };
  if (!wanted) return { steps: now ? [{ ...base, action: "delete", object: now }] : [], notes: [] };
  const former = withoutReturningOwners(wanted, present);
  if (!now) return planCreation({ ...base, ...former, action: "create" }, present);
  const { owners, notes: lost } = await findExistingOwners(former.object, present);
  const metadata = { ...wanted.metadata, ownerReferences: owners };
  const { object, notes } = keepFixedFields(
    resource,
    now,
    restoreFields(now, { ...wanted, metadata }),
  );
  const changes = changedFields(now, object);
  const step = { ...base, object, changes, notes: [...former.notes, ...lost] };
  return { steps: changes.length > 0 ? [{ ...step, action: "revert" }] : [], notes };
}

async function planCreation(step: UndoStep, present: CurrentObjects): Promise<PlannedTarget> {
  const { resource, namespace } = step;
  if (namespace !== undefined && !(await present.hasNamespace(namespace)))
    return {
      steps: [],
      notes: [`cannot come back, because its namespace ${namespace} is gone`],
      isMissed: true,
    };
  const { object, notes, releasedVolume } = await restoreObject(resource, step.object, present);
  const steps: UndoStep[] = [{ ...step, object, notes: [...step.notes, ...notes] }];
  if (!releasedVolume) return { steps, notes: [] };
  const { name = "" } = releasedVolume.metadata;
  const current = await present.get(PERSISTENT_VOLUMES, { name });
  const release: UndoStep = {
    about: formatObjectName(PERSISTENT_VOLUMES, name),
    action: "revert",
    resource: PERSISTENT_VOLUMES,
    object: releasedVolume,
    current,
    changes: changedFields(current, releasedVolume),
    notes: [],
  };
  return { steps: [release, ...steps], notes: [] };
}

/** An owner that comes back gets a new uid, which is not known before the transaction. */
function withoutReturningOwners(
  object: KubeObject,
  present: CurrentObjects,
): Pick<UndoStep, "object" | "notes"> {
  const all = object.metadata.ownerReferences ?? [];
  const returning = all.filter(({ uid }) => present.isPlanned(uid));
  const ownerReferences = all.filter((owner) => !returning.includes(owner));
  return {
    object: { ...object, metadata: { ...object.metadata, ownerReferences } },
    notes: returning.map(({ kind, name }) => `${kind} ${name} comes back, but not as its owner`),
  };
}

/** The objects of other users that would be deleted with a namespace. */
function conflictsWithin({ action, about }: UndoStep, { others }: Incident): readonly string[] {
  if (action !== "delete") return [];
  return others
    .filter(({ what, namespace }) => what === "created" && about === `namespace/${namespace}`)
    .map(
      ({ user = "an unknown user", resource, name }) =>
        `${user} created ${formatObjectName(resource, name)} in it`,
    );
}

/** The objects of other users that the garbage collector would delete with their owner. */
function conflictsOfDependents(
  { action, object: owner }: UndoStep,
  { others }: Incident,
): readonly string[] {
  if (action !== "delete") return [];
  const isOwned = ({ object }: RecentChange): boolean =>
    object?.metadata.ownerReferences?.some(
      ({ uid, controller }) => uid === owner.metadata.uid && !controller,
    ) ?? false;
  const isLatest = (change: RecentChange): boolean =>
    others.find((other) => idOf(other) === idOf(change)) === change;
  return others
    .filter((change) => isOwned(change) && isLatest(change))
    .map(
      ({ user = "an unknown user", resource, name }) =>
        `${formatObjectName(resource, name)} of ${user} would be deleted with it`,
    );
}

const PHASES = { delete: 0, revert: 1_000, create: 2_000 } as const;

/** Deletions and reverts come first, because they free quotas. A namespace encloses its objects. */
function rankOf({ action, resource }: UndoStep): number {
  if (qualifiedResource(resource) === "namespaces") return action === "delete" ? Infinity : -1;
  return PHASES[action] + creationRank(resource);
}
