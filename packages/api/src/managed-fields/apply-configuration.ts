/**
 * Server-side apply merges a configuration into an object. Fields that the applier set earlier and
 * now omits are removed. A field that another manager has set to a different value is a conflict
 * (https://kubernetes.io/docs/reference/using-api/server-side-apply).
 */
import { equalTrees } from "../codec/json-tree.ts";
import type { KubeObject } from "../resource.ts";
import { NO_PAUSE, type Pause, runWithPauses } from "../steps.ts";
import { appliedFieldsInSteps } from "./applied-fields.ts";
import { type FieldConflict, findConflicts } from "./apply-conflict.ts";
import { isEmptySet, union } from "./field-set.ts";
import { type FieldManager, isSameManager, type ManagedEntry } from "./managers.ts";
import { mergeApplied } from "./merge-applied.ts";
import { nullFields } from "./null-fields.ts";
import { changesOf, type FindVersion, type ObjectApiVersion } from "./object-api-version.ts";
import { updateOwners, withoutChangedFields } from "./update-owners.ts";
import { pruneApplied } from "./prune-applied.ts";
import { removeFields } from "./remove-fields.ts";

export interface ApplyInput {
  /** The version of the configuration. */
  readonly version: ObjectApiVersion;
  readonly findVersion: FindVersion;
  /**
   * The stored object. This object and the configuration have no `managedFields`. A new object has
   * empty metadata.
   */
  readonly live: KubeObject;
  readonly config: KubeObject;
  /** The configuration as sent. Unlike the decoded one, it may contain nulls. */
  readonly sent?: unknown;
  readonly entries: readonly ManagedEntry[];
  readonly applier: FieldManager;
  /** The current time in the format of metav1.Time. */
  readonly nowText: string;
  /** Called between the steps. Default: the merge runs without pauses. */
  readonly pause?: Pause;
}

export interface ApplyResult {
  readonly object: KubeObject;
  readonly entries: readonly ManagedEntry[];
  /**
   * Fields that other managers have set to different values. If there are any, the write is allowed
   * only if the client forces it.
   */
  readonly conflicts: readonly FieldConflict[];
}

/**
 * Merges the configuration. Rejects if the object cannot be converted to another manager's API
 * version.
 */
export async function applyConfiguration(application: ApplyInput): Promise<ApplyResult> {
  const { version, findVersion, live, config, applier, nowText, pause = NO_PAUSE } = application;
  const before = await entriesOrInitialOwner(application);
  const last = before.find((entry) => isSameManager(entry, applier));
  const others = before.filter((entry) => entry !== last);
  await pause();
  const nulls = nullFields(version.ownable, application.sent);
  await pause();
  const given = await runWithPauses(appliedFieldsInSteps(version.ownable, config), pause);
  const fields = union(given, nulls.all);
  const own = { ...applier, fields };
  await pause();
  const applied = mergeApplied(version.whole, live, config);
  await pause();
  const merged = removeFields(version.whole, applied, nulls.unset);
  const pruning = { version, findVersion, entries: [...others, own], pause };
  const object = last ? await pruneApplied(merged, { ...pruning, last }) : merged;
  const written = { version, before: live, after: object };
  const apiVersions = others.map((entry) => entry.apiVersion);
  const changesIn = await changesOf(written, {
    findVersion,
    apiVersions,
    unconverted: rethrow,
    pause,
  });
  await pause();
  const conflicts = findConflicts(others, changesIn, nulls.unset);
  await pause();
  const kept = withoutChangedFields(others, changesIn);
  const time = equalTrees(object, live) ? last?.time : nowText;
  return { object, conflicts, entries: isEmptySet(fields) ? kept : [...kept, { ...own, time }] };
}

/**
 * Returns the object's managed fields entries. If there are none, the manager `before-first-apply`
 * owns all fields.
 */
async function entriesOrInitialOwner(application: ApplyInput): Promise<readonly ManagedEntry[]> {
  const { version, findVersion, live, entries, nowText, pause = NO_PAUSE } = application;
  if (entries.length > 0) return entries;
  const { apiVersion } = version;
  const writer = { manager: "before-first-apply", operation: "Update", apiVersion } as const;
  const written = { version, before: undefined, after: live };
  const changesIn = await changesOf(written, {
    findVersion,
    apiVersions: [],
    unconverted: rethrow,
    pause,
  });
  return updateOwners([], { writer, changesIn, nowText });
}

function rethrow(error: unknown): never {
  throw error;
}
