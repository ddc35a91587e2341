/** Applies one stage of a release, and watches its workloads until they are ready or one fails. */
import { ifFound, isApiError, type KubeObject, PODS } from "@sagong/api";
import { RELEASED_BY } from "@sagong/api/extensions";
import type { StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { delay, errorText } from "@sagong/base";
import { type Activity, withActivity } from "@sagong/base/terminal";
import { createStabilityCheck, keyOfTarget, podSelector } from "@sagong/client/objects";
import { ConnectionError } from "@sagong/client/rest";
import { type Session, withSignal } from "@sagong/client/session";
import { RESTARTED_AT } from "../../dev/development-object.ts";
import { applyPlan } from "../../project/apply-plan.ts";
import { handOverVolumes } from "../../project/handover/hand-over-volumes.ts";
import type { Handover } from "../../project/handover/plan-handover.ts";
import { groupKind, isMigration, isWorkload, podTemplateOf } from "../../project/object-kinds.ts";
import { needsWrite, targetOf } from "../../project/plan-project.ts";
import { judgeReadiness } from "../../readiness/judge-readiness.ts";
import { countCrashes } from "../../readiness/release-policy.ts";
import { verdictText } from "../../readiness/verdict-text.ts";
import type { Verdict } from "../../readiness/verdict.ts";
import { RELEASE_WRITER } from "./cluster-objects.ts";
import { RolloutError } from "./explain-failure.ts";
import type { PlannedObject, Stage } from "./plan-stages.ts";
import { templateDigestOf } from "./render-release.ts";

export interface StageContext {
  readonly session: Session;
  readonly say: (sentence: string) => void;
  /** Maximum time for one stage. */
  readonly timeoutMs: number;
  /** Throws if the command may no longer write. */
  readonly checkLease: () => void;
}

export interface ReleaseContext extends StageContext {
  /** Aborted by Ctrl-C. The session outlives it, so that the release can be taken back. */
  readonly interrupt: AbortSignal;
}

interface WorkloadState {
  readonly object: KubeObject;
  /** The pods with the settings of this release. */
  readonly pods: readonly Pod[];
  readonly oldPods: readonly Pod[];
}

const POLL_MS = 150;
/** A slow workload is named after this time. */
const SLOW_MS = 10_000;

/** Rejects with `RolloutError` if a workload fails. */
export async function runStage(stage: Stage, context: StageContext): Promise<void> {
  const { session, checkLease } = context;
  const watches = stage.awaited.map((one) => new WorkloadWatch(one, context));
  await Promise.all(watches.map((watch) => watch.excuseEarlierCrashes()));
  await applyPlan(session, stage.applied, RELEASE_WRITER, (one) => {
    checkLease();
    if (isMigration(one.object)) context.say(`Running ${one.title}`);
  });
  await withActivity(session.io, "Waiting", (update) => awaitWorkloads(watches, session, update));
}

/** Ends the old writers of the volumes that the `next` steps mount. `planned` is the whole release. */
export function endOldWriters(
  planned: readonly PlannedObject[],
  steps: Pick<Handover, "next" | "later">,
  context: StageContext,
): Promise<void> {
  const wanted = planned.map(({ object }) => object);
  const owner = { label: RELEASED_BY, value: context.session.namespace };
  const handover = { ...steps, wanted, owner, awaitsRuns: true };
  return handOverVolumes(handover, { ...context, writer: RELEASE_WRITER });
}

async function awaitWorkloads(
  watches: readonly WorkloadWatch[],
  { clock, signal }: Session,
  showOpen: Activity["update"],
): Promise<void> {
  const startMs = clock.monotonicMs();
  for (
    let open = watches;
    open.length > 0;
    await delay(clock, open.length > 0 ? POLL_MS : 0, signal)
  ) {
    showOpen(open.map(({ title }) => title).join(", "));
    await Promise.all(open.map((watch) => watch.look()));
    const waitedMs = clock.monotonicMs() - startMs;
    // A program often crashes until its database answers, even without `depends_on`.
    const starting = open.filter((watch) => watch.isStarting);
    open = open.filter((watch) => {
      const isExcused = starting.some((other) => other !== watch);
      return !watch.judge(waitedMs, isExcused);
    });
  }
}

/** The context for work that Ctrl-C ends. */
export function withInterrupt(context: ReleaseContext): StageContext {
  return { ...context, session: withSignal(context.session, context.interrupt) };
}

/** Reads a workload and its pods. Undefined if the workload does not exist. */
export async function readWorkload(
  session: Session,
  wanted: KubeObject,
): Promise<WorkloadState | undefined> {
  const target = targetOf(session, wanted);
  const object = await ifFound(session.calls.get(target.resource, keyOfTarget(target)));
  if (!object) return undefined;
  if (!isWorkload(object)) return { object, pods: [], oldPods: [] };
  const selection = () => ({ namespace: target.namespace, labelSelector: podSelector(object) });
  const all =
    object.kind === "Pod" ? [object] : (await session.calls.list(PODS, selection())).items;
  // A node has given up a pod that has a reason, and a controller replaces it.
  const alive = (all as readonly Pod[]).filter(
    // The resource determines the type.
    ({ metadata, status }) =>
      !metadata.deletionTimestamp && !(status?.phase === "Failed" && status.reason),
  );
  const digest = templateDigestOf(podTemplateOf(wanted)?.metadata);
  const restartedAt = podTemplateOf(object)?.metadata?.annotations?.[RESTARTED_AT];
  const isNew = ({ metadata }: Pod): boolean =>
    templateDigestOf(metadata) === digest && metadata.annotations?.[RESTARTED_AT] === restartedAt;
  return { object, pods: alive.filter(isNew), oldPods: alive.filter((pod) => !isNew(pod)) };
}

/** The status of a StatefulSet counts a deleted pod as ready until that pod has ended. */
function lacksPods({ object, pods, oldPods }: WorkloadState): boolean {
  if (groupKind(object) !== "StatefulSet.apps") return false;
  const { spec, status } = object as StatefulSet; // The kind determines the type.
  return pods.length + oldPods.length < Math.min(spec?.replicas ?? 1, status?.readyReplicas ?? 0);
}

/** Follows one workload during a stage. */
class WorkloadWatch {
  readonly #planned: PlannedObject;
  readonly #context: StageContext;
  readonly #hasSettled: (pod: Pod) => boolean;
  #state: WorkloadState | undefined;
  #unknownText = "";
  #excusedCrashes = 0;
  #troubleSinceMs: number | undefined;
  #isNamedAsSlow = false;

  constructor(planned: PlannedObject, context: StageContext) {
    this.#planned = planned;
    this.#context = context;
    this.#hasSettled = createStabilityCheck(context.session.clock, () => undefined);
  }

  /** Whether the workload is on its way, but cannot answer others yet. */
  get isStarting(): boolean {
    const { pods = [], oldPods = [] } = this.#state ?? {};
    return ![...pods, ...oldPods].some(isReady) && countCrashes(pods) === 0;
  }

  /** Pods that stay may have restarted long ago. */
  async excuseEarlierCrashes(): Promise<void> {
    if (this.#planned.action === "create") return;
    const { pods = [] } = (await readWorkload(this.#context.session, this.#planned.object)) ?? {};
    this.#excusedCrashes = countCrashes(pods);
  }

  get title(): string {
    return this.#planned.title;
  }

  /** Survives a short outage of the API server. A long one ends the Lease. */
  async look(): Promise<void> {
    try {
      this.#state = await readWorkload(this.#context.session, this.#planned.object);
      this.#unknownText = "it was deleted";
      await this.#deleteStuckPods();
    } catch (error) {
      const isOutage = isApiError(error) ? error.code >= 429 : error instanceof ConnectionError;
      if (!isOutage || this.#context.session.signal.aborted) throw error;
      [this.#state, this.#unknownText] = [undefined, errorText(error)];
    }
  }

  /** Returns whether the workload is ready. Throws `RolloutError` if it has failed. */
  judge(waitedMs: number, isExcused: boolean): boolean {
    const { say, timeoutMs } = this.#context;
    const { title, object } = this.#planned;
    const verdict = this.#verdict(isExcused);
    if (verdict.kind === "ready") {
      if (needsWrite(this.#planned) && isWorkload(object)) say(`${title} ${verdictText(verdict)}`);
      return true;
    }
    if (verdict.kind === "failed") {
      this.#troubleSinceMs ??= waitedMs;
      if (waitedMs - this.#troubleSinceMs >= (verdict.patienceMs ?? 0))
        throw new RolloutError(this.#planned, verdictText(verdict), verdict.pod);
    } else this.#troubleSinceMs = undefined;
    if (waitedMs >= timeoutMs) {
      const text = `is not ${isMigration(object) ? "done" : "ready"} after ${timeoutMs / 1_000} s`;
      throw new RolloutError(
        this.#planned,
        text,
        this.#state?.pods.find((pod) => !isReady(pod)),
      );
    }
    if (waitedMs >= SLOW_MS && !this.#isNamedAsSlow) {
      say(`Waiting for ${title}${isMigration(object) ? "" : `: ${verdictText(verdict)}`}`);
      this.#isNamedAsSlow = true;
    }
    return false;
  }

  #verdict(isExcused: boolean): Verdict {
    if (!this.#state) return { kind: "waiting", cause: { kind: "status", why: this.#unknownText } };
    const { object, pods } = this.#state;
    if (lacksPods(this.#state))
      return { kind: "waiting", cause: { kind: "status", why: "a pod is being replaced" } };
    // The present run of each pod began too early as well.
    const runs = pods.map((pod) => 1 + (pod.status?.containerStatuses?.[0]?.restartCount ?? 0));
    const total = Math.max(
      countCrashes(pods),
      runs.reduce((sum, count) => sum + count, 0),
    );
    if (isExcused) this.#excusedCrashes = Math.max(this.#excusedCrashes, total);
    const { resource } = targetOf(this.#context.session, this.#planned.object);
    const seen = { resource, object, pods, hasSettled: this.#hasSettled };
    return judgeReadiness(seen, { kind: "release", excusedCrashes: this.#excusedCrashes });
  }

  /** A StatefulSet never replaces a pod that is not ready, even if its template is corrected. */
  async #deleteStuckPods(): Promise<void> {
    if (!this.#state || groupKind(this.#state.object) !== "StatefulSet.apps") return;
    const { metadata, spec, status } = this.#state.object as StatefulSet; // The kind determines the type.
    const isSeen = status?.observedGeneration === metadata.generation;
    const { type, rollingUpdate } = spec?.updateStrategy ?? {};
    if (!isSeen || type === "OnDelete" || (rollingUpdate?.partition ?? 0) > 0) return;
    for (const pod of this.#state.oldPods.filter((one) => !isReady(one))) {
      const { namespace, name = "", uid } = pod.metadata;
      this.#context.checkLease();
      await this.#context.session.calls
        .delete(PODS, { namespace, name }, { preconditions: { uid } })
        .catch((error: unknown) => {
          if (!isApiError(error, "NotFound", "Conflict")) throw error;
        });
    }
  }
}
