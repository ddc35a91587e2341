/**
 * Explains why a pod waits, is not ready, restarts repeatedly, has failed, or is not deleted. Pure.
 */
import { hasFinished, WAIT_FOR } from "@sagong/addons/annotations";
import { NODES, PERSISTENT_VOLUME_CLAIMS, type Stored } from "@sagong/api";
import { eventDetailsOf, HOST_PROCESS_FORBIDDEN } from "@sagong/api/extensions";
import type { Container, Event, Pod } from "@sagong/api/gen/core-v1";
import { ageOf, humanDuration } from "@sagong/api/meta";
import { hasEnded, volumeClaimName } from "@sagong/api/types";
import { accountOf, explainRefusedRequests } from "../access/explain-account.ts";
import {
  type Answer,
  combineProblems,
  healthyAnswer,
  nameOf,
  problemAnswer,
  restartsText,
  withCauses,
  withNamespace,
  withoutHelp,
} from "../answer.ts";
import { explainBrokenReferences } from "../broken-reference.ts";
import { CLEANUP_MS, explainFinalizers } from "../explain-deletion.ts";
import type { Facts } from "../facts.ts";
import { agoText } from "../moment-text.ts";
import { explainNodeReadiness } from "../nodes/explain-node.ts";
import { explainPressure } from "../nodes/explain-pressure.ts";
import { lostNodeHelp, missingFolderHelp } from "../placement/explain-lost-volumes.ts";
import { explainPlacement } from "../placement/explain-placement.ts";
import type { PodsExplainer } from "../services/explain-endpoints.ts";
import { policiesOf } from "../services/explain-policy.ts";
import { explainClaim } from "../storage/explain-claim.ts";
import { transientFor } from "../unobserved-change.ts";
import { messageOf, timeOf } from "./container-events.ts";
import { withDeeperCauses } from "./deeper-causes.ts";
import {
  explainContainer,
  hasNodeJustStarted,
  type LocatedContainer,
} from "./explain-container.ts";
import { explainDependencies } from "./explain-dependencies.ts";
import { explainLingering } from "./explain-lingering.ts";
import { hostProcessHelp } from "./host-process-help.ts";
import { explainTargets } from "./links/explain-targets.ts";
import { explainNextStart } from "./links/next-start.ts";
import { explainStaleAddresses } from "./links/stale-addresses.ts";
import { explainStaleVariables } from "./links/stale-variables.ts";
import { explainMissingPath } from "./missing-path.ts";
import { dataReferencesOf, explainMissingReferences } from "./missing-references.ts";
import { podTemplate } from "./pod-template.ts";
import { withNodeAutoscaler } from "../owners/with-node-autoscaler.ts";
import { explainHeldClaims } from "../storage/explain-held-claims.ts";

/** Maximum length of a chain of pods, each of which fails because of the next one. */
const MAX_CHAIN = 4;

/** `chain` has the UIDs of the failing pods that need this one. */
export function explainPod(facts: Facts, pod: Stored<Pod>, chain: readonly string[] = []): Answer {
  if (pod.metadata.deletionTimestamp !== undefined) return explainTerminating(facts, pod);
  const answer = explainUndeletedPod(facts, pod, chain);
  return answer.isWell ? answer : explainOldTemplate(facts, pod, answer);
}

/**
 * Replaces the advice for a pod from an outdated template. The template may already be fixed, in
 * which case the pod only needs to be replaced.
 */
function explainOldTemplate(facts: Facts, pod: Stored<Pod>, answer: Answer): Answer {
  const template = podTemplate(facts, pod);
  if (!template?.isOld || !template.staysWhenBroken) return answer;
  return {
    ...withoutHelp(answer),
    text: `${answer.text}; its template is older than that of ${template.about}, which does not replace it`,
    help: [`to get a pod of the new template: ${template.removal}`],
  };
}

