/** Explains why a container does not run, restarts repeatedly, or is not ready. Pure. */
import { isStopRequested, restartPolicyOf, RUN_REQUEST } from "@sagong/addons/annotations";
import type { Stored } from "@sagong/api";
import {
  eventDetailsOf,
  HOST_PROCESS_FORBIDDEN,
  isNamespacedImage,
  RELEASED_BY,
} from "@sagong/api/extensions";
import type {
  Container,
  ContainerStateTerminated,
  ContainerStateWaiting,
  ContainerStatus,
  Pod,
  Probe,
} from "@sagong/api/gen/core-v1";
import { ageOf } from "@sagong/api/meta";
import { hasEnded } from "@sagong/api/types";
import { errorCauseLines } from "@sagong/base";
import {
  type Answer,
  nameOf,
  problemAnswer,
  restartsText,
  VERDICTS,
  withNamespace,
  withoutHelp,
} from "../answer.ts";
import type { Facts } from "../facts.ts";
import type { LogRun } from "../questions.ts";
import { transientFor } from "../unobserved-change.ts";
import type { Symptom } from "./change-relevance.ts";
import {
  eventsAbout,
  livenessFailure,
  messageOf,
  probeFailure,
  pullFailure,
  reasonsSince,
  timeOf,
} from "./container-events.ts";
import { explainEarlyProbe } from "./early-probe.ts";
import { decidingLines } from "../logs/deciding-lines.ts";
import { explainHealth } from "./explain-health.ts";
import { runsToCompletion } from "./explain-lingering.ts";
import { explainSentImage } from "./explain-sent-image.ts";
import { explainSetup } from "./explain-setup.ts";
import { hostProcessHelp } from "./host-process-help.ts";
import { imageHelp, isRegistryUnreachable } from "./image-help.ts";
import { podTemplate, templateHelp } from "./pod-template.ts";
import { canKillContainer, portHelp } from "./port-help.ts";
import { probeResponseText, probeHelp, probeText, slowStartHelp } from "./probe-text.ts";
import { crashTimes, recentChanges } from "./recent-change.ts";
import { volumeHelp } from "./volume-help.ts";

export interface LocatedContainer {
  readonly pod: Stored<Pod>;
  readonly container: Container;
  /** Field of the container, for example `spec.containers[0]`. */
  readonly place: string;
  readonly status: ContainerStatus | undefined;
}

const IMAGE_REASONS = [
  "ErrImagePull",
  "ImagePullBackOff",
  "InvalidImageName",
  "ErrImageNeverPull",
  "ImageInspectError",
  "RegistryUnavailable",
];
/** Signals by exit code, which is 128 plus the signal's number. */
const SIGNALS: Readonly<Record<number, string>> = {
  134: "SIGABRT",
  137: "SIGKILL",
  139: "SIGSEGV",
  143: "SIGTERM",
};
const NOT_FOUND_CODE = 127;
const NOT_EXECUTABLE_CODE = 126;

function startHelp(
  facts: Facts,
  placed: LocatedContainer,
  { reason, message = "" }: ContainerStateWaiting,
): readonly string[] {
  if (reason === HOST_PROCESS_FORBIDDEN) return hostProcessHelp(facts, placed.pod);
  if (reason === "CommandRequired") return [MISSING_COMMAND];
  if (message.includes("runAsNonRoot"))
    return [
      "set securityContext.runAsUser to a number other than 0, or build the image with such a USER",
    ];
  const isMissing = ABOUT_COMMAND.test(message) && /not found|no such file/i.test(message);
  return isMissing ? missingProgramHelp(facts, placed) : [];
}

