/**
 * Deletes an object. The object is either removed immediately or marked for deletion. A marked
 * object is removed once it has no finalizers and its grace period has ended.
 */
import { conflict, type KubeObject, type ObjectKey } from "@sagong/api";
import { equalTrees, increment } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import { type KindDefinition, withCondition } from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import type { DeleteOptions, WriteContext } from "../admission/write-context.ts";
import { withResourceVersion } from "../storage/cached-object.ts";
import { objectKey } from "../storage/key-path.ts";
import { fromStored, withoutResourceVersion } from "../storage/stored-form.ts";
import { allocatorOf } from "./allocators.ts";
import { canBeRemoved } from "./finalizers.ts";
import { guaranteedUpdate } from "./guaranteed-update.ts";
import { type WriteDependencies } from "./write-dependencies.ts";

export interface DeleteRequest {
  readonly kind: KindDefinition;
  readonly key: ObjectKey;
  readonly options: DeleteOptions;
  readonly context: WriteContext;
}

/** Resolves with the object after the deletion: marked as deleted, or in its last state. */
export function deleteObject(
  deletion: DeleteRequest,
  dependencies: WriteDependencies,
): Promise<KubeObject> {
  const { kind, key, options, context } = deletion;
  const { clock } = dependencies;
  const storage = dependencies.storageOf(kind);
  const path = objectKey(kind, key);
  return guaranteedUpdate(deletion, dependencies, async (stored, isLatest) => {
    const before = withResourceVersion(stored).object;
    checkPreconditions(kind, before, options);
    options.check?.(before);
    const request = { kind, context, object: before, before, deletion: options };
    const admitted = { ...request, operation: "delete" } as const;
    await dependencies.admission.admit(admitted, dependencies);
    await dependencies.admission.validate(admitted, dependencies);
    const explained = withDeletionCondition(before, options, timeText(clock.wallMs()));
    const marked = markDeleted(kind, explained, { options, nowMs: clock.wallMs() });
    if (context.dryRun)
      return fromStored(
        kind,
        withResourceVersion({ object: marked, version: stored.version }).object,
      );
    const note = dependencies.noteOf([kind], context);
    if (canBeRemoved(kind, marked)) {
      // Watches report a deleted object's last state, so that state is written before the deletion.
      const last =
        explained === before
          ? stored.version
          : await storage.update(path, withoutResourceVersion(explained), stored.version);
      const version = last === undefined ? undefined : await storage.delete(path, last, note);
      if (version === undefined) return undefined;
      dependencies.recordAuthor(kind, version, context);
      await allocatorOf(kind).release(before, dependencies);
      // Without a grace period the object was never marked as deleted.
      const isGraceful = kind.strategy.graceSeconds(before, undefined) !== undefined;
      return fromStored(
        kind,
        withResourceVersion({ object: isGraceful ? marked : explained, version }).object,
      );
    }
    if (equalTrees(withoutResourceVersion(marked), withoutResourceVersion(stored.object)))
      return isLatest ? fromStored(kind, before) : undefined;
    const version = await storage.update(
      path,
      withoutResourceVersion(marked),
      stored.version,
      undefined,
      note,
    );
    if (version === undefined) return undefined;
    dependencies.cacheWrite(kind, { object: marked, version });
    dependencies.recordAuthor(kind, version, context);
    return fromStored(kind, withResourceVersion({ object: marked, version }).object);
  });
}

function withDeletionCondition(
  before: KubeObject,
  { condition }: DeleteOptions,
  nowText: string,
): KubeObject {
  return condition ? withCondition(before as Pod, condition, nowText) : before; // Only pods have a condition.
}

