/**
 * Reconstructs changes on a server that stores no history. Replica sets and controller revisions have
 * the earlier templates of a workload. For all other fields there is only `managedFields`. Pure.
 */
import {
  CONTROLLER_REVISIONS,
  DAEMON_SETS,
  DEPLOYMENTS,
  type ObjectKey,
  qualifiedResource,
  REPLICA_SETS,
  type Resource,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import { changedFields, type FieldChange } from "@sagong/api/patch";
import { revisionOf } from "@sagong/api/types";
import type { Facts } from "../facts.ts";
import type { PastChange } from "../questions.ts";
import { type FieldOwner, fieldOwnersOf, fieldWritesOf } from "./field-writes.ts";

export const UNKNOWN_AUTHOR = "an unknown program";

/** The history of an object, or else what its traces show. Oldest first. */
export function knownChanges(
  facts: Facts,
  resource: Resource,
  key: ObjectKey,
): readonly PastChange[] {
  if (!facts.isForeign || facts.isPrediction) return facts.changes(resource, key);
  const object = facts.get(resource, key);
  return object ? traceChanges(facts, resource, object) : [];
}

/** Oldest first. */
export function traceChanges(
  facts: Facts,
  resource: Resource,
  object: Stored,
): readonly PastChange[] {
  const versions = templateVersionsOf(facts, resource, object);
  if (versions.length === 0) return fieldWritesOf(object);
  const rollouts = compareVersions(versions, fieldOwnersOf(object));
  const writes = fieldWritesOf(object).flatMap((write) => {
    const fields = write.fields.filter(({ field }) => !field.startsWith("spec.template"));
    const isRollout = rollouts.some(({ author, ms }) => author === write.author && ms >= write.ms);
    return isRollout || fields.length === 0 ? [] : { ...write, fields };
  });
  return [...writes, ...rollouts].toSorted((a, b) => a.ms - b.ms);
}

interface TemplateVersion {
  readonly source: "replicaset" | "controllerrevision";
  readonly record: Stored;
  readonly number: number;
  /** The part of the workload that has `spec.template`. */
  readonly content: unknown;
}

const EARLIER_NUMBERS = "deployment.kubernetes.io/revision-history";
const HASH_FIELD = "spec.template.metadata.labels.pod-template-hash";

function templateVersionsOf(
  facts: Facts,
  resource: Resource,
  workload: Stored,
): readonly TemplateVersion[] {
  const is = (one: Resource): boolean => qualifiedResource(one) === qualifiedResource(resource);
  if (is(DEPLOYMENTS))
    return facts.owned(REPLICA_SETS, workload).map((record) => ({
      source: "replicaset",
      record,
      number: Number(revisionOf(record)),
      content: { spec: { template: record.spec?.template } },
    }));
  if (!is(STATEFUL_SETS) && !is(DAEMON_SETS)) return [];
  return facts.owned(CONTROLLER_REVISIONS, workload).map((record) => ({
    source: "controllerrevision",
    record,
    number: Number(record.revision),
    content: record.data,
  }));
}

function compareVersions(
  versions: readonly TemplateVersion[],
  owners: readonly FieldOwner[],
): readonly PastChange[] {
  const steps = versions
    .toSorted((a, b) => a.number - b.number)
    .flatMap((after) => {
      // A rollback gives an old record the next number, which leaves a gap.
      const before = versions.find(({ number }) => number === after.number - 1);
      const fields = (before ? changedFields(before.content, after.content) : []).filter(
        ({ field }) => field !== HASH_FIELD,
      );
      return fields.length > 0 ? { after, fields } : [];
    });
  return steps.map(({ after, fields }, at) => {
    // A field's owner is the author of its last change only.
    const owner = at === steps.length - 1 ? findOwner(owners, fields) : undefined;
    return {
      source: after.source,
      revision: 0,
      rollout: after.number,
      ms: startTimeOf(after, owner),
      author: owner?.manager ?? UNKNOWN_AUTHOR,
      what: "changed",
      fields,
    };
  });
}

function findOwner(
  owners: readonly FieldOwner[],
  changes: readonly FieldChange[],
): FieldOwner | undefined {
  const isChanged = (path: string): boolean =>
    changes.some(({ field }) => isWithin(path, field) || isWithin(field, path));
  return owners.findLast(({ fields }) => fields.some(isChanged));
}

function isWithin(path: string, parent: string): boolean {
  return path === parent || path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);
}

/** A rollback reuses an old record, and writes it. A replica set is also written when it is scaled. */
function startTimeOf({ source, record }: TemplateVersion, owner: FieldOwner | undefined): number {
  const { creationTimestamp = "", annotations = {} } = record.metadata;
  const createdMs = Date.parse(creationTimestamp);
  if (source === "replicaset" && annotations[EARLIER_NUMBERS] === undefined) return createdMs;
  const writtenMs = fieldOwnersOf(record).at(-1)?.ms || createdMs;
  return Math.min(writtenMs, owner?.ms || writtenMs);
}
