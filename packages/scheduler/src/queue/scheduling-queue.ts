/**
 * Pods that wait for a node (kube-scheduler's PriorityQueue).
 *
 *   gated ──gates gone──▶ active ──next()──▶ trying ──no node──▶ unschedulable
 *                           ▲ ▲                │  └──failed──▶ failed │
 *                           │ └────────────────┼──1 … 10 s──────┘     │ an event may help,
 *                           └──── backoff ◀────┴───an event helped◀────┘ or after 5 minutes
 *
 * The backoff starts when a try ends. It is 1 s and doubles with each try up to 10 s. It keeps pods that
 * cannot be scheduled from delaying others. If no pod is active, pods in `backoff` are tried early. Pods
 * in `failed` are never tried early, because the state of the cluster was not the cause of their failure.
 *
 * The queue contains no more pods than the API server. Every pod is in exactly one place.
 *
 * SQ1 Active pods are taken by priority, and then in the order in which they became active. A pod for
 *     which room was made keeps its position.
 * SQ2 Events that happen while a pod is being tried count as if they happened afterwards.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { claimNameOf } from "@sagong/api/types";
import { backoffMs, type BackoffPolicy, type Clock, type Timer } from "@sagong/base";
import type { ClusterChange, ClusterEvent } from "../framework/cluster-event.ts";
import { podInfoOf, podKey, priorityOf } from "../framework/pod-info.ts";
import { KeyedHeap } from "./keyed-heap.ts";
import { type RefusingPlugin, UnschedulablePods } from "./unschedulable-pods.ts";

export type QueueState = "gated" | "active" | "trying" | "backoff" | "failed" | "unschedulable";

const DEFAULT_BACKOFF: BackoffPolicy = { firstMs: 1_000, maxMs: 10_000 };
const UNSCHEDULABLE_MAX_MS = 300_000;
const FLUSH_MS = 30_000;

const NO_NODE: RefusingPlugin = { name: "", helpedBy: ["node-added"], sign: () => "" };

interface Entry {
  pod: Pod;
  place: QueueState;
  /** Number of tries that ended without a node. */
  attempts: number;
  /** Time at which the pod was added, or its last gate was removed. */
  queuedMs: number;
  /** Time at which the last try ended. */
  triedMs: number;
  /** Value of `#sequence` at the start of the current try. */
  began: number;
  /** Value of `#sequence` when the pod first became active. */
  turn: number;
}

interface QueueOrder {
  readonly priority: number;
  readonly sequence: number;
}

interface BackoffDeadline {
  readonly untilMs: number;
  readonly sequence: number;
}

const byTurn = (a: QueueOrder, b: QueueOrder): number =>
  b.priority - a.priority || a.sequence - b.sequence;
const byWait = (a: BackoffDeadline, b: BackoffDeadline): number =>
  a.untilMs - b.untilMs || a.sequence - b.sequence;

export class SchedulingQueue {
  readonly #clock: Clock;
  readonly #backoffTimes: BackoffPolicy;
  readonly #entries = new Map<string, Entry>();
  readonly #active = new KeyedHeap<QueueOrder>(byTurn);
  readonly #backoff = new KeyedHeap<BackoffDeadline>(byWait);
  readonly #failed = new KeyedHeap<BackoffDeadline>(byWait);
  readonly #unschedulable = new UnschedulablePods();
  /** Counter that orders activations and events. */
  #sequence = 0;
  /** Value of `#sequence` at the last occurrence of each event. */
  readonly #lastEvents = new Map<ClusterEvent, number>();
  #wake: (() => void) | undefined;
  #flush: Timer | undefined;
  #closed = false;

  constructor(clock: Clock, backoff: BackoffPolicy = DEFAULT_BACKOFF) {
    this.#clock = clock;
    this.#backoffTimes = backoff;
    this.#scheduleFlush();
  }

  get size(): number {
    return this.#entries.size;
  }