function explainUndeletedPod(facts: Facts, pod: Stored<Pod>, chain: readonly string[]): Answer {
  const { spec, status } = pod;
  if (status?.phase === "Succeeded") return healthyAnswer(nameOf("pod", pod), "has completed");
  if (hasFinished(pod)) return healthyAnswer(nameOf("pod", pod), "has finished with exit code 0");
  const deepen = (answer: Answer): Answer => {
    if (answer.isWell || chain.length >= MAX_CHAIN) return answer;
    const longer = [...chain, pod.metadata.uid];
    const explainPods: PodsExplainer = (_, [first]) =>
      first ? [explainPod(facts, first, longer)] : [];
    return withDeeperCauses(facts, pod, { answer, chain: longer, explainPods });
  };
  if (status?.phase === "Failed") return deepen(explainFailure(facts, pod));
  if (!spec?.nodeName) return explainWaiting(facts, pod);
  const answer = explainScheduledPod(facts, pod, deepen);
  return withCauses(answer, policiesOf(facts, pod));
}

function explainScheduledPod(
  facts: Facts,
  pod: Stored<Pod>,
  deepen: (answer: Answer) => Answer,
): Answer {
  const [failing, ...more] = explainContainerProblems(facts, pod).toSorted(
    (a, b) => Number(a.isTransient ?? false) - Number(b.isTransient ?? false),
  );
  const troubles = [explainNodeProblem(facts, pod), failing && deepen(failing), ...more].filter(
    (one) => one !== undefined,
  );
  const isReady = pod.status?.conditions?.some(
    ({ type, status: is }) => type === "Ready" && is === "True",
  );
  if (isReady && troubles.length === 0) return explainReady(facts, pod);
  const [first, ...others] = troubles.length > 0 ? troubles : explainStartProblems(facts, pod);
  if (!first) return explainLingering(facts, pod) ?? explainGates(facts, pod);
  // A container that is still starting must not hide the lasting problem of another one.
  const isLasting = others.length > 0 && !first.isTransient;
  return withCauses(isLasting ? { ...first, isTransient: false } : first, others);
}

/** A ready pod has a problem if it could not start again, or cannot reach what it needs. */
function explainReady(facts: Facts, pod: Stored<Pod>): Answer {
  const mayUseApi = !facts.isSurvey && (facts.searchesLogs || accountOf(pod).name !== "default");
  const nextStart = explainNextStart(facts, pod);
  const found = [
    ...nextStart,
    ...explainTargets(facts, pod),
    ...(mayUseApi ? explainRefusedRequests(facts, pod) : []),
    // The advice for old values is a restart.
    ...(nextStart.every(({ isWell }) => isWell) ? explainStaleVariables(facts, pod) : []),
    ...explainStaleAddresses(facts, pod),
  ];
  const remarks = found.filter(({ isWell }) => isWell);
  const problems = found.filter(({ isWell }) => !isWell);
  return withCauses(
    combineProblems(nameOf("pod", pod), problems) ?? describeReady(facts, pod),
    remarks,
  );
}

function describeReady(facts: Facts, pod: Stored<Pod>): Answer {
  const about = nameOf("pod", pod);
  const restarted = (pod.status?.containerStatuses ?? []).find(
    ({ restartCount }) => restartCount > 0,
  );
  const end = restarted?.lastState?.terminated;
  if (!restarted || !end) return healthyAnswer(about, "is ready");
  const ago = end.finishedAt === undefined ? "" : ` ${ageOf(end.finishedAt, facts.nowMs)} ago`;
  return healthyAnswer(
    about,
    `is ready; its container ${restarted.name} was ${restartsText(restarted.restartCount)}, last${ago} after ${end.reason ?? "its end"} (exit code ${end.exitCode})`,
  );
}

// ── Before it has a node ───────────────────────────────────────────────────────────────────────

