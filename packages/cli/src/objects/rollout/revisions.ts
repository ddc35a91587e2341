/** The revisions of a deployment, which are recorded in its replica sets. */
import { apiVersionOf, REPLICA_SETS } from "@sagong/api";
import { compareIntegers, type Integer } from "@sagong/api/codec";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { selectorText } from "@sagong/api/selectors";
import { revisionOf } from "@sagong/api/types";
import { formatTable, DESCRIBE_STYLE } from "@sagong/base/terminal";
import { CommandError, type Session } from "@sagong/client/session";
import { DescribeText } from "../describe/describe-text.ts";
import { describePodTemplate } from "../describe/pod-spec.ts";

const CHANGE_CAUSE = "kubernetes.io/change-cause";

/**
 * Replica sets by revision, oldest first. A replica set without a revision is ignored, because the
 * controller has not processed it yet.
 */
export async function revisionsOf(
  { calls }: Session,
  deployment: Deployment,
): Promise<readonly (readonly [Integer, ReplicaSet])[]> {
  const { namespace, uid } = deployment.metadata;
  const labelSelector = selectorText(deployment.spec?.selector ?? {});
  const { items } = await calls.list(REPLICA_SETS, { namespace, labelSelector });
  return (items as readonly ReplicaSet[]) // The resource determines the type.
    .filter(({ metadata }) =>
      (metadata.ownerReferences ?? []).some((owner) => owner.controller && owner.uid === uid),
    )
    .map((replicaSet) => [revisionOf(replicaSet), replicaSet] as const)
    .filter(([revision]) => revision > 0)
    .toSorted(([a], [b]) => compareIntegers(a, b))
    .map(([revision, replicaSet]) => [
      revision,
      { apiVersion: apiVersionOf(REPLICA_SETS), kind: REPLICA_SETS.kind, ...replicaSet },
    ]);
}

export function revisionAt(
  revisions: readonly (readonly [Integer, ReplicaSet])[],
  wanted: Integer,
): ReplicaSet {
  const found = revisions.find(([revision]) => revision === wanted);
  if (found) return found[1];
  throw new CommandError(`unable to find specified revision ${wanted} in history`);
}

/** The table of `rollout history`, with a final empty line. */
export function historyText(revisions: readonly (readonly [Integer, ReplicaSet])[]): string {
  const rows = revisions.map(([revision, { metadata }]) => [
    `${revision}`,
    metadata.annotations?.[CHANGE_CAUSE] ?? "<none>",
  ]);
  return `${formatTable([["REVISION", "CHANGE-CAUSE"], ...rows], DESCRIBE_STYLE)}\n`;
}

/** The pod template of one revision. Like kubectl, this does not align the tabs. */
export function revisionText(replicaSet: ReplicaSet): string {
  const text = new DescribeText();
  const template = replicaSet.spec?.template;
  const cause = replicaSet.metadata.annotations?.[CHANGE_CAUSE];
  const annotations = {
    ...template?.metadata?.annotations,
    ...(cause === undefined ? {} : { [CHANGE_CAUSE]: cause }),
  };
  describePodTemplate(
    text,
    template && { ...template, metadata: { ...template.metadata, annotations } },
  );
  return text.textWithTabs();
}
