/**
 * Finds the change after which a container began to fail. Considers the config maps and secrets
 * that the pod uses, and the template from which it was created. Pure.
 */
import {
  CONFIGURATION_DIGEST,
  type FileUpdate,
  parseUpdatedFiles,
  RESTART_ON_CHANGE,
  SERVICE_REVISION,
  UPDATED_FILES,
} from "@sagong/addons/annotations";
import {
  CONFIG_MAPS,
  DAEMON_SETS,
  DEPLOYMENTS,
  type ObjectKey,
  qualifiedResource,
  type Resource,
  SECRETS,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { ContainerStateTerminated, Event, Pod } from "@sagong/api/gen/core-v1";
import { type FieldChange, fieldChangeText } from "@sagong/api/patch";
import { isRecord } from "@sagong/base";
import type { ObjectReference } from "../../references/object-reference.ts";
import { referencesOf } from "../../references/references-of.ts";
import {
  type Answer,
  formatList,
  healthyAnswer,
  nameOf,
  problemAnswer,
  withNamespace,
} from "../answer.ts";
import { revertAdvice } from "../changes/revert-advice.ts";
import { knownChanges } from "../changes/traced-changes.ts";
import type { Facts } from "../facts.ts";
import type { PastChange } from "../questions.ts";
import { agoText, beforeText } from "../moment-text.ts";
import { isQuoted, type Relevance, relevanceOf, type Symptom } from "./change-relevance.ts";
import { timeOf } from "./container-events.ts";
import { dataReferencesOf } from "./missing-references.ts";
import { isComposeService, podTemplate, restartsOnChange } from "./pod-template.ts";

/**
 * Maximum age of a relevant change. An older change is unlikely to be the cause, because the
 * container has worked for a while since.
 */
export const RECENT_MS: number = 60 * 60 * 1_000;
/** A container's times are whole seconds, rounded down. */
const SECOND_MS = 1_000;
const MAX_FIELDS = 3;
const MAX_GUESSES = 3;
const TEMPLATE = "spec.template";
const RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";
/** Annotations that change when pods are merely replaced. */
const OF_RESTARTS: readonly string[] = [RESTARTED_AT, UPDATED_FILES, CONFIGURATION_DIGEST];
const WORKLOADS: readonly Resource[] = [DEPLOYMENTS, STATEFUL_SETS, DAEMON_SETS];

interface SuspectedObject {
  readonly about: string;
  readonly resource: Resource;
  readonly key: ObjectKey;
}

interface SuspectedChange extends SuspectedObject {
  readonly change: PastChange;
  /** Whether it is the latest change of the object. Undo then needs no revision. */
  readonly isLast: boolean;
  /** A later change of the same fields. */
  readonly correction?: PastChange | undefined;
  /** Whether the change came from a Compose file. An undo would leave the mistake in that file. */
  readonly isFromCompose?: boolean;
}

interface ChangeSearch {
  readonly failedMs: number;
  /** Beginnings of the fields that matter. */
  readonly below: readonly string[];
  readonly only?: (field: FieldChange) => boolean;
}

export interface FailureTimes {
  /** Time of the first failure. */
  readonly sinceMs: number;
  /** Time of the latest attempt to run. Later changes had no effect yet. */
  readonly triedMs: number;
  /** Whether the container is running now. A running container does not restart by itself. */
  readonly isRunning?: boolean;
}

/**
 * The change that explains a failure, or else the latest ones as guesses. Empty if there was no
 * change shortly before the failure.
 */
export function recentChanges(
  facts: Facts,
  pod: Stored<Pod>,
  { symptom, ...times }: FailureTimes & { readonly symptom: Symptom },
): readonly Answer[] {
  const { sinceMs } = times;
  const references = dataReferencesOf(pod);
  const suspects = [
    ...[
      ...suspectedReferenceChanges(facts, references, { failedMs: sinceMs }),
      // A later change of the same object must not hide the one that the log quotes.
      ...suspectedReferenceChanges(facts, references, {
        failedMs: sinceMs,
        only: (one) => isQuoted(one, symptom.log ?? []),
      }),
    ].map((one) => ({ ...one, isFromCompose: isComposeService(pod) })),
    ...suspectedTemplateChanges(facts, pod, sinceMs),
  ];
  const judged = suspects
    .map((one) => ({ ...one, relevance: judgeSuspect(facts, pod, { suspect: one, symptom }) }))
    .filter(({ relevance }) => relevance !== "unrelated")
    .toSorted((a, b) => b.change.ms - a.change.ms);
  const proven =
    judged.find(({ relevance }) => relevance === "explains") ??
    judged.find(({ relevance }) => relevance === "quoted");
  const named = proven ? [proven] : judged.slice(0, MAX_GUESSES);
  const update = latestUpdate(pod, sinceMs);
  if (update && update.atMs > (named[0]?.change.ms ?? 0)) {
    const when = beforeText(sinceMs - update.atMs);
    return [
      problemAnswer(nameOf("pod", pod), `got new files from sagong dev ${when}: ${update.files}`),
    ];
  }
  return named.map((suspect) => {
    const answer = describeSuspect(facts, pod, { ...times, suspect });
    if (!proven) return { ...answer, isGuess: true };
    return answer.change ? answer : { ...answer, isHistory: true };
  });
}

function describeSuspect(
  facts: Facts,
  pod: Stored<Pod>,
  {
    suspect,
    sinceMs,
    triedMs,
    isRunning = false,
  }: FailureTimes & { readonly suspect: SuspectedChange },
): Answer {
  const { about, change, correction } = suspect;
  const text = changeText(facts, change, beforeText(sinceMs - change.ms));
  if (!correction || correction.ms < triedMs)
    return problemAnswer(about, text, undoHelp(facts, suspect));
  const since = agoText(facts.nowMs - correction.ms);
  return problemAnswer(
    about,
    `${text}; ${correction.author} changed it again ${since}, and the container has not started since`,
    { help: restartHelp(facts, pod, isRunning) },
  );
}

/** A change also explains a failure if it began a rollout whose old pods still work. */
function judgeSuspect(
  facts: Facts,
  pod: Stored<Pod>,
  { suspect, symptom }: { readonly suspect: SuspectedChange; readonly symptom: Symptom },
): Relevance {
  const relevance = relevanceOf(suspect.change.fields, symptom);
  // A write proves nothing: it may have left these fields as they were.
  if (suspect.change.source === "managedFields")
    return relevance === "unrelated" ? relevance : "possible";
  const template =
    relevance === "possible" || relevance === "quoted" ? podTemplate(facts, pod) : undefined;
  if (!template || template.isOld) return relevance;
  const {
    replicas = 0,
    updatedReplicas = 0,
    readyReplicas = 0,
  } = (template.workload as Deployment).status ?? {}; // Stateful sets have the same fields.
  const hasBegunRollout = suspect.about === template.about || restartsOnChange(template.workload);
  return hasBegunRollout && replicas > updatedReplicas && readyReplicas > 0
    ? "explains"
    : relevance;
}

/** The last files that `sagong dev` has copied into the pod before it failed. */
function latestUpdate(pod: Pod, failedMs: number): FileUpdate | undefined {
  return parseUpdatedFiles(pod.metadata.annotations?.[UPDATED_FILES] ?? "").findLast(
    ({ atMs }) => atMs < failedMs + SECOND_MS && atMs >= failedMs - RECENT_MS,
  );
}

/**
 * The change that began the present rollout of a workload. Undefined if there was none.
 */
export function rolloutChange(facts: Facts, deployment: Stored<Deployment>): Answer | undefined {
  const { namespace, name } = deployment.metadata;
  const object = {
    about: nameOf("deployment", deployment),
    resource: DEPLOYMENTS,
    key: { namespace, name },
  };
  const changes = knownChanges(facts, DEPLOYMENTS, object.key);
  const ofTemplate = ({ field }: FieldChange): boolean => field.startsWith(TEMPLATE);
  const start = changes.findLast(({ fields }) => fields.some(ofTemplate));
  if (!start) return undefined;
  // A mere restart has no change to blame, unless a changed config map or secret caused it.
  const isRestarted = start.fields.filter(ofTemplate).every(isRestart);
  const isByConfiguration =
    isRestarted && JSON.stringify(start.fields).includes(CONFIGURATION_DIGEST);
  if (isRestarted && !isByConfiguration) return undefined;
  const suspects = isByConfiguration
    ? suspectedReferenceChanges(facts, referencesOf(DEPLOYMENTS, deployment), {
        failedMs: start.ms,
      })
    : findSuspectedChanges(object, changes, { failedMs: facts.nowMs, below: [TEMPLATE] });
  const suspect = suspects.toSorted((a, b) => a.change.ms - b.change.ms).at(-1);
  if (!suspect) return undefined;
  const { about, change } = suspect;
  const effect = isByConfiguration ? `; ${RESTART_ON_CHANGE} then began the rollout` : "";
  const text = changeText(facts, change, agoText(facts.nowMs - change.ms)) + effect;
  return problemAnswer(about, text, { ...undoHelp(facts, suspect), isGuess: true });
}

/** The last hour's latest change of a pod's template, config maps or secrets, as a remark. */
export function latestPodChange(
  facts: Facts,
  pod: Stored<Pod>,
): { readonly remark: Answer; readonly atMs: number } | undefined {
  const references = dataReferencesOf(pod).filter(
    ({ resource, namespace, name }) => facts.get(resource, { namespace, name }) !== undefined,
  );
  // Without a history, the write that created an object looks like a change.
  const isCreation = ({ resource, key, change }: SuspectedChange): boolean =>
    change.source === "managedFields" &&
    change.ms <= Date.parse(facts.get(resource, key)?.metadata.creationTimestamp ?? "") + SECOND_MS;
  const suspect = [
    ...suspectedReferenceChanges(facts, references, { failedMs: facts.nowMs }),
    ...suspectedTemplateChanges(facts, pod, facts.nowMs),
  ]
    .filter((one) => facts.nowMs - one.change.ms < RECENT_MS && !isCreation(one))
    .toSorted((a, b) => a.change.ms - b.change.ms)
    .at(-1);
  if (!suspect) return undefined;
  const { about, change } = suspect;
  const text = changeText(facts, change, agoText(facts.nowMs - change.ms));
  return { remark: healthyAnswer(about, text), atMs: change.ms };
}

/** Maximum wait of the kubelet between two starts of a container. */
const MAX_BACK_OFF = "5 minutes";

function restartHelp(facts: Facts, pod: Stored<Pod>, isRunning: boolean): readonly string[] {
  const template = podTemplate(facts, pod);
  if (template && restartsOnChange(template.workload))
    return [`wait: ${template.about} has ${RESTART_ON_CHANGE}, and replaces its pods`];
  const isReplaced = pod.metadata.ownerReferences?.some(({ controller }) => controller);
  const removal = `kubectl delete ${withNamespace(nameOf("pod", pod), pod)}`;
  return [
    ...(isRunning
      ? []
      : [`wait: the container starts again at most ${MAX_BACK_OFF} after its end`]),
    ...(isReplaced ? [`for a new pod at once: ${removal}`] : []),
  ];
}

/**
 * The object's last change, which may be its creation. Undefined if none is known.
 */
export function latestChange(facts: Facts, object: SuspectedObject): Answer | undefined {
  const changes = knownChanges(facts, object.resource, object.key);
  const change = changes.findLast(({ what, fields }) => what !== "changed" || fields.length > 0);
  if (!change || change.what === "deleted") return undefined;
  const { about } = object;
  const when = agoText(facts.nowMs - change.ms);
  if (change.what === "created")
    return problemAnswer(about, `was created ${when} by ${change.author}`);
  const suspect = { ...object, change, isLast: true };
  return problemAnswer(about, changeText(facts, change, when), undoHelp(facts, suspect));
}

/** A plan quotes no earlier values: `sagong mcp` could not recognize pieces of credentials in it. */
function changeText(facts: Facts, { source, author, fields }: PastChange, when: string): string {
  const list = formatList(
    fields.map((one) => (one.isHidden || facts.isPrediction ? one.field : fieldChangeText(one))),
    MAX_FIELDS,
  );
  return source === "managedFields"
    ? `was written ${when} by ${author}, which sets ${list}`
    : `was changed ${when} by ${author}: ${list}`;
}

function undoHelp(
  facts: Facts,
  { about, resource, key, change, isLast, isFromCompose }: SuspectedChange,
): Pick<Answer, "help" | "change"> {
  if (isFromCompose) return { help: ["correct the Compose file"] };
  const to = isLast ? "" : ` --to ${change.revision - 1}`;
  const { revision, ms: atMs, source } = change;
  const object = source && facts.get(resource, key);
  const advice = object
    ? revertAdvice(facts, { about, object }, change)
    : `sagong undo ${about} -n ${key.namespace}${to}`;
  return {
    help: [`if that change is the cause: ${advice}`],
    change: {
      type: qualifiedResource(resource),
      ...key,
      revision,
      atMs,
      ...(source && { source }),
    },
  };
}

/**
 * Maximum gap between the events of a crash-looping container. The container waits at most 5
 * minutes, and counts as recovered once it has run for 10 minutes.
 */
const PAUSE_MS = 15 * 60 * 1_000;

/**
 * The times at which a container first crashed and last exited. Several events may be needed to
 * find the first crash, because a restarted kubelet starts a new event. Older events describe
 * earlier crashes that the container recovered from.
 */
export function crashTimes(last: ContainerStateTerminated, events: readonly Event[]): FailureTimes {
  const triedMs = Date.parse(last.finishedAt ?? "");
  const backOffs = events
    .filter(({ reason }) => reason === "BackOff")
    .map((event) => ({
      firstMs: Date.parse(event.firstTimestamp ?? event.eventTime ?? ""),
      lastMs: timeOf(event),
    }))
    .filter(({ firstMs }) => !Number.isNaN(firstMs))
    .toSorted((a, b) => b.lastMs - a.lastMs);
  let sinceMs = triedMs;
  for (const { firstMs, lastMs } of backOffs) {
    if (lastMs < sinceMs - PAUSE_MS) break;
    if (!(firstMs > sinceMs)) sinceMs = firstMs;
  }
  return { sinceMs, triedMs };
}

function suspectedReferenceChanges(
  facts: Facts,
  references: readonly ObjectReference[],
  search: Omit<ChangeSearch, "below">,
): readonly SuspectedChange[] {
  const sources = references.filter(
    ({ resource }) => resource === CONFIG_MAPS || resource === SECRETS,
  );
  const named = Map.groupBy(
    sources,
    ({ resource, name }) => `${resource.kind.toLowerCase()}/${name}`,
  );
  return [...named].flatMap(([about, [first]]) => {
    if (!first) return [];
    const { resource, namespace, name } = first;
    const key = { namespace, name };
    const changes = knownChanges(facts, resource, key);
    // Labels and annotations do not reach the pod.
    const options = { ...search, below: ["data", "binaryData"] };
    return findSuspectedChanges({ about, resource, key }, changes, options).filter(
      ({ change }) => change.ms >= search.failedMs - RECENT_MS,
    );
  });
}

function suspectedTemplateChanges(
  facts: Facts,
  pod: Stored<Pod>,
  failedMs: number,
): readonly SuspectedChange[] {
  const found = podTemplate(facts, pod);
  const resource = WORKLOADS.find(({ kind }) => found?.about.startsWith(`${kind.toLowerCase()}/`));
  if (!found || !resource || found.isOld) return [];
  const { namespace, name = "" } = found.workload.metadata;
  const key = { namespace, name };
  const object = { about: found.about, resource, key };
  return findSuspectedChanges(object, knownChanges(facts, resource, key), {
    failedMs,
    below: [TEMPLATE],
  }).filter(({ change }) => change.ms >= failedMs - RECENT_MS);
}

/**
 * Whether the change only restarts the pods, as `kubectl rollout restart` and `restart-on-change` do.
 */
function isRestart({ field, after }: FieldChange): boolean {
  if (OF_RESTARTS.some((name) => field.endsWith(name))) return true;
  return isRecord(after) && Object.keys(after).every((name) => OF_RESTARTS.includes(name));
}

function isRevisionChange({ field }: FieldChange): boolean {
  return field.endsWith(SERVICE_REVISION);
}

/** Leaves out the annotations that `sagong dev` derives from a Compose file. */
function visibleFields({ fields }: PastChange): readonly FieldChange[] {
  if (!fields.some(isRevisionChange)) return fields;
  return fields.filter(({ field }) => !field.includes(".annotations.sagong.dev/"));
}

function findSuspectedChanges(
  object: SuspectedObject,
  changes: readonly PastChange[],
  { failedMs, below, only = () => true }: ChangeSearch,
): readonly SuspectedChange[] {
  const matters = (one: FieldChange): boolean =>
    below.some((start) => one.field.startsWith(start)) && !isRestart(one) && only(one);
  const at = changes.findLastIndex(
    (one) => one.what === "changed" && visibleFields(one).some(matters) && one.ms <= failedMs,
  );
  const change = changes[at];
  if (!change) return [];
  const later = changes.slice(at + 1);
  const fields = visibleFields(change).filter(matters);
  const names = new Set(fields.map(({ field }) => field));
  return [
    {
      ...object,
      change: { ...change, fields },
      isFromCompose: change.fields.some(isRevisionChange),
      // Undo ignores changes of the status.
      isLast: later.every((one) => one.what === "changed" && one.fields.length === 0),
      correction: later.findLast((one) => one.fields.some(({ field }) => names.has(field))),
    },
  ];
}
