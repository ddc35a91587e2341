/**
 * Restores an earlier state of an object through a normal write, with all checks and the user's own
 * permissions. Status and identity are not restored. A deleted object is created again.
 */
import {
  ifFound,
  isApiError,
  type KubeObject,
  type ObjectKey,
  qualifiedResource,
  type Resource,
} from "@sagong/api";
import type { Tree } from "@sagong/api/codec";
import { changedFields, type FieldChange } from "@sagong/api/patch";
import { isRecord } from "@sagong/base";
import { type ServerResource, formatObjectName } from "../discovery.ts";
import { ObjectError } from "../object-error.ts";
import type { ToldChange } from "../object-history-types.ts";
import { historyOf, describeChanges } from "../object-history.ts";
import type { ObjectSession } from "../object-session.ts";
import { momentOf, openPastSession } from "../past-session.ts";
import { CurrentObjects } from "./current-objects.ts";
import { MAX_WRITE_ATTEMPTS, rebaseOnStatus } from "./rebase-on-status.ts";
import { restoreFields } from "./restore-fields.ts";
import { findExistingOwners, restoreObject } from "./restore-object.ts";
import type { RestoredObject } from "./restored-object.ts";
import { revertChanges } from "./revert-changes.ts";
import { UNDO_MANAGER, writeRestored } from "./write-restored.ts";

/**
 * Options for an undo. By default, it restores the state before the last change. Status changes do
 * not count.
 */
export interface UndoOptions {
  /** The revision to restore. `sagong history` lists the revisions. */
  readonly to?: number | undefined;
  /** The moment to restore: an age such as `10m`, a time or a revision. */
  readonly at?: string | undefined;
  /** The revision of one change to revert. The later changes of the object stay. */
  readonly only?: number | undefined;
}

export interface UndoPlan extends RestoredObject {
  readonly resource: ServerResource;
  readonly key: ObjectKey;
  /** The reverted change; undefined if the user named a time. */
  readonly undone?: ToldChange | undefined;
  /** Store revision of the restored state. */
  readonly revision: number;
  /** The object on which the plan is based; undefined if it no longer exists. */
  readonly current?: KubeObject | undefined;
  /** Whether the object must be created because it no longer exists. */
  readonly isNew: boolean;
  readonly changes: readonly FieldChange[];
  /** With `only`: the later changes that the undo overwrites, because they concern the same fields. */
  readonly conflicts?: readonly string[] | undefined;
  /** Store revision at which the contents of a deleted namespace or definition can be read. */
  readonly contentsAt?: number | undefined;
}

/** Number of changes of one object that are read to find an earlier one. */
const MAX_CHANGES = 5_000;

const ASSIGNED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  persistentvolumeclaims: ["volumeName"],
  persistentvolumes: ["claimRef"],
  pods: ["nodeName"],
};

/** Plans the undo. Rejects with `ObjectError` or `ApiError` if it is impossible. */
export async function planUndo(
  session: ObjectSession,
  target: Pick<UndoPlan, "resource" | "key">,
  options: UndoOptions,
): Promise<UndoPlan> {
  const { resource, key } = target;
  const now = await ifFound(session.calls.get(resource, key));
  if (now?.metadata.deletionTimestamp !== undefined) {
    throw new ObjectError(`${key.name} is being deleted: undo it when the deletion is complete`);
  }
  const { only } = options;
  const { former, undone, revision, conflicts } =
    now && only !== undefined
      ? await revertOneChange(session, { ...target, now }, only)
      : await chooseState(session, target, only === undefined ? options : { to: only - 1 });
  if (!former)
    throw noEarlierStateError(target, {
      isThere: now !== undefined,
      isLast: !!undone && only === undefined,
    });
  const present = new CurrentObjects(session);
  if (!now) {
    const remade = await restoreObject(resource, former, present);
    const contentsAt = HAS_CONTENTS.has(qualifiedResource(resource)) ? revision : undefined;
    return { ...target, undone, revision, ...remade, isNew: true, changes: [], contentsAt };
  }
  const { owners, notes } = await findExistingOwners(former, present);
  const metadata = { ...former.metadata, ownerReferences: owners };
  const object = restoreFields(now, withAssignedFields(resource, { ...former, metadata }, now));
  const changes = changedFields(now, object);
  const restored = { object, notes, changes, conflicts };
  return { ...target, undone, revision, current: now, isNew: false, ...restored };
}

/** Kinds whose deletion also deletes other objects that no controller recreates. */
const HAS_CONTENTS: ReadonlySet<string> = new Set([
  "namespaces",
  "customresourcedefinitions.apiextensions.k8s.io",
]);

/**
 * Builds the error for an object that did not exist before. An undo would delete the object and
 * everything it owns, so the user must request that explicitly.
 */
function noEarlierStateError(
  { resource, key }: Pick<UndoPlan, "resource" | "key">,
  { isThere, isLast }: { readonly isThere: boolean; readonly isLast: boolean },
): ObjectError {
  const name = formatObjectName(resource, key.name);
  if (!isThere) {
    return new ObjectError(
      `${name} did not exist then either: expected a time at which it existed`,
    );
  }
  const why = isLast ? "was created by its last change" : "did not exist then";
  const place = key.namespace === undefined ? "" : ` -n ${key.namespace}`;
  return new ObjectError(
    `${name} ${why}, and undo deletes nothing: to remove it, type "sagong delete ${name}${place}"`,
  );
}

