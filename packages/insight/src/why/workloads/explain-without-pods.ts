/** Explains an object by its own status, if the user may not read its pods or replica sets. Pure. */
import { PODS, REPLICA_SETS, type Resource, type Stored } from "@sagong/api";
import type { DaemonSet, Deployment } from "@sagong/api/gen/apps-v1";
import { formatCount } from "@sagong/base";
import { type Answer, healthyAnswer, nameOf } from "../answer.ts";
import type { Facts } from "../facts.ts";

const REPLICATED = ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"];

/** Undefined if the rules of the kind, which must have run, had all that they need. */
export function explainWithoutPods(
  facts: Facts,
  { kind }: Resource,
  object: Stored,
): Answer | undefined {
  const { namespace, deletionTimestamp } = object.metadata;
  const needed = kind === "Deployment" ? [REPLICA_SETS, PODS] : [PODS];
  const hidden = needed.find((one) => facts.wasListRefused(one, namespace));
  if (!hidden || deletionTimestamp !== undefined) return undefined;
  const about = nameOf(kind.toLowerCase(), object);
  const reason = `its ${hidden.resource} cannot be read`;
  if (kind === "NetworkPolicy") return healthyAnswer(about, `exists, but ${reason}`);
  if (kind !== "DaemonSet" && !REPLICATED.includes(kind)) return undefined;
  const { spec, status } = object as Deployment & DaemonSet; // Each kind has the counts of one of them.
  const wanted =
    status?.desiredNumberScheduled ?? Math.max(spec?.replicas ?? 1, status?.replicas ?? 0);
  const ready = status?.numberReady ?? status?.readyReplicas ?? 0;
  const text = `reports ${ready} of ${formatCount(wanted, "pod")} ready; ${reason}`;
  return { about, isWell: ready >= wanted, text };
}