function explainWaiting(facts: Facts, pod: Stored<Pod>): Answer {
  const [gate] = pod.spec?.schedulingGates ?? [];
  if (!gate)
    return (
      explainMissingClaims(facts, pod) ??
      explainUnboundClaims(facts, pod) ??
      explainHeldClaims(facts, pod) ??
      withNodeAutoscaler(facts, pod, explainPlacement(facts, pod))
    );
  if (gate.name === WAIT_FOR) return explainDependencies(facts, pod, explainPod);
  const text = `waits for a node: its scheduling gate ${gate.name} is closed`;
  return problemAnswer(nameOf("pod", pod), text, {
    field: "spec.schedulingGates[0]",
    help: [`the program that added ${gate.name} removes it when the pod may start`],
  });
}

function explainMissingClaims(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const hasClaims = pod.spec?.volumes?.some((volume) => volume.persistentVolumeClaim);
  if (!hasClaims) return undefined;
  const claims = dataReferencesOf(pod).filter((one) => one.resource === PERSISTENT_VOLUME_CLAIMS);
  return explainBrokenReferences(facts, { about: nameOf("pod", pod) }, claims)[0];
}

/** Claims that need a volume before the scheduler looks for a node. */
function explainUnboundClaims(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const { namespace = "" } = pod.metadata;
  for (const [i, volume] of (pod.spec?.volumes ?? []).entries()) {
    const name = volumeClaimName(pod, volume);
    const claim =
      name === undefined ? undefined : facts.get(PERSISTENT_VOLUME_CLAIMS, { namespace, name });
    // A failed backup of a bound claim keeps no pod waiting.
    const isBound = claim?.status?.phase === "Bound" && !claim.metadata.deletionTimestamp;
    const why = claim && !isBound ? explainClaim(facts, claim) : undefined;
    if (!why || why.isWell) continue;
    return problemAnswer(nameOf("pod", pod), `waits for ${why.about}`, {
      field: `spec.volumes[${i}].${volume.ephemeral ? "ephemeral" : "persistentVolumeClaim"}`,
      causes: [why],
    });
  }
  return undefined;
}

// ── On its node ────────────────────────────────────────────────────────────────────────────────

function explainNodeProblem(facts: Facts, pod: Stored<Pod>): Answer | undefined {
  const name = pod.spec?.nodeName ?? "";
  const node = facts.find(NODES, { name });
  if (node === undefined) return undefined;
  const about = nameOf("pod", pod);
  if (node === "absent") {
    return problemAnswer(about, `is on node/${name}, which does not exist`, {
      missing: `node/${name}`,
      field: "spec.nodeName",
      help: [forceDeleteHelp(about, pod)],
    });
  }
  const why = explainNodeReadiness(facts, node);
  const help = lostNodeHelp(pod);
  return (
    why &&
    problemAnswer(about, `is on node/${name}, which is not ready`, {
      field: "spec.nodeName",
      causes: [why],
      ...(help.length > 0 && { help }),
    })
  );
}

/**
 * Advice to force the deletion. It contains a warning, because a pod that still runs while its
 * successor starts may write to the same data.
 */
function forceDeleteHelp(about: string, pod: Pod): string {
  return `if that machine is certainly off, or no longer runs the pod: kubectl delete ${withNamespace(about, pod)} --force --grace-period=0`;
}

/**
 * Problems of the containers. A running init container delays all others, so only that one is
 * reported.
 */
function explainContainerProblems(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const { spec, status } = pod;
  const explained =
    (list: "initContainers" | "containers") => (container: Container, i: number) => {
      const statuses =
        list === "containers" ? status?.containerStatuses : status?.initContainerStatuses;
      const one = statuses?.find(({ name }) => name === container.name);
      const isDone = list === "initContainers" && one?.state?.terminated?.exitCode === 0;
      if (isDone) return [];
      const place = `spec.${list}[${i}]`;
      if (
        list === "initContainers" &&
        container.restartPolicy !== "Always" &&
        one?.state?.running
      ) {
        return explainRunningInitContainer(facts, { pod, container, place, status: one });
      }
      return explainContainer(facts, { pod, container, place, status: one }) ?? [];
    };
  const inits = (spec?.initContainers ?? []).flatMap(explained("initContainers"));
  if (inits.length > 0) return inits;
  const found = (spec?.containers ?? []).flatMap(explained("containers"));
  const config = found.filter(({ field }) => field?.endsWith(".env"));
  if (config.length === 0) return found;
  const missing = explainMissingReferences(facts, pod);
  return missing.length === 0
    ? found
    : [...missing, ...found.filter((one) => !config.includes(one))];
}

