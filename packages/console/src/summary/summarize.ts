/** Builds the summary of any object. Pure. */
import type { KubeObject } from "@sagong/api";
import { REVISION_ANNOTATION } from "@sagong/api/types";
import { isRecord } from "@sagong/base";
import type { ObjectLocation } from "../protocol/objects.ts";
import type { ObjectSummary, SummaryFact, SummarySection } from "../protocol/summary.ts";
import {
  summarizeBinding,
  summarizeNode,
  summarizeQuota,
  summarizeRole,
} from "./summarize-cluster.ts";
import {
  summarizeClaim,
  summarizeConfigMap,
  summarizeSecret,
  summarizeVolume,
} from "./summarize-data.ts";
import { summarizeIngress, summarizeRoute, summarizeService } from "./summarize-network.ts";
import {
  summarizeCronJob,
  summarizeDaemonSet,
  summarizeDeployment,
  summarizeJob,
  summarizePod,
  summarizeReplicaSet,
  summarizeStatefulSet,
} from "./summarize-workloads.ts";
import { factsOf, type KindSummary, pairsOf, tableOf, time } from "./summary-parts.ts";

export interface SummaryContext {
  /** Type as for kubectl: `deployments.apps`. */
  readonly type: string;
  readonly nowMs: number;
  /** The cells of the object's row, by column. Only used for types without a summary of their own. */
  readonly printed?: Readonly<Record<string, unknown>> | undefined;
  readonly owners?: readonly ObjectLocation[] | undefined;
}

const RBAC = "rbac.authorization.k8s.io";

const SUMMARIZERS = new Map<string, (object: never, nowMs: number) => KindSummary>([
  ["pods", summarizePod],
  ["deployments.apps", summarizeDeployment],
  ["replicasets.apps", summarizeReplicaSet],
  ["statefulsets.apps", summarizeStatefulSet],
  ["daemonsets.apps", summarizeDaemonSet],
  ["jobs.batch", summarizeJob],
  ["cronjobs.batch", summarizeCronJob],
  ["services", summarizeService],
  ["ingresses.networking.k8s.io", summarizeIngress],
  ["httproutes.gateway.networking.k8s.io", summarizeRoute],
  ["configmaps", summarizeConfigMap],
  ["secrets", summarizeSecret],
  ["persistentvolumeclaims", summarizeClaim],
  ["persistentvolumes", summarizeVolume],
  ["nodes", summarizeNode],
  ["resourcequotas", summarizeQuota],
  [`roles.${RBAC}`, summarizeRole],
  [`clusterroles.${RBAC}`, summarizeRole],
  [`rolebindings.${RBAC}`, summarizeBinding],
  [`clusterrolebindings.${RBAC}`, summarizeBinding],
]);

/** Longer annotations are data for programs, such as the last applied manifest. */
const MAX_ANNOTATION_LENGTH = 120;
/** Columns that repeat what every page shows. */
const COMMON_COLUMNS: ReadonlySet<string> = new Set(["Name", "Age", "Created At"]);
/** Conditions that report a problem when they are true. */
const NEGATIVE_CONDITION = /Pressure|Unavailable|Fail|Error|Degraded|Stalled|Disruption(?!Allowed)/;
/** Conditions that are no problem with either value. */
const NEUTRAL_CONDITION =
  /Suspended|Limited|Resiz|Reconciling|Unused|ScaledToZero|StorageMigrating/;

/** Whether the summary of this type needs `printed`. */
export function needsPrintedRow(type: string): boolean {
  return !SUMMARIZERS.has(type);
}

export function summarize(object: KubeObject, context: SummaryContext): ObjectSummary {
  const { type, nowMs, printed = {}, owners = [] } = context;
  const { labels, annotations = {}, creationTimestamp, deletionTimestamp } = object.metadata;
  // The type determines the shape of the object.
  const own = SUMMARIZERS.get(type)?.(object as never, nowMs) ?? summarizeOther(object, printed);
  const short = Object.entries(annotations).filter(
    ([key, text]) => text.length <= MAX_ANNOTATION_LENGTH && key !== REVISION_ANNOTATION,
  );
  return {
    facts: [
      ...own.facts,
      ...factsOf({
        Owner: owners.map((place) => ({ text: place.name, place })),
        Created: time(creationTimestamp),
        Deletion: time(deletionTimestamp),
      }),
    ],
    sections: [...(own.sections ?? []), ...conditionsOf(object)],
    labels: pairsOf(labels),
    annotations: factsOf(Object.fromEntries(short)),
  };
}

/** Shows the printer columns, and the simple fields of the spec and the status. */
function summarizeOther(
  object: KubeObject,
  printed: Readonly<Record<string, unknown>>,
): KindSummary {
  const { spec, status }: Readonly<Record<string, unknown>> = { ...object };
  const columns = Object.entries(printed).filter(([name]) => !COMMON_COLUMNS.has(name));
  const sections = Object.entries({ Spec: spec, Status: status }).flatMap(([title, fields]) => {
    const facts = isRecord(fields) ? simpleFacts(Object.entries(fields)) : [];
    return facts.length > 0 ? ({ kind: "facts", title, facts } as const) : [];
  });
  return { facts: simpleFacts(columns), sections };
}

function simpleFacts(fields: readonly (readonly [string, unknown])[]): readonly SummaryFact[] {
  const texts = fields.map(([name, value]) => [name, [value].flat().map(simpleText)] as const);
  return factsOf(Object.fromEntries(texts));
}

/** Empty for objects, and for the placeholders of empty cells. */
function simpleText(value: unknown): string {
  if (typeof value === "string") return value === "<none>" ? "" : value;
  const isSimple = typeof value === "number" || typeof value === "bigint";
  return isSimple || typeof value === "boolean" ? String(value) : "";
}

function conditionsOf(object: KubeObject): readonly SummarySection[] {
  const { status }: Readonly<Record<string, unknown>> = { ...object };
  const given = isRecord(status) ? status["conditions"] : undefined;
  const rows = (Array.isArray(given) ? given.filter(isRecord) : []).map((condition) => {
    const [type = "", value, reason, message, changed] = [
      "type",
      "status",
      "reason",
      "message",
      "lastTransitionTime",
    ].map((field) => simpleText(condition[field]));
    const isGood = value === (NEGATIVE_CONDITION.test(type) ? "False" : "True");
    const isNeutral =
      NEUTRAL_CONDITION.test(type) || reason === "PodCompleted" || reason === "MigrationCompleted";
    const state = isNeutral ? undefined : isGood ? "healthy" : "failing";
    return [{ text: type, state } as const, value, message || reason, time(changed)];
  });
  return tableOf("Conditions", ["Condition", "Status", "Reason", "Changed"], rows);
}
