/**
 * Checks every change of a Deployment's ReplicaSets and pods in the store, in order, against
 * Kubernetes' promises for rollouts. Verified:
 *
 * - `rollout-max-surge`: no replica set is created or enlarged so that the total size
 *   (spec.replicas) of a Deployment's replica sets exceeds replicas + maxSurge. No pod is created
 *   so that more than that number of pods exist which are not terminating.
 * - `rollout-max-unavailable`: no available pod is deleted for a replica set that a rolling update
 *   has reduced, if fewer than replicas - maxUnavailable would remain.
 * - `rollout-expectations`: a replica set's controller never creates more pods than its size, and
 *   never deletes a pod that the size requires, however late its informer is.
 * - `rollout-one-replica-set`: a Deployment has at most one replica set per template.
 * - `rollout-events`: each ScalingReplicaSet event describes a change that was made.
 * - `rollout-recreate`: no replica set of a Deployment of type Recreate grows while a pod of
 *   another one lives, unless the Deployment is paused.
 *
 * A controller uses the version of the Deployment that it has seen, which may be old. So the
 * loosest bounds of all versions count that the writing program had seen from `REASONING_MS` before
 * its write on. This is exact if informers are up to date.
 *
 * Not promised, and not verified: pods may become unavailable by themselves. A pod may crash, be
 * deleted by others, or be removed by a change of size (which is proportional and ignores
 * maxUnavailable, as in upstream). Each such pod is tolerated for `CREDIT_MS`, because controllers
 * may decide with older data, or with data from the time of the failure if the pod has recovered:
 * pods that seem unavailable are deleted first. The order of deletions is not verified either.
 */
import type { KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Event, Pod } from "@sagong/api/gen/core-v1";
import { addToGroup } from "@sagong/base";
import type { Violation } from "../history/history.ts";
import type { World } from "../world/world.ts";
import { isActive, isLive, ownerOf } from "./object-facts.ts";
import { boundsOf } from "./rollout-bounds.ts";
import { EPOCH_MS, type SimulatedProcess } from "./simulated-process.ts";
import type { StoreChange } from "./simulated-store.ts";
import type { RequestObserver, Verb } from "./simulated-watch.ts";
import { ViolationLog } from "./violation-log.ts";

/** Maximum time from reading the informers to sending the last write: the longest reconciliation. */
const REASONING_MS = 10_000;
/**
 * Maximum time from the loss of a pod until controllers have executed all decisions that they made
 * without knowing of the loss.
 */
const CREDIT_MS = 60_000;

const DESIRED = "deployment.kubernetes.io/desired-replicas";
const HASH_LABEL = "pod-template-hash";

interface ObservedObject<T> {
  readonly atMs: number;
  readonly object: T;
}

/** The objects that one run of a program has seen. The latest version is the last. */
interface ObservedObjects {
  readonly deployments: Map<string, ObservedObject<Deployment>[]>;
  readonly replicaSets: Map<string, ObservedObject<ReplicaSet>[]>;
}

interface RequestOrigin {
  readonly process: SimulatedProcess;
  readonly atMs: number;
}

export class RolloutChecker implements RequestObserver {
  readonly #world: World;
  readonly #violationLog: ViolationLog;
  readonly #deployments = new Map<string, Deployment>();
  readonly #replicaSets = new Map<string, ReplicaSet>();
  readonly #pods = new Map<string, Pod>();
  readonly #knowledge = new Map<SimulatedProcess, ObservedObjects>();
  /**
   * The program that last requested each change, keyed by verb, resource and name. Pod creations
   * use the owner's uid as the name.
   */
  readonly #asked = new Map<string, RequestOrigin>();
  /**
   * The maximum pod count that applied when one of a Deployment's replica sets last grew, by
   * Deployment uid.
   */
  readonly #most = new Map<string, number>();
  /**
   * The minimum of available pods that applied when a replica set last shrank, by replica set uid.
   * Undefined if the cause was not a rolling update.
   */
  readonly #least = new Map<string, number | undefined>();
  /**
   * Pods that were lost for a reason other than a rolling update, by pod uid. Each entry has the
   * Deployment and the time.
   */
  readonly #lost = new Map<string, { readonly owner: string; readonly atMs: number }>();
  /** All changes of size, as `name from to`. */
  readonly #scalings = new Set<string>();

  constructor(world: World, violationLog: ViolationLog = new ViolationLog(world)) {
    this.#world = world;
    this.#violationLog = violationLog;
  }