const LOG_LINES = 5;
/** The time after which a pod that is still starting needs attention. */
const STARTING_MS = 300_000;

function explainRunningInitContainer(
  facts: Facts,
  { pod, container, place, status }: LocatedContainer,
): Answer {
  const { namespace = "", name } = pod.metadata;
  const since = ageOf(status?.state?.running?.startedAt, facts.nowMs);
  return problemAnswer(
    nameOf("pod", pod),
    `is starting: its init container ${container.name} has been running for ${since}, and must end first`,
    {
      field: place,
      ...transientFor(facts, status?.state?.running?.startedAt, STARTING_MS),
      evidence: facts
        .log({ namespace, pod: name, container: container.name, runs: ["current"] })
        .slice(-LOG_LINES),
    },
  );
}

const START_EVENTS = [
  "FailedMount",
  "FailedAttachVolume",
  "FailedCreatePodSandBox",
  "NetworkNotReady",
];

function explainStartProblems(facts: Facts, pod: Stored<Pod>): readonly Answer[] {
  const missing = explainMissingReferences(facts, pod);
  if (missing.length > 0) return missing;
  const about = nameOf("pod", pod);
  const failed = facts.events(pod).findLast(({ reason = "" }) => START_EVENTS.includes(reason));
  if (failed && !isSetUpSince(pod, failed)) {
    const path = explainMissingPath(facts, pod, failed);
    if (path) return [path];
    if (messageOf(failed).includes("OOM-killed")) return [explainTinyLimit(pod, failed)];
    const isAttached = facts.events(pod).some(({ message }) => message?.startsWith("Multi-Attach"));
    const held = isAttached && explainHeldClaims(facts, pod);
    if (held) return [held];
    const what =
      failed.reason?.includes("Sand") || failed.reason?.includes("Net") ? "network" : "volumes";
    const message = messageOf(failed);
    const help = missingFolderHelp(pod, eventDetailsOf(failed));
    return [
      problemAnswer(about, `cannot start: its ${what} cannot be set up`, {
        evidence: [message],
        ...(help.length > 0 ? { help } : {}),
      }),
    ];
  }
  return [];
}

/** Whether the node has set up the pod's volumes and network after this event. */
function isSetUpSince({ status }: Pod, event: Event): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "PodReadyToStartContainers");
  return ready?.status === "True" && Date.parse(ready.lastTransitionTime ?? "") >= timeOf(event);
}

/** The limits of the containers also apply to the runtime's process that sets up the pod. */
function explainTinyLimit(pod: Stored<Pod>, failed: Event): Answer {
  const limit = pod.spec?.containers[0]?.resources?.limits?.["memory"];
  const text = `cannot start: its memory limit${limit ? ` of ${limit}` : ""} is too low to set it up`;
  return problemAnswer(nameOf("pod", pod), text, {
    field: "spec.containers[0].resources.limits.memory",
    evidence: [messageOf(failed)],
    help: ["set a higher memory limit; check its unit, too: Mi, not m or Ki"],
  });
}