/** Undefined if the container runs and, if required, is ready. */
export function explainContainer(facts: Facts, placed: LocatedContainer): Answer | undefined {
  const { status } = placed;
  const { waiting, terminated } = status?.state ?? {};
  const last = terminated ?? status?.lastState?.terminated;
  const { reason = "" } = waiting ?? {};
  if (isStopRequested(placed.pod) && !status?.state?.running) {
    return problemAnswer(nameOf("pod", placed.pod), "is stopped on request", {
      field: `metadata.annotations[${RUN_REQUEST}]`,
      help: [
        "after sagong dev stop, run sagong dev start",
        "if a release was interrupted while it moved this pod's files into a volume, run sagong deploy again; deleting the pod may lose these files",
      ],
    });
  }
  if (terminated?.exitCode === 0 && runsToCompletion(placed.pod)) return undefined;
  if (IMAGE_REASONS.includes(reason)) return explainImageFailure(facts, placed, waiting?.message);
  if (last?.reason === "StartError" && !status?.state?.running) {
    return explainNotStarted(facts, placed, { reason: "RunContainerError", message: last.message });
  }
  if (terminated && restartsWithNode(facts, placed)) return undefined;
  if (last && (reason === "CrashLoopBackOff" || terminated))
    return explainCrash(facts, placed, last);
  if (waiting && !["", "ContainerCreating", "PodInitializing"].includes(reason)) {
    return explainNotStarted(facts, placed, waiting);
  }
  if (waiting) return undefined;
  if (!status?.state?.running) return undefined;
  // Between two crashes, a container is ready or fails its probe. The crash is the cause of both.
  if (last && isCrashLooping(facts, placed.pod, status) && !endedWithNode(facts, placed))
    return explainCrash(facts, placed, last);
  if (!status.ready) {
    const isFirst = placed.container === placed.pod.spec?.containers[0];
    const health = isFirst ? explainHealth(facts, placed.pod, commandsFor(placed)) : undefined;
    return health ?? explainUnready(facts, placed, last);
  }
  return undefined;
}

function explainNotStarted(
  facts: Facts,
  placed: LocatedContainer,
  waiting: ContainerStateWaiting,
): Answer {
  const { reason = "", message = "" } = waiting;
  const setup = explainSetup(facts, placed, [message]);
  const preceding = findPrecedingChange(facts, placed, { kind: "start", evidence: [message] });
  return problemAnswer(
    nameOf("pod", placed.pod),
    `${VERDICTS.notStarted} ${containerDisplayName(placed)}: ${message || reason}`,
    {
      field: startFailureField(facts, placed, waiting),
      ...withSetup(setup, preceding.causes ?? []),
      help: setup ? [] : (volumeHelp(placed, [message]) ?? startHelp(facts, placed, waiting)),
    },
  );
}

/** A setting that explains the failure comes first, and replaces a guess. */
function withSetup(setup: Answer | undefined, changes: readonly Answer[]): Pick<Answer, "causes"> {
  const causes = setup ? [setup, ...changes.filter(({ isGuess }) => !isGuess)] : changes;
  return causes.length > 0 ? { causes } : {};
}

const MISSING_COMMAND =
  "add `command: [program, …]` to the container, in the chart's template where a chart has made it";
const OFTEN_MS = 600_000;
/** Maximum time for which a single crash is a problem. */
const FIRST_CRASH_MS = 120_000;
/**
 * Minimum time after which a container counts as stable. Timestamps only have seconds, and a
 * program may need some time before it fails.
 */
const SETTLED_MS = 5_000;
/** Maximum time from the start of a node to the start of the containers that it had before. */
const NODE_START_MS = 15_000;

/**
 * Whether the container is in a crash loop. False once the current run has lasted twice as long as
 * the run that crashed. Many programs crash once at their start, so the first crash only counts
 * for a workload of `sagong deploy`, whose release has seen it start.
 */
