/** Explains why an autoscaler does not scale. Pure. */
import {
  DEPLOYMENTS,
  HORIZONTAL_POD_AUTOSCALERS,
  PODS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import type { HorizontalPodAutoscaler } from "@sagong/api/gen/autoscaling-v2";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { quoteIfNeeded } from "@sagong/base";
import { type Answer, nameOf, problemAnswer, healthyAnswer, withNamespace } from "../answer.ts";
import { explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { explainPodProblems } from "./owned-pods.ts";
import { referencesOf } from "../../references/references-of.ts";
import { explainBrokenReferences } from "../broken-reference.ts";
import { transientFor } from "../unobserved-change.ts";

/** Messages that mean that the metrics API works but has no metrics for these pods. */
const NO_METRICS = /no metrics returned from resource metrics API|did not receive metrics for/;

/** The time that the first metrics of new pods may need. */
const FIRST_METRICS_MS = 120_000;

export function explainAutoscaler(facts: Facts, scaler: Stored<HorizontalPodAutoscaler>): Answer {
  const about = nameOf("horizontalpodautoscaler", scaler);
  const held = explainFinalizers(facts, { about, object: scaler });
  if (held) return held;
  const { spec, status } = scaler;
  const { conditions = [], currentReplicas = 0, desiredReplicas = 0 } = status ?? {};
  const target = `${spec?.scaleTargetRef.kind.toLowerCase() ?? ""}/${spec?.scaleTargetRef.name ?? ""}`;
  const stopped = conditions.find(
    ({ type, status: is }) => (type === "AbleToScale" || type === "ScalingActive") && is !== "True",
  );
  // The controller only reads metrics after it has found the target.
  const fault =
    stopped?.type === "ScalingActive" ? undefined : explainTarget(facts, scaler, target);
  if (fault) return fault;
  const young = transientFor(facts, scaler.metadata.creationTimestamp, FIRST_METRICS_MS);
  if (conditions.length === 0) {
    if (facts.isPrediction) return healthyAnswer(about, `will scale ${target}`);
    const field = "status.conditions";
    return problemAnswer(about, "has not been processed by its controller yet", {
      field,
      ...young,
    });
  }
  if (stopped?.reason === "ScalingDisabled")
    return healthyAnswer(about, `does not scale ${target} while that is scaled to zero`);
  if (stopped) {
    const idle = NO_METRICS.test(stopped.message ?? "") && explainIdle(facts, scaler, target);
    if (idle) return idle;
    const isScale = stopped.type === "AbleToScale";
    return problemAnswer(
      about,
      `does not scale ${target}: ${stopped.message || stopped.reason || stopped.type}`,
      {
        field: isScale ? "spec.scaleTargetRef" : "spec.metrics",
        help: metricHelp(stopped.message ?? "", target),
        ...(NO_METRICS.test(stopped.message ?? "") && young),
      },
    );
  }
  const limited = conditions.find(
    ({ type, status: is }) => type === "ScalingLimited" && is === "True",
  );
  if (limited?.reason === "TooManyReplicas") {
    return problemAnswer(
      about,
      `would give ${target} more than ${currentReplicas} pods, but spec.maxReplicas prevents it`,
      {
        field: "spec.maxReplicas",
        help: ["set a higher spec.maxReplicas"],
      },
    );
  }
  return healthyAnswer(about, `keeps ${target} at ${desiredReplicas}`);
}

/** Explains a target that does not exist, or that another autoscaler scales too. */
function explainTarget(
  facts: Facts,
  scaler: Stored<HorizontalPodAutoscaler>,
  target: string,
): Answer | undefined {
  const about = nameOf("horizontalpodautoscaler", scaler);
  const references = referencesOf(HORIZONTAL_POD_AUTOSCALERS, scaler);
  const [missing] = explainBrokenReferences(facts, { about, verb: "does not scale" }, references);
  if (missing) return missing;
  const { kind, name } = scaler.spec?.scaleTargetRef ?? {};
  const rival = facts
    .list(HORIZONTAL_POD_AUTOSCALERS, scaler.metadata.namespace)
    ?.find(
      ({ metadata, spec }) =>
        metadata.name !== scaler.metadata.name &&
        spec?.scaleTargetRef.kind === kind &&
        spec?.scaleTargetRef.name === name,
    );
  if (!rival) return undefined;
  return problemAnswer(
    about,
    `competes with ${nameOf("horizontalpodautoscaler", rival)} for ${target}`,
    {
      field: "spec.scaleTargetRef",
      help: ["delete one of them: one autoscaler can use several metrics"],
    },
  );
}

/** Explains that no pod of the target runs. Undefined if one runs or the pods are unknown. */
function explainIdle(
  facts: Facts,
  scaler: Stored<HorizontalPodAutoscaler>,
  target: string,
): Answer | undefined {
  const about = nameOf("horizontalpodautoscaler", scaler);
  const selector = targetSelector(facts, scaler);
  const pods = selector && facts.select(PODS, scaler.metadata.namespace, selector);
  if (!pods || pods.some(hasRunningContainer)) return undefined;
  const none = pods.length === 0 ? "it has no pods" : "none of its pods runs";
  return problemAnswer(
    about,
    `does not scale ${target}: ${none}, and only running pods have metrics`,
    {
      field: "spec.scaleTargetRef",
      ...(pods.length === 0
        ? { help: [`sagong why ${withNamespace(quoteIfNeeded(target), scaler)}`] }
        : { causes: explainPodProblems(facts, pods) }),
    },
  );
}

function targetSelector(
  facts: Facts,
  { metadata, spec }: HorizontalPodAutoscaler,
): LabelSelector | undefined {
  const { kind, name = "" } = spec?.scaleTargetRef ?? {};
  const key = { namespace: metadata.namespace, name };
  switch (kind) {
    case "Deployment":
      return facts.get(DEPLOYMENTS, key)?.spec?.selector;
    case "ReplicaSet":
      return facts.get(REPLICA_SETS, key)?.spec?.selector;
    case "StatefulSet":
      return facts.get(STATEFUL_SETS, key)?.spec?.selector;
    case "ReplicationController": {
      const matchLabels = facts.get(REPLICATION_CONTROLLERS, key)?.spec?.selector;
      return matchLabels && { matchLabels };
    }
    default:
      return undefined;
  }
}

function hasRunningContainer({ status }: Pod): boolean {
  return (status?.containerStatuses ?? []).some(({ state }) => state?.running !== undefined);
}

function metricHelp(message: string, target: string): readonly string[] {
  if (message.includes("missing request for")) {
    return [
      `set resources.requests in all containers of ${target}: utilization is a percentage of them`,
    ];
  }
  if (/metrics\.k8s\.io|unable to (?:get|fetch) metrics|no metrics returned/.test(message)) {
    return [
      "run kubectl top pods: if it fails, there is no metrics server; new pods need a minute",
    ];
  }
  return [];
}