  get violations(): readonly Violation[] {
    return this.#violationLog.violations;
  }

  onWrite(process: SimulatedProcess, verb: Verb, key: string): void {
    this.#asked.set(`${verb} ${key}`, { process, atMs: this.#world.nowMs });
  }

  onWatchEvent(process: SimulatedProcess, resource: string, object: KubeObject): void {
    if (resource !== "deployments" && resource !== "replicasets") return;
    const knowledge = this.#knowledge.getOrInsertComputed(process, () => ({
      deployments: new Map<string, ObservedObject<Deployment>[]>(),
      replicaSets: new Map<string, ObservedObject<ReplicaSet>[]>(),
    }));
    const uid = object.metadata.uid ?? "";
    const seen = { atMs: this.#world.nowMs };
    // The cast is safe, because the resource determines the type.
    if (resource === "deployments")
      addToGroup(knowledge.deployments, uid, { ...seen, object: object as Deployment });
    else addToGroup(knowledge.replicaSets, uid, { ...seen, object: object as ReplicaSet });
  }

  onChange({ key, before, after }: StoreChange): void {
    const object = after ?? before;
    const uid = object?.metadata.uid ?? "";
    // The cast is safe, because the key prefix determines the type.
    if (key.startsWith("/deployments/"))
      setOrDelete(this.#deployments, uid, after as Deployment | undefined);
    else if (key.startsWith("/replicasets/"))
      this.#onReplicaSetChanged(
        uid,
        before as ReplicaSet | undefined,
        after as ReplicaSet | undefined,
      );
    else if (key.startsWith("/pods/"))
      this.#onPodChanged(uid, before as Pod | undefined, after as Pod | undefined);
    else if (key.startsWith("/events/") && after) this.#checkEvent(after as Event);
  }

  // ── Replica sets ─────────────────────────────────────────────────────────────────────────────

  #onReplicaSetChanged(
    uid: string,
    before: ReplicaSet | undefined,
    after: ReplicaSet | undefined,
  ): void {
    setOrDelete(this.#replicaSets, uid, after);
    if (!after) return;
    const owner = ownerOf(after);
    const deployment = this.#deployments.get(owner);
    if (!deployment) return;
    const { name = "" } = after.metadata;
    const [from, to] = [before ? sizeOf(before) : 0, sizeOf(after)];
    if (from !== to) this.#scalings.add(`${name} ${from} ${to}`);
    const asked = this.#asked.get(`${before ? "change" : "create"} replicasets/${name}`);
    const versions = this.#observedDeployments(asked, owner);
    if (!before) this.#checkTemplates(owner, after);
    if (to > from) this.#checkGrowth(owner, after, versions);
    if (before && to < from) {
      const isRolling = versions.every((one) => isRollingStep(one, before));
      const least = Math.min(...versions.map((one) => boundsOf(one).least));
      this.#least.set(uid, isRolling ? least : undefined);
    }
  }

  #checkGrowth(owner: string, grown: ReplicaSet, versions: readonly Deployment[]): void {
    const sizes = this.#ownedBy(owner).map(sizeOf);
    const total = sizes.reduce((sum, size) => sum + size, 0);
    const most = Math.max(...versions.map((one) => boundsOf(one).most));
    this.#most.set(owner, most);
    // A paused Deployment is scaled without waiting, as in upstream.
    if (versions.every((one) => isRecreate(one) && !one.spec?.paused))
      this.#checkRecreate(owner, grown);
    if (total <= most) return;
    const { name } = grown.metadata;
    this.#violationLog.recordViolation(
      "rollout-max-surge",
      `${name} grew to ${sizeOf(grown)}: the replica sets come to ${total}, more than ${most}`,
    );
  }

  #checkRecreate(owner: string, grown: ReplicaSet): void {
    if (sizeOf(grown) === 0) return;
    const others = new Set(this.#ownedBy(owner).map(({ metadata }) => metadata.uid));
    others.delete(grown.metadata.uid);
    const left = [...this.#pods.values()].filter((pod) => others.has(ownerOf(pod)) && isLive(pod));
    if (left.length === 0) return;
    const names = left.map(({ metadata }) => metadata.name).join(", ");
    this.#violationLog.recordViolation(
      "rollout-recreate",
      `${grown.metadata.name} grew while ${names} lived`,
    );
  }

  #checkTemplates(owner: string, made: ReplicaSet): void {
    const same = this.#ownedBy(owner).filter(
      (one) => one.metadata.uid !== made.metadata.uid && haveSameTemplate(one, made),
    );
    if (same.length === 0) return;
    const names = same.map(({ metadata }) => metadata.name).join(", ");
    this.#violationLog.recordViolation(
      "rollout-one-replica-set",
      `${made.metadata.name} was made with the template that ${names} has`,
    );
  }

  // ── Pods ─────────────────────────────────────────────────────────────────────────────────────

  #onPodChanged(uid: string, before: Pod | undefined, after: Pod | undefined): void {
    const replicaSet = this.#replicaSets.get(ownerOf(after ?? before));
    const deployment = replicaSet && ownerOf(replicaSet);
    const wasAvailable = before !== undefined && this.#isAvailable(before, replicaSet);
    setOrDelete(this.#pods, uid, after);
    if (!replicaSet || deployment === undefined) return;
    if (!before && after) return this.#onPodCreated(replicaSet, deployment);
    const isTaken = before !== undefined && isActive(before) && (!after || !isActive(after));
    if (isTaken) return this.#onPodDeleted(before, { replicaSet, deployment, wasAvailable });
    const isAvailable = after !== undefined && this.#isAvailable(after, replicaSet);
    if (wasAvailable && !isAvailable) this.#recordLoss(uid, deployment);
  }

  #onPodCreated(replicaSet: ReplicaSet, deployment: string): void {
    const { uid = "", name = "" } = replicaSet.metadata;
    const own = this.#activePods(uid).length;
    const asked = this.#asked.get(`create pods/${uid}`);
    const size = Math.max(...this.#observedReplicaSets(asked, uid).map(sizeOf));
    if (own > size) {
      this.#violationLog.recordViolation(
        "rollout-expectations",
        `${name} has ${own} pods, and never was above ${size}`,
      );
    }
    const most = this.#most.get(deployment) ?? 0;
    const total = this.#ownedBy(deployment).flatMap((one) =>
      this.#activePods(one.metadata.uid ?? ""),
    ).length;
    if (total <= most) return;
    this.#violationLog.recordViolation(
      "rollout-max-surge",
      `${name} made a pod: there are ${total}, more than ${most}`,
    );
  }

  #onPodDeleted(
    pod: Pod,
    of: {
      readonly replicaSet: ReplicaSet;
      readonly deployment: string;
      readonly wasAvailable: boolean;
    },
  ): void {
    const { replicaSet, deployment, wasAvailable } = of;
    const { uid: podUid = "", name: podName } = pod.metadata;
    const { uid = "", name } = replicaSet.metadata;
    const asked = this.#asked.get(`delete pods/${podName}`);
    if (!asked?.process.name.startsWith("controller-manager")) {
      // Someone else deleted the pod, so it counts as lost in any case.
      this.#recordLoss(podUid, deployment);
      return;
    }
    const left = this.#activePods(uid).length;
    const size = Math.min(...this.#observedReplicaSets(asked, uid).map(sizeOf));
    const gone = this.#countRecentlyLostPods(deployment, uid);
    if (left + gone < size) {
      const text = `${name} has ${left} pods left (${gone} were lost), and never was below ${size}`;
      this.#violationLog.recordViolation("rollout-expectations", text);
    }
    if (!wasAvailable) return;
    const least = this.#least.get(uid);
    if (least === undefined) return this.#recordLoss(podUid, deployment);
    const available = this.#countAvailablePods(deployment);
    const credit = this.#countRecentlyLostPods(deployment);
    if (available + credit >= least) return;
    const text = `${name} gave up ${podName}: ${available} are available (${credit} were lost), less than ${least}`;
    this.#violationLog.recordViolation("rollout-max-unavailable", text);
  }

  #recordLoss(uid: string, owner: string): void {
    this.#lost.set(uid, { owner, atMs: this.#world.nowMs });
  }

  /**
   * Counts recently lost pods that controllers may not know about yet. Can be limited to one
   * replica set.
   */
  #countRecentlyLostPods(deployment: string, replicaSet?: string): number {
    let count = 0;
    for (const [uid, { owner, atMs }] of this.#lost) {
      if (atMs < this.#world.nowMs - CREDIT_MS) this.#lost.delete(uid);
      else if (owner === deployment) {
        const pod = this.#pods.get(uid);
        // A pod that is no longer in the store may have belonged to any replica set.
        if (replicaSet === undefined || !pod || ownerOf(pod) === replicaSet) count++;
      }
    }
    return count;
  }

  // ── Events ───────────────────────────────────────────────────────────────────────────────────

  #checkEvent({ reason, message = "" }: Event): void {
    if (reason !== "ScalingReplicaSet") return;
    const told = /Scaled (?:up|down) replica set (\S+) from (\d+) to (\d+)$/.exec(message);
    if (told && this.#scalings.has(`${told[1]} ${told[2]} ${told[3]}`)) return;
    this.#violationLog.recordViolation(
      "rollout-events",
      `the event "${message}" tells of what never happened`,
    );
  }

  // ── Helpers ──────────────────────────────────────────────────────────────────────────────────

  #observedDeployments(asked: RequestOrigin | undefined, uid: string): readonly Deployment[] {
    const known = asked && this.#knowledge.get(asked.process)?.deployments.get(uid);
    return versionsKnownSince(known ?? [], asked) ?? this.#toList(this.#deployments.get(uid));
  }

  #observedReplicaSets(asked: RequestOrigin | undefined, uid: string): readonly ReplicaSet[] {
    const known = asked && this.#knowledge.get(asked.process)?.replicaSets.get(uid);
    return versionsKnownSince(known ?? [], asked) ?? this.#toList(this.#replicaSets.get(uid));
  }

  #toList<T>(object: T | undefined): readonly T[] {
    return object === undefined ? [] : [object];
  }

  #ownedBy(deployment: string): ReplicaSet[] {
    return [...this.#replicaSets.values()].filter((one) => ownerOf(one) === deployment);
  }

  #activePods(replicaSet: string): Pod[] {
    return [...this.#pods.values()].filter((pod) => ownerOf(pod) === replicaSet && isActive(pod));
  }

  #countAvailablePods(deployment: string): number {
    return this.#ownedBy(deployment).reduce(
      (sum, one) =>
        sum +
        this.#activePods(one.metadata.uid ?? "").filter((pod) => this.#isAvailable(pod, one))
          .length,
      0,
    );
  }

  #isAvailable(pod: Pod, replicaSet: ReplicaSet | undefined): boolean {
    if (!isActive(pod)) return false;
    const ready = pod.status?.conditions?.find(({ type }) => type === "Ready");
    if (ready?.status !== "True") return false;
    const minReadyMs = (replicaSet?.spec?.minReadySeconds ?? 0) * 1000;
    if (minReadyMs === 0) return true;
    const wallMs = EPOCH_MS + Math.floor(this.#world.nowMs);
    return Date.parse(ready.lastTransitionTime ?? "") + minReadyMs <= wallMs;
  }
}