  countOf(place: QueueState): number {
    return [...this.#entries.values()].filter((entry) => entry.place === place).length;
  }

  stateOf(key: string): QueueState | undefined {
    return this.#entries.get(key)?.place;
  }

  /** Number of tries, including the current one, and the time when the pod was added. */
  attemptsOf(key: string): { readonly attempts: number; readonly queuedMs: number } | undefined {
    const entry = this.#entries.get(key);
    return entry && { attempts: entry.attempts + 1, queuedMs: entry.queuedMs };
  }

  /**
   * Adds a new pod or updates an existing one. If more than the status has changed, the pod is
   * tried again.
   */
  set(pod: Pod): void {
    const key = podKey(pod);
    const entry = this.#entries.get(key);
    if (!entry) {
      const queuedMs = this.#clock.monotonicMs();
      const fresh = { attempts: 0, queuedMs, triedMs: 0, began: 0, turn: 0 };
      const place = isGated(pod) ? "gated" : "active";
      this.#entries.set(key, { ...fresh, pod, place });
      if (place === "active") this.#activate(key);
      return;
    }
    const { pod: before, place } = entry;
    entry.pod = pod;
    if (place === "gated" && !isGated(pod)) {
      entry.queuedMs = this.#clock.monotonicMs();
      this.#activate(key);
    } else if (place === "active" && priorityOf(pod) !== priorityOf(before)) this.#activate(key);
    else if (place === "unschedulable" && isChanged(pod, before)) this.#backOff(key, entry);
  }

  remove(key: string): void {
    this.#dequeue(key);
    this.#entries.delete(key);
  }

  /**
   * Resolves with the next pod to try. Resolves with undefined when the queue is closed. Must not
   * be called concurrently.
   */
  async next(): Promise<Pod | undefined> {
    while (!this.#closed) {
      this.#flushCompletedBackoffs();
      const key = (this.#active.first() ?? this.#backoff.first())?.key;
      const entry = key === undefined ? undefined : this.#entries.get(key);
      if (key !== undefined && entry) {
        this.#dequeue(key);
        entry.place = "trying";
        entry.began = this.#sequence;
        return entry.pod;
      }
      await this.#waitForChange();
    }
    return undefined;
  }

  /**
   * Puts a pod back that fits on no node. `refusers` know which events may help the pod. An empty
   * list means that there are no nodes.
   */
  addUnschedulable(key: string, refusers: readonly RefusingPlugin[]): void {
    const entry = this.#endAttempt(key);
    if (!entry) return;
    const all = refusers.length > 0 ? refusers : [NO_NODE];
    for (const { helpedBy } of all) {
      const happened = helpedBy.some((event) => (this.#lastEvents.get(event) ?? 0) > entry.began);
      if (happened) return this.#backOff(key, entry);
    }
    entry.place = "unschedulable";
    this.#unschedulable.add(podInfoOf(entry.pod), all);
  }

  /**
   * Puts a pod back whose attempt failed for a reason other than the cluster state, such as a
   * refused binding.
   */
  addFailed(key: string): void {
    const entry = this.#endAttempt(key);
    if (entry) this.#moveToFailed(key, entry);
  }

  #moveToFailed(key: string, entry: Entry): void {
    entry.place = "failed";
    this.#failed.set(key, { untilMs: this.#backoffEndMs(entry), sequence: ++this.#sequence });
    this.#wake?.();
  }

  /**
   * Activates a pod after room was made for it. The pod stays ahead of pods that arrived later, and
   * has no backoff.
   */
  resume(key: string): void {
    const entry = this.#entries.get(key);
    if (entry?.place === "unschedulable" || entry?.place === "backoff" || entry?.place === "active")
      this.#activate(key, entry.turn);
  }

  /**
   * Handles a failed attempt to make room for the pod. The pod backs off as it would after a
   * refused binding.
   */
  onPreemptionFailed(key: string): void {
    const entry = this.#entries.get(key);
    if (entry?.place !== "unschedulable" && entry?.place !== "backoff") return;
    this.#dequeue(key);
    this.#moveToFailed(key, entry);
  }

  onClusterEvent(change: ClusterChange): void {
    this.#lastEvents.set(change.event, ++this.#sequence);
    for (const key of this.#unschedulable.podsToRetry(change)) {
      const entry = this.#entries.get(key);
      if (entry) this.#backOff(key, entry);
    }
  }

  close(): void {
    this.#closed = true;
    this.#flush?.cancel();
    this.#wake?.();
  }

  #activate(key: string, turn = ++this.#sequence): void {
    const entry = this.#dequeue(key);
    if (!entry) return;
    entry.place = "active";
    entry.turn ||= turn;
    this.#active.set(key, { priority: priorityOf(entry.pod), sequence: turn });
    this.#wake?.();
  }

  #backOff(key: string, entry: Entry): void {
    this.#dequeue(key);
    entry.place = "backoff";
    this.#backoff.set(key, { untilMs: this.#backoffEndMs(entry), sequence: ++this.#sequence });
    this.#wake?.();
  }

  /** Removes the pod from its current sub-queue. */
  #dequeue(key: string): Entry | undefined {
    this.#active.delete(key);
    this.#backoff.delete(key);
    this.#failed.delete(key);
    this.#unschedulable.delete(key);
    return this.#entries.get(key);
  }

  #endAttempt(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry?.place !== "trying") return undefined; // The pod was removed in the meantime.
    entry.attempts++;
    entry.triedMs = this.#clock.monotonicMs();
    return entry;
  }

  #flushCompletedBackoffs(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const heap of [this.#backoff, this.#failed]) {
      for (let due = heap.first(); due && due.value.untilMs <= nowMs; due = heap.first()) {
        this.#activate(due.key);
      }
    }
  }

  /** Resolves when a pod may be ready to try. */
  async #waitForChange(): Promise<void> {
    const failed = this.#failed.first()?.value.untilMs;
    let timer: Timer | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      if (failed === undefined) return;
      timer = this.#clock.schedule(failed - this.#clock.monotonicMs(), resolve);
    });
    this.#wake = undefined;
    timer?.cancel();
  }

  #backoffEndMs({ attempts, triedMs }: Entry): number {
    return triedMs + backoffMs(this.#backoffTimes, attempts);
  }

  #scheduleFlush(): void {
    this.#flush = this.#clock.schedule(FLUSH_MS, () => {
      const limitMs = this.#clock.monotonicMs() - UNSCHEDULABLE_MAX_MS;
      for (const key of this.#unschedulable.keys()) {
        const entry = this.#entries.get(key);
        if (entry && entry.triedMs <= limitMs) this.#backOff(key, entry);
      }
      this.#scheduleFlush();
    });
  }
}

/**
 * Whether the pod must not be tried yet. It either has scheduling gates (KEP-3521), or waits for
 * claims to be created from templates.
 */
function isGated(pod: Pod): boolean {
  return hasGates(pod) || lacksClaims(pod);
}

export function hasGates({ spec }: Pod): boolean {
  return (spec?.schedulingGates ?? []).length > 0;
}

function lacksClaims(pod: Pod): boolean {
  const claims = pod.spec?.resourceClaims ?? [];
  return claims.some((entry) => claimNameOf(pod, entry).kind === "not-made-yet");
}

function isChanged(now: Pod, before: Pod): boolean {
  return (
    now.metadata.generation !== before.metadata.generation ||
    JSON.stringify(now.metadata.labels) !== JSON.stringify(before.metadata.labels)
  );
}