function isCrashLooping(facts: Facts, pod: Stored<Pod>, status: ContainerStatus): boolean {
  const { state, lastState } = status;
  const { startedAt = "", finishedAt = "", exitCode } = lastState?.terminated ?? {};
  const ranMs = Date.parse(finishedAt) - Date.parse(startedAt);
  const runsMs = facts.nowMs - Date.parse(state?.running?.startedAt ?? "");
  if (runsMs >= Math.max(SETTLED_MS, 2 * ranMs)) return false;
  const agoMs = facts.nowMs - Date.parse(finishedAt);
  if (!isFirstCrash(facts, pod, status)) return agoMs < OFTEN_MS;
  const isFresh = exitCode !== 0 && agoMs < FIRST_CRASH_MS;
  return isFresh && podTemplate(facts, pod)?.workload.metadata.labels?.[RELEASED_BY] !== undefined;
}

/** For a running container. The count of restarts also rises when the node restarts. */
function isFirstCrash(
  facts: Facts,
  pod: Pod,
  { restartCount, lastState }: ContainerStatus,
): boolean {
  if (restartCount <= 1) return true;
  const podMs = Date.parse(pod.status?.startTime ?? "");
  const runMs = Date.parse(lastState?.terminated?.startedAt ?? "");
  return nodeStartTimes(facts, pod).some(
    (ms) => podMs < ms && Math.abs(runMs - ms) <= NODE_START_MS,
  );
}

/**
 * Whether the container ended because its node was stopped. This is not an error of the container.
 */
export function endedWithNode(facts: Facts, { pod, status }: LocatedContainer): boolean {
  const endedMs = Date.parse(
    (status?.state?.terminated ?? status?.lastState?.terminated)?.finishedAt ?? "",
  );
  return nodeStartTimes(facts, pod).some((ms) => ms >= endedMs);
}

/** Whether the node has just started, and is about to start the ended container again. */
function restartsWithNode(facts: Facts, placed: LocatedContainer): boolean {
  const { pod } = placed;
  const { restartPolicy = "Always" } = pod.spec ?? {};
  if (restartPolicy !== "Always" || restartPolicyOf(pod) !== undefined || hasEnded(pod))
    return false;
  return hasNodeJustStarted(facts, pod) && endedWithNode(facts, placed);
}

export function hasNodeJustStarted(facts: Facts, pod: Pod): boolean {
  return nodeStartTimes(facts, pod).some((ms) => facts.nowMs - ms < MIN_WARM_UP_MS);
}

function nodeStartTimes(facts: Facts, { spec }: Pod): readonly number[] {
  const name = spec?.nodeName ?? "";
  // The events of a node are found by its name, whatever their UID is.
  const told = facts.events({ kind: "Node", metadata: { name, uid: name } });
  return told.filter(({ reason }) => reason === "Starting").map(timeOf);
}

/**
 * Finds the change that preceded a container's failure to start or to become ready.
 */
function findPrecedingChange(
  facts: Facts,
  { pod, status }: LocatedContainer,
  symptom: Symptom,
): Pick<Answer, "causes"> {
  const started = symptom.kind === "probe" ? status?.state?.running?.startedAt : undefined;
  const ended = (status?.state?.terminated ?? status?.lastState?.terminated)?.finishedAt;
  const triedMs = Date.parse(started ?? ended ?? pod.metadata.creationTimestamp ?? "");
  if (Number.isNaN(triedMs)) return {};
  const isRunning = started !== undefined;
  const causes = recentChanges(facts, pod, { sinceMs: triedMs, triedMs, isRunning, symptom });
  return causes.length > 0 ? { causes } : {};
}