function explainGates(facts: Facts, pod: Stored<Pod>): Answer {
  const { conditions = [] } = pod.status ?? {};
  const about = nameOf("pod", pod);
  const gate = (pod.spec?.readinessGates ?? []).findIndex(
    ({ conditionType }) =>
      !conditions.some(({ type, status }) => type === conditionType && status === "True"),
  );
  if (gate >= 0) {
    const type = pod.spec?.readinessGates?.[gate]?.conditionType ?? "";
    return problemAnswer(about, `is not ready: its condition ${type} is not True`, {
      field: `spec.readinessGates[${gate}]`,
      help: [`check the program that sets ${type}`],
      ...transientFor(facts, pod.metadata.creationTimestamp, STARTING_MS),
    });
  }
  const hasRun = pod.status?.containerStatuses?.some(({ containerID }) => containerID);
  if (hasRun && hasNodeJustStarted(facts, pod))
    return problemAnswer(
      about,
      `is being started again, because node/${pod.spec?.nodeName} has restarted`,
      { isTransient: true },
    );
  const scheduled = conditions.find(({ type }) => type === "PodScheduled")?.lastTransitionTime;
  const since =
    scheduled === undefined ? "" : `, ${ageOf(scheduled, facts.nowMs)} after it was assigned to it`;
  return problemAnswer(
    about,
    `is being started by node/${pod.spec?.nodeName ?? ""}${since}`,
    transientFor(facts, scheduled ?? pod.metadata.creationTimestamp, STARTING_MS),
  );
}

// ── At its end ─────────────────────────────────────────────────────────────────────────────────

function explainFailure(facts: Facts, pod: Stored<Pod>): Answer {
  const { reason, message } = pod.status ?? {};
  const about = nameOf("pod", pod);
  const text = `has failed${reason ? ` (${reason})` : ""}${message ? `: ${message}` : ""}`;
  if (reason === HOST_PROCESS_FORBIDDEN)
    return problemAnswer(about, text, { help: hostProcessHelp(facts, pod) });
  // The containers of an evicted pod ended because of their node, not by themselves.
  const causes =
    reason === "Evicted" ? nodePressure(facts, pod) : explainContainerProblems(facts, pod);
  const [first] = causes;
  return reason === undefined && first ? first : problemAnswer(about, text, { causes });
}

/**
 * The reasons why the pod's node is evicting pods now. Empty if the node is no longer under
 * pressure.
 */
function nodePressure(facts: Facts, { spec }: Pod): readonly Answer[] {
  const node = facts.get(NODES, { name: spec?.nodeName ?? "" });
  return (node?.status?.conditions ?? []).flatMap(
    (condition) => (node && explainPressure(facts, node, condition)) ?? [],
  );
}

function explainTerminating(facts: Facts, pod: Stored<Pod>): Answer {
  const about = nameOf("pod", pod);
  const held = explainFinalizers(facts, { about, object: pod });
  const isOver = hasEnded(pod);
  if (held && (isOver || !pod.spec?.nodeName)) return held;
  const { deletionTimestamp = "", deletionGracePeriodSeconds: grace = 0 } = pod.metadata;
  const leftMs = Date.parse(deletionTimestamp) - facts.nowMs;
  const lost = explainNodeProblem(facts, pod);
  if (lost) {
    return problemAnswer(about, `was deleted, but its node cannot confirm that it has ended`, {
      field: "spec.nodeName",
      causes: [lost],
      help: [forceDeleteHelp(about, pod)],
    });
  }
  if (leftMs > 0) {
    return problemAnswer(
      about,
      `was deleted and is ending: it has ${humanDuration(leftMs)} left of ${grace}s`,
      {
        field: "metadata.deletionGracePeriodSeconds",
        isTransient: true,
      },
    );
  }
  return (
    held ??
    problemAnswer(
      about,
      `should have ended ${agoText(-leftMs)}: node/${pod.spec?.nodeName ?? ""} has not ended it yet`,
      {
        field: "spec.nodeName",
        help: [`check the log of the kubelet on ${pod.spec?.nodeName ?? ""}`],
        ...transientFor(facts, deletionTimestamp, CLEANUP_MS),
      },
    )
  );
}
