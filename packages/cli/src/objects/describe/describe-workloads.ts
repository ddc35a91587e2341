/** Deployments and replica sets in the output of `describe`. Pure. */
import type { Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Deployment, ReplicaSet, ReplicaSetCondition } from "@sagong/api/gen/apps-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { selectorText } from "@sagong/api/selectors";
import { type DescribeText, textOrNone, timeText } from "./describe-text.ts";
import type { Describer } from "./describer.ts";
import { describePodTemplate } from "./pod-spec.ts";

const HASH_LABEL = "pod-template-hash";

export const describeDeployment: Describer<Deployment> = (text, deployment, context) => {
  const { metadata, spec, status } = deployment;
  text.field(0, "Name", metadata.name);
  text.field(0, "Namespace", metadata.namespace);
  text.field(0, "CreationTimestamp", timeText(metadata.creationTimestamp));
  text.labels(0, "Labels", metadata.labels);
  text.annotations(0, metadata.annotations);
  text.field(0, "Selector", selectorOf(spec?.selector));
  const {
    updatedReplicas = 0,
    replicas = 0,
    availableReplicas = 0,
    unavailableReplicas = 0,
  } = status ?? {};
  text.field(
    0,
    "Replicas",
    `${spec?.replicas ?? 1} desired | ${updatedReplicas} updated | ${replicas} total | ${availableReplicas} available | ${unavailableReplicas} unavailable`,
  );
  text.field(0, "StrategyType", spec?.strategy?.type ?? "");
  text.field(0, "MinReadySeconds", spec?.minReadySeconds ?? 0);
  const rolling = spec?.strategy?.rollingUpdate;
  if (rolling) {
    const bounds = `${rolling.maxUnavailable ?? 0} max unavailable, ${rolling.maxSurge ?? 0} max surge`;
    text.field(0, "RollingUpdateStrategy", bounds);
  }
  describePodTemplate(text, spec?.template);
  describeConditions(text, status?.conditions);
  describeReplicaSets(text, deployment, context.related.replicaSets ?? []);
  text.events(context.events, context.nowMs);
};

function describeReplicaSets(
  text: DescribeText,
  { metadata, spec }: Deployment,
  all: readonly Stored<ReplicaSet>[],
): void {
  const owned = all.filter((replicaSet) =>
    (replicaSet.metadata.ownerReferences ?? []).some(({ uid }) => uid === metadata.uid),
  );
  const current = owned.find((replicaSet) =>
    equalTrees(withoutHashLabel(replicaSet.spec?.template), withoutHashLabel(spec?.template)),
  );
  const old = owned
    .filter((one) => one !== current)
    .toSorted((a, b) => (creationSortKey(a) < creationSortKey(b) ? -1 : 1));
  const formatReplicaSets = (replicaSets: readonly ReplicaSet[]): string =>
    textOrNone(
      replicaSets
        .map(
          (one) =>
            `${one.metadata.name} (${one.status?.replicas ?? 0}/${one.spec?.replicas ?? 0} replicas created)`,
        )
        .join(", "),
    );
  text.field(0, "OldReplicaSets", formatReplicaSets(old));
  text.field(0, "NewReplicaSet", formatReplicaSets(current ? [current] : []));
}

function creationSortKey({ metadata }: Stored<ReplicaSet>): string {
  return `${metadata.creationTimestamp ?? ""} ${metadata.name}`;
}

/** The template without the label that the controller adds, so that revisions can be compared. */
export function withoutHashLabel(template: NonNullable<ReplicaSet["spec"]>["template"]): unknown {
  if (!template) return undefined;
  const { [HASH_LABEL]: _hash, ...labels } = template.metadata?.labels ?? {};
  return { ...template, metadata: { ...template.metadata, labels } };
}

export const describeReplicaSet: Describer<ReplicaSet> = (text, replicaSet, context) => {
  const { metadata, spec, status } = replicaSet;
  text.field(0, "Name", metadata.name);
  text.field(0, "Namespace", metadata.namespace);
  text.field(0, "Selector", selectorOf(spec?.selector));
  text.labels(0, "Labels", metadata.labels);
  text.annotations(0, metadata.annotations);
  const controller = (metadata.ownerReferences ?? []).find((owner) => owner.controller);
  if (controller) text.field(0, "Controlled By", `${controller.kind}/${controller.name}`);
  text.field(0, "Replicas", `${status?.replicas ?? 0} current / ${spec?.replicas ?? 1} desired`);
  const own = (context.related.pods ?? []).filter((pod) =>
    (pod.metadata.ownerReferences ?? []).some((owner) => owner.uid === metadata.uid),
  );
  const count = (phase: string): number => own.filter((pod) => pod.status?.phase === phase).length;
  text.field(
    0,
    "Pods Status",
    `${count("Running")} Running / ${count("Pending")} Waiting / ${count("Succeeded")} Succeeded / ${count("Failed")} Failed`,
  );
  describePodTemplate(text, spec?.template);
  describeConditions(text, status?.conditions);
  text.events(context.events, context.nowMs);
};

function selectorOf(selector: LabelSelector | undefined): string {
  return textOrNone(selector && selectorText(selector));
}

function describeConditions(
  text: DescribeText,
  conditions: readonly Pick<ReplicaSetCondition, "type" | "status" | "reason">[] = [],
): void {
  if (conditions.length === 0) return;
  text.block("Conditions:\n  Type\tStatus\tReason");
  text.line(1, "----\t------\t------");
  for (const one of conditions) text.line(1, `${one.type} \t${one.status}\t${one.reason ?? ""}`);
}