function explainImageFailure(facts: Facts, placed: LocatedContainer, told = ""): Answer {
  const { container, pod, place } = placed;
  const lacksReason = told === `Back-off pulling image "${container.image}"`;
  const failure = pullFailure(facts.events(pod), container);
  const message = (lacksReason ? failure?.message : undefined) ?? told;
  const isNever = container.imagePullPolicy === "Never";
  const image = container.image ?? "";
  const evidence = message ? [message] : [];
  if (isNamespacedImage(image)) {
    const { reason, help } = explainSentImage(eventDetailsOf(failure).cause);
    const text = `${VERDICTS.notStarted} ${containerDisplayName(placed)}: ${reason} ${image}`;
    return problemAnswer(nameOf("pod", pod), text, { field: `${place}.image`, evidence, help });
  }
  const why = isRegistryUnreachable(message) ? ": its registry cannot be reached" : "";
  return problemAnswer(
    nameOf("pod", pod),
    isNever
      ? `${VERDICTS.notStarted} ${containerDisplayName(placed)}: its node does not have the image ${image}, and the pull policy is Never`
      : `${VERDICTS.notStarted} ${containerDisplayName(placed)}: the image ${image} cannot be pulled${why}`,
    {
      field: isNever ? `${place}.imagePullPolicy` : `${place}.image`,
      ...(evidence.length > 0 ? { evidence } : {}),
      ...findPrecedingChange(facts, placed, { kind: "image", evidence }),
      help: isNever
        ? [`load ${image} on the node, or set imagePullPolicy: IfNotPresent`]
        : [...imageHelp(image, message, facts.isForeign), ...(why ? [] : templateHelp(facts, pod))],
    },
  );
}

function explainCrash(
  facts: Facts,
  placed: LocatedContainer,
  last: ContainerStateTerminated,
): Answer {
  const { pod, container, place, status } = placed;
  const restarts = status?.restartCount ?? 0;
  const again = restarts === 0 ? "" : `; ${restartsText(restarts)}`;
  const lines = facts.log({
    namespace: pod.metadata.namespace ?? "",
    pod: pod.metadata.name,
    container: container.name,
    runs: lastExitLogRuns(status),
  });
  const events = eventsAbout(facts.events(pod), container);
  const killed = livenessFailure(events);
  const probe = /^Startup|failed startup probe/.test(killed ?? "") ? "startup" : "liveness";
  const said = [
    ...new Set([
      ...errorCauseLines((last.message ?? "").trimEnd().split("\n")),
      ...decidingLines(lines),
    ]),
  ];
  const why =
    killed === undefined
      ? exitText(last, container)
      : `was ended: its ${probe} probe failed${probeResponseText(killed)}`;
  const reasons = reasonsSince(events, last.startedAt).filter(canKillContainer);
  const evidence = [...(killed === undefined ? [] : [killed]), ...reasons.map(messageOf), ...said];
  const symptom = { kind: killed === undefined ? exitSymptom(last) : "probe", evidence } as const;
  const changes = recentChanges(facts, pod, {
    ...crashTimes(last, events),
    symptom: { ...symptom, log: lines },
  });
  const setup = explainSetup(facts, placed, said) ?? explainEarlyProbe(placed, last, killed);
  const ofPort = killed === undefined ? portHelp(facts, pod, reasons) : undefined;
  return problemAnswer(
    nameOf("pod", pod),
    `${crashVerdict(facts, placed, killed === undefined && last.exitCode !== 0)}: ${containerDisplayName(placed)} ${why}${again}`,
    {
      field: killed === undefined ? exitField(last, placed, said) : `${place}.${probe}Probe`,
      exitCode: last.exitCode,
      evidence,
      // A port conflict is a known cause, so do not suggest a rollback. It could even bring back a
      // program that takes the port.
      ...withSetup(setup, ofPort ? changes.map(withoutHelp) : changes),
      help:
        killed === undefined
          ? (ofPort ?? volumeHelp(placed, said) ?? exitHelp(facts, last, placed))
          : [
              probeHelp(container[`${probe}Probe`], {
                failure: killed,
                container,
                ...commandsFor(placed),
              }),
              ...slowStartHelp(container, killed),
            ],
    },
  );
}

