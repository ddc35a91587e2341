/** Explains why a deleted object still exists: which finalizers it waits for. Pure. */
import { type KubeObject, PODS, REPLICA_SETS, type Resource } from "@sagong/api";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import { ageOf } from "@sagong/api/meta";
import { quoteIfNeeded } from "@sagong/base";
import { withNamespace, type Answer, problemAnswer } from "./answer.ts";
import type { Facts } from "./facts.ts";
import { transientFor } from "./unobserved-change.ts";

interface Finalizer {
  /** The component that removes the finalizer. */
  readonly by: string;
  /** The condition for the removal. */
  readonly until: string;
}

const KNOWN: Readonly<Record<string, Finalizer>> = {
  foregroundDeletion: { by: "the garbage collector", until: "its dependents are deleted" },
  orphan: { by: "the garbage collector", until: "its dependents no longer refer to it" },
  "kubernetes.io/pvc-protection": {
    by: "the controller of claims",
    until: "no pod uses the claim",
  },
  "kubernetes.io/pv-protection": {
    by: "the controller of volumes",
    until: "no claim uses the volume",
  },
  "provisioner.storage.kubernetes.io/cloning-protection": {
    by: "the volume provisioner",
    until: "all copies of the claim are complete",
  },
  "snapshot.storage.kubernetes.io/pvc-as-source-protection": {
    by: "the controller of snapshots",
    until: "all snapshots of the claim are complete",
  },
  "snapshot.storage.kubernetes.io/volumesnapshot-as-source-protection": {
    by: "the controller of snapshots",
    until: "no claim is being created from the snapshot",
  },
  "snapshot.storage.kubernetes.io/volumesnapshot-bound-protection": {
    by: "the controller of snapshots",
    until: "the storage has deleted it",
  },
  "batch.kubernetes.io/job-tracking": {
    by: "the job controller",
    until: "its result is counted",
  },
  "service.kubernetes.io/load-balancer-cleanup": {
    by: "the cloud's service controller",
    until: "the load balancer is deleted",
  },
};

/** The time that working programs may need to clean up after a deletion. */
export const CLEANUP_MS = 60_000;

export interface DeletedObject {
  /** Name of the object, for example `pod/web-1`. */
  readonly about: string;
  readonly object: KubeObject;
}

/**
 * Explains the finalizers of a deleted object. Undefined if the object was not deleted or has none.
 */
export function explainFinalizers(
  facts: Facts,
  { about, object }: DeletedObject,
): Answer | undefined {
  const { deletionTimestamp, finalizers = [] } = object.metadata;
  if (deletionTimestamp === undefined || finalizers.length === 0) return undefined;
  const waits = finalizers.map((name) => {
    const known = KNOWN[name];
    return known
      ? `${name}, which ${known.by} removes when ${known.until}`
      : `${name}, which the program that added it must remove`;
  });
  const foreign = finalizers.filter((name) => !KNOWN[name]);
  return problemAnswer(
    about,
    `was deleted ${ageOf(deletionTimestamp, facts.nowMs)} ago, but is blocked by the finalizer ${waits.join(", and by ")}`,
    {
      field: `metadata.finalizers[${Math.max(0, finalizers.indexOf(foreign[0] ?? ""))}]`,
      help: foreign.flatMap((name) => removeFinalizerHelp(name, { about, object })),
      causes: finalizers.includes("foregroundDeletion") ? explainDependents(facts, object) : [],
      ...transientFor(facts, deletionTimestamp, CLEANUP_MS),
    },
  );
}

/**
 * Advice for a finalizer that an unknown program has set. The command removes only this finalizer,
 * because the other finalizers protect other things.
 */
function removeFinalizerHelp(name: string, { about, object }: DeletedObject): readonly string[] {
  const others = (object.metadata.finalizers ?? []).filter((one) => one !== name);
  const patch = JSON.stringify({ metadata: { finalizers: others.length > 0 ? others : null } });
  const program = name.includes("/") ? name.slice(0, name.indexOf("/")) : name;
  return [
    `check that the program for ${program} is running`,
    `if that program no longer exists (nothing will be cleaned up then): kubectl patch ${withNamespace(quoteIfNeeded(about), object)} --type=merge -p ${quoteIfNeeded(patch)}`,
  ];
}

/** Objects that belong to this one. Only checks the kinds that are usually owned. */
function explainDependents(facts: Facts, { metadata }: KubeObject): readonly Answer[] {
  const owned = (resource: Resource, kind: string): readonly string[] =>
    (facts.list(resource, metadata.namespace) ?? [])
      .filter((one) => ownersOf(one).some(({ uid }) => uid === metadata.uid))
      .map((one) => `${kind}/${one.metadata.name}`);
  const names = [...owned(REPLICA_SETS, "replicaset"), ...owned(PODS, "pod")];
  const [first] = names;
  if (first === undefined) return [];
  return [
    problemAnswer(first, "belongs to it and still exists", {
      ...(names.length > 1 ? { alike: names.slice(1) } : {}),
      help: [`sagong why ${withNamespace(quoteIfNeeded(first), { metadata })}`],
    }),
  ];
}

function ownersOf({ metadata }: KubeObject): readonly OwnerReference[] {
  return metadata.ownerReferences ?? [];
}