function markDeleted(
  { strategy }: KindDefinition,
  before: KubeObject,
  { options, nowMs }: { readonly options: DeleteOptions; readonly nowMs: number },
): KubeObject {
  const { metadata } = before;
  // A negative grace period means the shortest grace period, not immediate deletion
  // (rest.BeforeDelete).
  const requestedSeconds = (options.gracePeriodSeconds ?? 0) < 0 ? 1 : options.gracePeriodSeconds;
  const finalizers = finalizersAfterDeletion(
    propagationPolicyOf(strategy, before, options),
    metadata.finalizers ?? [],
  );
  if (metadata.deletionTimestamp !== undefined)
    return {
      ...before,
      metadata: { ...shortenGracePeriod(metadata, requestedSeconds), finalizers },
    };
  const grace = strategy.graceSeconds(before, requestedSeconds) ?? 0;
  const marked: ObjectMeta = {
    ...metadata,
    finalizers,
    deletionTimestamp: timeText(nowMs + graceMs(grace)),
    deletionGracePeriodSeconds: grace,
    // Controllers that compare generations must notice the deletion.
    ...(metadata.generation ? { generation: increment(metadata.generation) } : {}),
  };
  return strategy.prepareDelete({ ...before, metadata: marked });
}

/** The longest time.Duration, about 292 years. JavaScript dates end only a little later. */
const MAX_GRACE_MS = 2 ** 63 / 1e6;

function graceMs(seconds: number): number {
  return Math.min(Number(seconds) * 1000, MAX_GRACE_MS);
}

/**
 * A second deletion can only shorten the grace period, which still counts from the first deletion.
 */
function shortenGracePeriod(
  metadata: ObjectMeta,
  requestedSeconds: number | undefined,
): ObjectMeta {
  const { deletionTimestamp = "", deletionGracePeriodSeconds: known = 0 } = metadata;
  if (requestedSeconds === undefined || requestedSeconds >= known) return metadata;
  const endMs = Date.parse(deletionTimestamp) - (graceMs(known) - graceMs(requestedSeconds));
  return {
    ...metadata,
    deletionTimestamp: timeText(endMs),
    deletionGracePeriodSeconds: requestedSeconds,
  };
}

/**
 * Returns the propagation policy for dependents, or undefined if neither the request nor the kind
 * sets one.
 */
function propagationPolicyOf(
  { orphans }: KindDefinition["strategy"],
  { metadata: { finalizers = [], deletionTimestamp } }: KubeObject,
  { propagationPolicy }: DeleteOptions,
): string | undefined {
  const isSaid =
    propagationPolicy !== undefined ||
    deletionTimestamp !== undefined ||
    finalizers.some((one) => [...BY_POLICY.values()].includes(one));
  return orphans && !isSaid ? "Orphan" : propagationPolicy;
}

const BY_POLICY: ReadonlyMap<string, string> = new Map([
  ["Foreground", "foregroundDeletion"],
  ["Orphan", "orphan"],
]);

/**
 * Returns the finalizers after the deletion. A new propagation policy replaces an earlier
 * deletion's policy.
 */
function finalizersAfterDeletion(
  policy: string | undefined,
  before: readonly string[],
): readonly string[] | undefined {
  if (policy === undefined) return before.length > 0 ? before : undefined;
  const others = before.filter((one) => ![...BY_POLICY.values()].includes(one));
  const added = BY_POLICY.get(policy);
  const finalizers = added === undefined ? others : [...others, added];
  return finalizers.length > 0 ? finalizers : undefined;
}

function checkPreconditions(
  kind: KindDefinition,
  { metadata }: KubeObject,
  expected: DeleteOptions,
): void {
  const { name = "" } = metadata;
  for (const [field, what, cause] of PRECONDITIONS) {
    const [wanted, found] = [expected[field], metadata[field]];
    if (wanted === undefined || wanted === found) continue;
    const why = `the ${what} in the precondition (${wanted}) does not match the ${what} in record (${found}). The object might have been ${cause}`;
    // Kubernetes names the kind here, in place of the resource.
    throw conflict({ group: kind.group, resource: kind.kind }, name, why);
  }
}

const PRECONDITIONS = [
  ["uid", "UID", "deleted and then recreated"],
  ["resourceVersion", "ResourceVersion", "modified"],
] as const;