/**
 * Resolves with the restored object. Call `undoContents()` afterwards to restore the contents of a
 * namespace or definition.
 */
export async function undo(
  session: ObjectSession,
  undoing: UndoPlan,
  { dryRun = false }: { readonly dryRun?: boolean } = {},
): Promise<KubeObject> {
  const { calls } = session;
  const { resource, key, current: planned } = undoing;
  if (!planned) return writeRestored(session, resource, undoing, { dryRun, replaces: false });
  for (let [object, attempt] = [undoing.object, 1]; ; attempt++) {
    try {
      return await calls.update(resource, key, { object, fieldManager: UNDO_MANAGER, dryRun });
    } catch (error) {
      if (!isApiError(error, "Conflict") || attempt === MAX_WRITE_ATTEMPTS) throw error;
      const latest = await calls.get(resource, key);
      const rebased = rebaseOnStatus(undoing.object, { planned, latest });
      if (!rebased) throw error;
      object = rebased;
    }
  }
}

interface ChosenRevision {
  readonly former: KubeObject | undefined;
  /** Store revision of the restored state. */
  readonly revision: number;
  readonly undone?: ToldChange | undefined;
  readonly conflicts?: readonly string[];
}

async function revertOneChange(
  { calls }: ObjectSession,
  { resource, key, now }: Pick<UndoPlan, "resource" | "key"> & { readonly now: KubeObject },
  revision: number,
): Promise<ChosenRevision> {
  const history = await historyOf(calls, resource, key, { limit: MAX_CHANGES });
  const [undone, ...later] = describeChanges(history)
    .map((change, at, all) => {
      const before = at === 0 ? history.first : all[at - 1]?.object;
      return { ...change, ...key, resource, before };
    })
    .filter((change) => change.revision >= revision);
  if (undone?.revision !== revision) {
    throw new ObjectError(
      `revision ${revision} is not among the last ${MAX_CHANGES} changes of ${key.name}`,
    );
  }
  // A deletion may begin with a change that only marks the object.
  const { object, ...deletion } = undone;
  const { wanted, conflicts, notes } = revertChanges({
    now,
    undone: [object?.metadata.deletionTimestamp ? deletion : undone],
    others: later.toReversed(),
  });
  if (notes.length > 0) throw new ObjectError(`${key.name}: ${notes.join("; ")}`);
  return { former: wanted, undone, revision: revision - 1, conflicts };
}

async function chooseState(
  session: ObjectSession,
  { resource, key }: Pick<UndoPlan, "resource" | "key">,
  { to, at }: UndoOptions,
): Promise<ChosenRevision> {
  const when = at ?? (to === undefined ? undefined : String(to));
  if (when !== undefined) {
    const { revision } = await momentOf(session.calls, when);
    const { calls } = await openPastSession(session, String(revision));
    return { former: await ifFound(calls.get(resource, key)), revision };
  }
  const history = await historyOf(session.calls, resource, key);
  const changes = describeChanges(history);
  const before = (index: number): KubeObject | undefined =>
    index === 0 ? history.first : changes[index - 1]?.object;
  const isWanted = ({ field }: FieldChange): boolean => !isClusterAssigned(resource, field);
  let index = changes.findLastIndex(
    ({ what, fields }) => what !== "changed" || fields.some(isWanted),
  );
  if (index < 0) throw new ObjectError(`${key.name} has not changed since the history began`);
  const last = changes[index];
  // A deletion starts with the user's request. Controllers then remove the finalizers, and each
  // removal is a separate change.
  while (last?.what === "deleted" && before(index)?.metadata.deletionTimestamp && index > 0)
    index--;
  const begun = changes[index];
  const undone = last && begun && { ...begun, what: last.what };
  return { former: before(index), undone, revision: (begun?.revision ?? 1) - 1 };
}

/**
 * Whether the cluster sets a changed field, such as a pod's `spec.nodeName` or a claim's volume. An
 * undo must not remove such fields from `spec`.
 */
function isClusterAssigned(resource: Resource, field: string): boolean {
  const names = ASSIGNED_FIELDS[qualifiedResource(resource)] ?? [];
  return names.some((name) => field === `spec.${name}` || field.startsWith(`spec.${name}.`));
}

/** Returns `then`, with missing cluster-assigned fields filled in from the current object. */
function withAssignedFields(resource: Resource, then: KubeObject, now: KubeObject): KubeObject {
  const names = ASSIGNED_FIELDS[qualifiedResource(resource)] ?? [];
  const [old, present] = [then, now].map((one) => (isRecord(one) ? one["spec"] : undefined));
  if (!isRecord(old) || !isRecord(present)) return then;
  const missing = names.filter((name) => !(name in old) && name in present);
  if (missing.length === 0) return then;
  const spec = { ...old, ...Object.fromEntries(missing.map((name) => [name, present[name]])) };
  const assigned: KubeObject & { readonly spec: Tree } = { ...then, spec };
  return assigned;
}
