/**
 * Maps replica sets to the revisions of a deployment: finds the one with the current template, and
 * calculates revision numbers and the annotations that replica sets copy from their deployment.
 * Pure.
 */
import type { Stored } from "@sagong/api";
import { equalTrees, type Integer, parseInteger } from "@sagong/api/codec";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { applyPodDefaults } from "@sagong/api/kinds";
import { REVISION_ANNOTATION } from "@sagong/api/types";
import { compareText } from "@sagong/base";
import { templateHash } from "@sagong/client/controller";

export const HASH_LABEL = "pod-template-hash";
/** Lists the earlier revision numbers of a replica set that a rollback made current again. */
export const HISTORY_ANNOTATION = "deployment.kubernetes.io/revision-history";
export const DESIRED_ANNOTATION = "deployment.kubernetes.io/desired-replicas";
export const MAX_ANNOTATION = "deployment.kubernetes.io/max-replicas";

/** Annotations that belong to the deployment alone and are not copied to its replica sets. */
const OWN_ANNOTATIONS: ReadonlySet<string> = new Set([
  "kubectl.kubernetes.io/last-applied-configuration",
  REVISION_ANNOTATION,
  HISTORY_ANNOTATION,
  DESIRED_ANNOTATION,
  MAX_ANNOTATION,
]);
/** Maximum length of the history in characters, the same as in kube-controller-manager. */
const MAX_HISTORY = 2_000;

/** The replica set with the deployment's current template. If there are several, the oldest one. */
export function findNewReplicaSet(
  deployment: Deployment,
  owned: readonly Stored<ReplicaSet>[],
): Stored<ReplicaSet> | undefined {
  return owned
    .filter((replicaSet) => hasTemplateOf(deployment, replicaSet))
    .toSorted(compareByAge)[0];
}

export function hasTemplateOf(deployment: Deployment, replicaSet: ReplicaSet): boolean {
  return equalTrees(podOf(replicaSet.spec?.template), podOf(deployment.spec?.template));
}

/** Sorts the oldest first. */
export function compareByAge(a: Stored<ReplicaSet>, b: Stored<ReplicaSet>): number {
  const time = ({ metadata }: ReplicaSet): string => metadata.creationTimestamp ?? "";
  return compareText(time(a), time(b)) || compareText(a.metadata.name, b.metadata.name);
}

/** Name and hash for a replica set of the current template. Each collision changes the hash. */
export function nameOf({ metadata, spec, status }: Deployment): {
  readonly name: string;
  readonly hash: string;
} {
  const hash = templateHash(spec?.template, status?.collisionCount);
  return { name: `${metadata.name}-${hash}`, hash };
}

/** Annotations that the new replica set should have. `before` contains its current annotations. */
export function copiedAnnotations(
  { metadata }: Deployment,
  revision: Integer,
  before: Readonly<Record<string, string>> = {},
): Record<string, string> {
  const copied = Object.fromEntries(
    Object.entries(metadata.annotations ?? {}).filter(([key]) => !OWN_ANNOTATIONS.has(key)),
  );
  const old = before[REVISION_ANNOTATION];
  const known = parseInteger(old ?? "0");
  if (known === undefined || known >= revision) return { ...before, ...copied };
  return {
    ...before,
    ...copied,
    [REVISION_ANNOTATION]: String(revision),
    ...(old === undefined ? {} : { [HISTORY_ANNOTATION]: appendRevision(before, old) }),
  };
}

/** Appends a revision to the history. The oldest revisions are dropped if the text is too long. */
function appendRevision(before: Readonly<Record<string, string>>, old: string): string {
  const revisions = [...(before[HISTORY_ANNOTATION]?.split(",") ?? []), old];
  while (revisions.length > 1 && revisions.join(",").length > MAX_HISTORY) revisions.shift();
  return revisions.join(",");
}

type Template = NonNullable<Deployment["spec"]>["template"] | undefined;

/**
 * The pod that the template creates, with all defaults applied. A template written by an older
 * version may lack pod defaults that another template has. This difference must not cause pods to
 * be replaced.
 */
function podOf(template: Template): unknown {
  if (!template) return undefined;
  const { [HASH_LABEL]: _hash, ...labels } = template.metadata?.labels ?? {};
  return applyPodDefaults({ ...template, metadata: { ...template.metadata, labels } });
}
