/** Finds changes of config maps and secrets that a running container has not seen. Pure. */
import { RESTART_ON_CHANGE } from "@sagong/addons/annotations";
import { type KubeObject, type ObjectKey, PODS, type Resource, type Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { ConfigMap, Container, Pod } from "@sagong/api/gen/core-v1";
import type { ObjectReference } from "../../../references/object-reference.ts";
import { type Answer, nameOf, problemAnswer, withNamespace } from "../../answer.ts";
import type { Facts } from "../../facts.ts";
import { type PastChange, PLANNED } from "../../questions.ts";
import { agoText } from "../../moment-text.ts";
import { dataReferencesOf } from "../missing-references.ts";
import { podTemplate, restartsOnChange } from "../pod-template.ts";

/** A container's start time is rounded down to seconds. */
const SECOND_MS = 1_000;

/** A reference in the variables of a container that has run since `sinceMs`. */
type Variable = ObjectReference & { readonly sinceMs: number };

/**
 * A container reads its variables only when it starts. A pod that works with the old ones is only a
 * doubt, unless a plan would cause this or the pod is about to be replaced.
 */
export function explainStaleVariables(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const answers = variablesOf(pod).flatMap((reference) => {
    const change = findUnseenChange(facts, reference);
    if (!change) return [];
    const text =
      change.revision === PLANNED
        ? "would be changed, but the running pods would keep the old values in their variables"
        : `was changed ${agoText(facts.nowMs - change.ms)} by ${change.author}, but the running pods still have the old values in their variables`;
    const about = `${reference.resource.kind.toLowerCase()}/${reference.name}`;
    const answer = problemAnswer(about, text, restartAdvice(facts, pod));
    if (change.revision === PLANNED || answer.isTransient) return answer;
    return { ...answer, isWell: true, isDoubt: true };
  });
  return [...new Map(answers.map((one) => [one.about, one])).values()];
}

/** The workloads and single pods that get the present or planned values of an object only if somebody restarts them. */
export function findStaleWorkloads(
  facts: Facts,
  { kind }: Resource,
  { planned, ...key }: ObjectKey & { readonly planned?: KubeObject | undefined },
): readonly string[] {
  const isStale = (reference: Variable): boolean => {
    if (reference.resource.kind !== kind || reference.name !== key.name) return false;
    if (!planned) return findUnseenChange(facts, reference) !== undefined;
    const seen =
      changesSinceStart(facts, reference)[0]?.before ?? facts.get(reference.resource, key);
    return !equalTrees(valuesOf(seen ?? {}, reference), valuesOf(planned, reference));
  };
  const names = (facts.list(PODS, key.namespace) ?? []).flatMap((pod) => {
    if (!variablesOf(pod).some(isStale)) return [];
    const template = podTemplate(facts, pod);
    if (!template) return nameOf("pod", pod);
    return restartsOnChange(template.workload) ? [] : template.about;
  });
  return [...new Set(names)];
}

/** The first whole second after the start of a running container. NaN if it does not run. */
export function startTimeOf({ status }: Pod, { name }: Container): number {
  const { state } = status?.containerStatuses?.find((one) => one.name === name) ?? {};
  return Date.parse(state?.running?.startedAt ?? "") + SECOND_MS;
}

function variablesOf(pod: Stored<Pod>): readonly Variable[] {
  const { deletionTimestamp, ownerReferences = [] } = pod.metadata;
  const endsByItself =
    deletionTimestamp !== undefined || ownerReferences.some(({ kind }) => kind === "Job");
  if (endsByItself) return [];
  const references = dataReferencesOf(pod);
  return (pod.spec?.containers ?? []).flatMap((container, i) =>
    references
      .filter(({ field }) => field.startsWith(`spec.containers[${i}]`))
      .map((reference) => ({ ...reference, sinceMs: startTimeOf(pod, container) }))
      .filter(({ sinceMs }) => !Number.isNaN(sinceMs)),
  );
}

/** The last change of the referenced values. Undefined if they are now what they were at the start. */
function findUnseenChange(facts: Facts, reference: Variable): PastChange | undefined {
  const { resource, namespace, name, sinceMs } = reference;
  const current = facts.get(resource, { namespace, name });
  // A survey cannot afford the history of every object.
  if (!current || (facts.isSurvey && !isWrittenSince(current, sinceMs))) return undefined;
  if (facts.isForeign && isWrittenSince(current, sinceMs))
    facts.noteUnchecked(
      `whether the running pods have the present values of ${resource.kind.toLowerCase()}/${name}: it was written after their start`,
    );
  const later = changesSinceStart(facts, reference);
  const [first] = later;
  if (!first || first.what === "created") return undefined;
  const isRestored =
    first.before && equalTrees(valuesOf(first.before, reference), valuesOf(current, reference));
  return isRestored ? undefined : later.at(-1);
}

function changesSinceStart(
  facts: Facts,
  { resource, namespace, name, keys: [key] = [], sinceMs }: Variable,
): readonly PastChange[] {
  const isUsed = ({ field }: { readonly field: string }): boolean =>
    field === "data" || (key === undefined ? field.startsWith("data.") : field === `data.${key}`);
  return facts
    .changes(resource, { namespace, name })
    .filter(({ ms, what, fields }) => ms >= sinceMs && (what !== "changed" || fields.some(isUsed)));
}

function valuesOf({ data = {} }: Partial<ConfigMap>, { keys: [key] = [] }: Variable): unknown {
  return key === undefined ? data : data[key];
}

function isWrittenSince({ metadata }: KubeObject, sinceMs: number): boolean {
  const times = [
    metadata.creationTimestamp,
    ...(metadata.managedFields ?? []).map(({ time }) => time),
  ];
  return times.some((time) => Date.parse(time ?? "") >= sinceMs);
}

export function restartCommandHelp(facts: Facts, pod: Stored<Pod>): string {
  const template = podTemplate(facts, pod);
  return template
    ? `to use the new values: kubectl rollout restart ${withNamespace(template.about, template.workload)}`
    : "to use the new values, create the pod again";
}

function restartAdvice(facts: Facts, pod: Stored<Pod>): Pick<Answer, "help" | "isTransient"> {
  const template = podTemplate(facts, pod);
  if (!template || facts.isForeign) return { help: [restartCommandHelp(facts, pod)] };
  const { about, workload, isOld } = template;
  if (restartsOnChange(workload))
    return {
      help: [`wait: ${about} has ${RESTART_ON_CHANGE}, and replaces its pods`],
      isTransient: true,
    };
  if (isOld) return { help: [`the next pods of ${about} get the new values`], isTransient: true };
  return {
    help: [
      restartCommandHelp(facts, pod),
      `to restart after each such change: kubectl annotate ${withNamespace(about, workload)} ${RESTART_ON_CHANGE}=true`,
    ],
  };
}
