/** Plans `rollout undo`: restores the pod template of an earlier revision. */
import type { Stored } from "@sagong/api";
import { equalTrees, type Integer } from "@sagong/api/codec";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { REVISION_ANNOTATION, revisionOf } from "@sagong/api/types";
import { LAST_APPLIED } from "@sagong/client/objects";
import { CommandError } from "@sagong/client/session";
import { withoutHashLabel } from "../describe/describe-workloads.ts";
import { revisionAt } from "./revisions.ts";

export interface RestorePlan {
  readonly replicaSet: ReplicaSet;
  /**
   * JSON patch for the deployment. Undefined if the deployment already has the revision's template.
   */
  readonly patch: readonly object[] | undefined;
}

/** Annotations that belong to the deployment itself and not to a revision. */
const OWN_ANNOTATIONS = [
  LAST_APPLIED,
  REVISION_ANNOTATION,
  "deployment.kubernetes.io/revision-history",
  "deployment.kubernetes.io/desired-replicas",
  "deployment.kubernetes.io/max-replicas",
  "deprecated.deployment.rollback.to",
];

/** `toRevision` 0 means the previous revision. Throws `CommandError`. */
export function planRestore(
  deployment: Stored<Deployment>,
  revisions: readonly (readonly [Integer, ReplicaSet])[],
  toRevision: Integer,
): RestorePlan {
  if (deployment.spec?.paused) {
    throw new CommandError(
      "you cannot rollback a paused deployment; resume it first with 'sagong rollout resume' and try again",
    );
  }
  const replicaSet = toRevision > 0 ? revisionAt(revisions, toRevision) : revisions.at(-2)?.[1];
  if (!replicaSet) {
    throw new CommandError(`no rollout history found for deployment "${deployment.metadata.name}"`);
  }
  const template = withoutHashLabel(replicaSet.spec?.template);
  if (equalTrees(template, withoutHashLabel(deployment.spec?.template))) {
    return { replicaSet, patch: undefined };
  }
  const replace = [
    { op: "replace", path: "/spec/template", value: template },
    // "add" also replaces existing annotations.
    { op: "add", path: "/metadata/annotations", value: annotationsOf(deployment, replicaSet) },
  ];
  return { replicaSet, patch: replace };
}

export function skippedText(replicaSet: ReplicaSet): string {
  return `skipped rollback (current template already matches revision ${revisionOf(replicaSet)})`;
}

function annotationsOf(deployment: Deployment, replicaSet: ReplicaSet): Record<string, string> {
  const isOwn = ([key]: [string, string]): boolean => OWN_ANNOTATIONS.includes(key);
  return Object.fromEntries([
    ...Object.entries(deployment.metadata.annotations ?? {}).filter(isOwn),
    ...Object.entries(replicaSet.metadata.annotations ?? {}).filter((entry) => !isOwn(entry)),
  ]);
}