function crashVerdict(facts: Facts, { pod, status }: LocatedContainer, isCrash: boolean): string {
  const isOver = status?.state?.terminated !== undefined;
  if (isOver && restartPolicyOf(pod) !== undefined) return "has failed and does not restart";
  if (isOver && pod.spec?.restartPolicy === "Never") return "has failed";
  if (status?.state?.running && isFirstCrash(facts, pod, status))
    return isCrash ? "has crashed" : "has restarted";
  return `${VERDICTS.repeating} ${isCrash ? "crashing" : "restarting"}`;
}

function exitSymptom({ reason, exitCode }: ContainerStateTerminated): Symptom["kind"] {
  if (reason === "OOMKilled") return "memory";
  return exitCode === NOT_FOUND_CODE || exitCode === NOT_EXECUTABLE_CODE ? "start" : "crash";
}

/** The thresholds of a readiness probe do not limit the start, so many programs need longer. */
const MIN_WARM_UP_MS = 120_000;

/** The time that a new container may need to pass a probe. */
function warmUpMs({
  initialDelaySeconds = 0,
  periodSeconds = 10,
  failureThreshold = 3,
}: Probe): number {
  return (initialDelaySeconds + periodSeconds * failureThreshold) * 1_000;
}

/**
 * The runs whose logs may belong to the last exit. A new run may have started since the status was
 * written, especially after the first exit, when the restart is immediate.
 */
function lastExitLogRuns(status: ContainerStatus | undefined): readonly LogRun[] {
  if (status?.state?.running) return ["previous"];
  return (status?.restartCount ?? 0) === 0 ? ["previous", "current"] : ["current", "previous"];
}

function exitText(
  { reason, exitCode }: ContainerStateTerminated,
  { resources }: Container,
): string {
  if (reason === "OOMKilled") {
    const limit = resources?.limits?.["memory"];
    return `needed more memory than ${limit === undefined ? "there is" : `its limit of ${limit}`}`;
  }
  const signal = SIGNALS[exitCode];
  if (signal !== undefined) return `ended with exit code ${exitCode} (${signal})`;
  if (exitCode === 0) return "ended with exit code 0, but is expected to keep running";
  return `ended with exit code ${exitCode}`;
}

/** Blames the command only if the exit code points to it, or if the log quotes one of its arguments. */
function exitField(
  last: ContainerStateTerminated,
  placed: LocatedContainer,
  said: readonly string[],
): string {
  if (last.reason === "OOMKilled") return `${placed.place}.resources.limits.memory`;
  const { command = [], args = [] } = placed.container;
  const isQuoted = [...command.slice(1), ...args]
    .map((word) => word.replace(/^-+([^=]*).*/s, "$1"))
    .some((word) => word.length > 3 && said.some((line) => line.includes(word)));
  const isAtFault = isQuoted || last.exitCode === 0 || exitSymptom(last) === "start";
  return isAtFault ? commandField(placed) : placed.place;
}

/** No single field is at fault if the container runs the command of its image. */
function commandField({ container: { command, args }, place }: LocatedContainer): string {
  if (command?.length) return `${place}.command`;
  return args?.length ? `${place}.args` : place;
}

function missingProgramHelp(facts: Facts, placed: LocatedContainer): readonly string[] {
  const fault = "the program, or one that it calls, is not there";
  return commandField(placed) === placed.place
    ? [`correct the image or its CMD and ENTRYPOINT: ${fault}`]
    : [`correct the command: ${fault}`, ...templateHelp(facts, placed.pod)];
}

function exitHelp(
  facts: Facts,
  { reason, exitCode }: ContainerStateTerminated,
  placed: LocatedContainer,
): readonly string[] {
  const { name } = placed.container;
  if (reason === "OOMKilled")
    return [`set a higher memory limit for ${name}, or make the program need less`];
  if (exitCode === NOT_FOUND_CODE) return missingProgramHelp(facts, placed);
  if (exitCode === NOT_EXECUTABLE_CODE)
    return ["the command's file cannot be executed: check its mode and its first line"];
  if (exitCode === 0)
    return ["use a command that runs as long as the pod, or a Job for work that ends"];
  return [`${logsCommand(placed)}, for the whole log`];
}

