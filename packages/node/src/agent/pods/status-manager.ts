/**
 * Writes pod statuses to the API. Only the latest status is written, and only if it has changed.
 * Each pod has at most one write in flight. A write is retried until it succeeds or the pod is
 * deleted. Conditions set by other components (such as readiness gates) are kept: the current
 * status is read first, and only the difference is written.
 */
import { setMaxListeners } from "node:events";
import { isApiError, keyOf, PODS, type Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { mergePatchBetween } from "@sagong/api/patch";
import { hasEnded } from "@sagong/api/types";
import {
  Backoff,
  type BackoffPolicy,
  type Clock,
  delay,
  errorText,
  type Logger,
  sleep,
  TaskGroup,
} from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { NodeAddOns } from "../add-ons.ts";
import { PASSING_CONDITIONS } from "../pod/pod-conditions.ts";
import { unreadyStatus } from "../pod/unready-status.ts";

export interface StatusManagerDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly addOns?: NodeAddOns | undefined;
}

interface Entry {
  pod: Stored<Pod>;
  status: PodStatus;
  written: string | undefined;
  writing: boolean;
  /** Number of failures since the last successful write. */
  failures: number;
}

const RETRY: BackoffPolicy = { firstMs: 200, maxMs: 10_000 };
const FLUSH_POLL_MS = 5;
/**
 * Maximum number of "forbidden" responses. kube-apiserver sends this response for a deleted pod,
 * and briefly also for a pod that is new on the node.
 */
const REFUSALS_MAX = 5;
const IS_UNRELATED = /no relationship found between node/;

export class StatusManager {
  readonly #passing: readonly string[];
  readonly #dependencies: StatusManagerDependencies;
  readonly #entries = new Map<string, Entry>();
  readonly #tasks: TaskGroup;
  readonly #closing = new AbortController();
  #isShuttingDown = false;

  constructor(dependencies: StatusManagerDependencies) {
    this.#passing = [
      ...PASSING_CONDITIONS,
      ...(dependencies.addOns?.podRules?.conditionTypes ?? []),
    ];
    this.#dependencies = dependencies;
    // Every running write listens to this signal.
    setMaxListeners(0, this.#closing.signal);
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("pod status was not written", { error: errorText(error) }),
    );
  }

  set(pod: Stored<Pod>, present: PodStatus): void {
    const nowMs = this.#dependencies.clock.wallMs();
    const status = this.#isShuttingDown ? unreadyStatus(present, nowMs) : present;
    const uid = pod.metadata.uid;
    const entry = this.#entries.get(uid) ?? {
      pod,
      status,
      written: undefined,
      writing: false,
      failures: 0,
    };
    entry.pod = pod;
    entry.status = status;
    this.#entries.set(uid, entry);
    if (entry.writing || this.#closing.signal.aborted) return;
    // If somebody else has changed the written status, it is written again.
    const isThere = statusPatch(pod.status, status, this.#passing) === undefined;
    if (textOf(status) === entry.written && isThere) return;
    entry.written = undefined;
    entry.writing = true;
    this.#tasks.run("write", async () => {
      try {
        await this.#write(uid, entry);
      } catch (error) {
        entry.writing = false;
        throw error;
      }
    });
  }

  /**
   * Resolves when the pod's latest status has been written or abandoned. Once `closing` is aborted,
   * stops waiting for a status that failed to write, because the API server may be down.
   */
  async flush(uid: string, closing: AbortSignal): Promise<void> {
    for (;;) {
      const entry = this.#entries.get(uid);
      if (!entry?.writing || (closing.aborted && entry.failures > 0)) return;
      await delay(this.#dependencies.clock, FLUSH_POLL_MS);
    }
  }

  /** Reports all pods as unready from now on. Resolves when these statuses are written. */
  async markAllUnready(signal: AbortSignal): Promise<void> {
    this.#isShuttingDown = true;
    for (const { pod, status } of this.#entries.values()) this.set(pod, status);
    await Promise.all([...this.#entries.keys()].map((uid) => this.flush(uid, signal)));
  }

  remove(uid: string): void {
    this.#entries.delete(uid);
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#tasks.settled();
  }

  async #writeOnce(pod: Pod, status: PodStatus): Promise<void> {
    const { client } = this.#dependencies;
    const { signal } = this.#closing;
    const present = await client.get(PODS, keyOf(pod), { signal });
    if (present.metadata.uid !== pod.metadata.uid) return; // A newer pod, which has its own worker.
    // A final phase never changes. A worker that has not seen it yet has only an older object.
    if (hasEnded(present) && present.status?.phase !== status.phase) return;
    const change = statusPatch(present.status, status, this.#passing);
    if (change === undefined) return;
    const { resourceVersion } = present.metadata;
    const patch = { metadata: { resourceVersion }, status: change };
    const options = { type: "merge", subresource: "status", signal } as const;
    await client.patch(PODS, keyOf(pod), patch, options);
  }

  /**
   * Writes until the latest status is written. There is no await between the last check and the
   * reset of `writing`, so that no `set` is lost.
   */
  async #write(uid: string, entry: Entry): Promise<void> {
    const backoff = new Backoff(RETRY);
    for (;;) {
      const isLatest = textOf(entry.status) === entry.written;
      if (isLatest || this.#entries.get(uid) !== entry || this.#closing.signal.aborted) {
        entry.writing = false;
        return;
      }
      const { pod, status } = entry;
      try {
        await this.#writeOnce(pod, status);
        entry.written = textOf(status);
        entry.failures = 0;
        backoff.reset();
      } catch (error) {
        if (this.#closing.signal.aborted) continue;
        // Somebody has changed the pod since it was read. Read it again.
        if (isApiError(error, "Conflict")) continue;
        // NotFound: the pod no longer exists. Invalid: the status is refused, but the next one may
        // be accepted.
        entry.written = textOf(status);
        if (isApiError(error, "NotFound")) continue;
        if (isApiError(error, "Invalid")) throw error;
        entry.failures++;
        const isUnrelated = isApiError(error, "Forbidden") && IS_UNRELATED.test(errorText(error));
        if (isUnrelated && entry.failures >= REFUSALS_MAX) continue;
        entry.written = undefined;
        this.#dependencies.logger.warn("pod status is being retried", { error: errorText(error) });
        await sleep(this.#dependencies.clock, backoff.nextMs(), this.#closing.signal);
      }
    }
  }
}

/**
 * Returns the merge patch from the current status to ours, or undefined if nothing differs.
 * Conditions and claims of other components are kept.
 */
function statusPatch(
  present: PodStatus | undefined,
  own: PodStatus,
  passing: readonly string[],
): unknown {
  const conditions = own.conditions ?? [];
  const foreign = (present?.conditions ?? []).filter(
    ({ type }) =>
      !passing.includes(type) && !conditions.some((condition) => condition.type === type),
  );
  // A controller and the scheduler report the pod's claims.
  const { resourceClaimStatuses: claims, extendedResourceClaimStatus } = present ?? {};
  const wanted = {
    ...own,
    conditions: [...conditions, ...foreign],
    ...(claims ? { resourceClaimStatuses: claims } : {}),
    ...(extendedResourceClaimStatus ? { extendedResourceClaimStatus } : {}),
  };
  return mergePatchBetween(present ?? {}, wanted);
}

/** The order of the keys is stable, because podStatus() always builds them in the same order. */
function textOf(status: PodStatus): string {
  return writeJson(status);
}