/**
 * The versions that were known `REASONING_MS` before the request, and all later ones; undefined if
 * there are none.
 */
function versionsKnownSince<T>(
  shown: readonly ObservedObject<T>[],
  asked: RequestOrigin | undefined,
): readonly T[] | undefined {
  const fromMs = (asked?.atMs ?? 0) - REASONING_MS;
  const first = shown.findLastIndex(({ atMs }) => atMs <= fromMs);
  const known = shown.slice(Math.max(0, first)).map(({ object }) => object);
  return known.length === 0 ? undefined : known;
}

function setOrDelete<T>(map: Map<string, T>, key: string, value: T | undefined): void {
  if (value === undefined) map.delete(key);
  else map.set(key, value);
}

const sizeOf = ({ spec }: ReplicaSet): number => spec?.replicas ?? 1;

function isRecreate({ spec }: Deployment): boolean {
  return spec?.strategy?.type === "Recreate";
}

/**
 * Whether the change is a step of a rolling update. If the Deployment is paused or got another
 * size, its replica sets are scaled proportionally.
 */
function isRollingStep({ spec }: Deployment, before: ReplicaSet): boolean {
  const desired = before.metadata.annotations?.[DESIRED];
  return spec?.paused !== true && (desired === undefined || desired === `${spec?.replicas ?? 1}`);
}

function haveSameTemplate(a: ReplicaSet, b: ReplicaSet): boolean {
  return equalTrees(withoutHash(a), withoutHash(b));
}

function withoutHash({ spec }: ReplicaSet): unknown {
  const { [HASH_LABEL]: _hash, ...labels } = spec?.template?.metadata?.labels ?? {};
  return { ...spec?.template, metadata: { ...spec?.template?.metadata, labels } };
}