function logsCommand({ pod, container }: LocatedContainer): string {
  return `kubectl logs ${withNamespace(nameOf("pod", pod), pod)} -c ${container.name}`;
}

function commandsFor(placed: LocatedContainer): { readonly logs: string; readonly exec: string } {
  const { pod, container } = placed;
  const exec = `kubectl exec ${withNamespace(nameOf("pod", pod), pod)} -c ${container.name} --`;
  return { logs: logsCommand(placed), exec };
}

function explainUnready(
  facts: Facts,
  placed: LocatedContainer,
  last: ContainerStateTerminated | undefined,
): Answer {
  const { pod, container, place, status } = placed;
  const kind =
    status?.started === false && container.startupProbe ? "startupProbe" : "readinessProbe";
  const probe = container[kind];
  const events = eventsAbout(facts.events(pod), container);
  const failure = probeFailure(events, kind === "startupProbe" ? /^Startup/ : /^Readiness/);
  const reasons = reasonsSince(events, status?.state?.running?.startedAt);
  const hasFailed = last !== undefined && !endedWithNode(facts, placed);
  if (!probe) {
    const again = hasFailed
      ? `: it was started again after it ${exitText(last, container)}`
      : " yet";
    return problemAnswer(
      nameOf("pod", pod),
      `is running, but ${containerDisplayName(placed)} is not ready${again}`,
      {
        field: place,
        ...transientFor(facts, status?.state?.running?.startedAt, hasFailed ? 0 : SETTLED_MS),
        ...(reasons.length > 0 ? { evidence: reasons.map(messageOf) } : {}),
        help: portHelp(facts, pod, reasons) ?? [],
      },
    );
  }
  const since = ageOf(status?.state?.running?.startedAt, facts.nowMs);
  const text = `has been running for ${since}, but ${containerDisplayName(placed)} does not pass its ${kind === "startupProbe" ? "startup" : "readiness"} probe, ${probeText(probe)}${probeResponseText(failure)}`;
  const evidence = [...reasons.map(messageOf), ...(failure === undefined ? [] : [failure])];
  return problemAnswer(nameOf("pod", pod), text, {
    field: `${place}.${kind}`,
    evidence,
    ...findPrecedingChange(facts, placed, { kind: "probe", evidence }),
    ...transientFor(
      facts,
      status?.state?.running?.startedAt,
      hasFailed ? 0 : Math.max(warmUpMs(probe), MIN_WARM_UP_MS),
    ),
    help: portHelp(facts, pod, reasons) ?? [
      probeHelp(probe, { failure, container, ...commandsFor(placed) }),
    ],
  });
}

/** Matches errors about a container's program. The runtime also fails for mounts and other causes. */
const ABOUT_COMMAND = /\b(?:exec|executable|command)\b/i;

function startFailureField(
  facts: Facts,
  placed: LocatedContainer,
  waiting: ContainerStateWaiting,
): string {
  const { place } = placed;
  const { reason, message = "" } = waiting;
  const failure = facts.events(placed.pod).findLast((one) => one.message?.endsWith(message));
  const { field } = eventDetailsOf(failure);
  if (field !== undefined) return field;
  if (message.includes("runAsNonRoot")) return `${place}.securityContext`;
  if (reason === "CreateContainerConfigError") return `${place}.env`;
  if (reason === "CommandRequired") return `${place}.command`;
  return ABOUT_COMMAND.test(message) ? commandField(placed) : place;
}

function containerDisplayName({ container, pod }: LocatedContainer): string {
  const isOnly = (pod.spec?.containers.length ?? 0) + (pod.spec?.initContainers?.length ?? 0) === 1;
  return isOnly ? "its container" : `its container ${container.name}`;
}
