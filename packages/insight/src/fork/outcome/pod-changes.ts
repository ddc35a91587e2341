/** Records all changes of a cluster's pods. Pure. */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";

export class PodChanges {
  /** Pods by UID, as they were at the start of the log. */
  readonly before: ReadonlyMap<string, Stored<Pod>>;
  readonly #changes: PodChange[] = [];
  readonly #now: Map<string, Stored<Pod>>;

  constructor(pods: readonly Stored<Pod>[]) {
    this.before = byUid(pods);
    this.#now = new Map(this.before);
  }

  /** Changes in order of time. */
  get changes(): readonly PodChange[] {
    return this.#changes;
  }

  get after(): ReadonlyMap<string, Stored<Pod>> {
    return this.#now;
  }

  /** Adds a change. Has the signature of an informer's callback. */
  readonly add = (now: Stored<Pod> | undefined, before: Stored<Pod> | undefined): void => {
    const pod = now ?? before;
    const uid = pod?.metadata.uid;
    if (!pod || uid === undefined || this.#now.get(uid) === now) return;
    if (now) this.#now.set(uid, now);
    else this.#now.delete(uid);
    this.#changes.push({ uid, pod, isGone: now === undefined });
  };
}

export interface PodChange {
  readonly uid: string;
  /** The pod after the change. For a deleted pod its last state. */
  readonly pod: Stored<Pod>;
  readonly isGone: boolean;
}

function byUid(pods: readonly Stored<Pod>[]): ReadonlyMap<string, Stored<Pod>> {
  return new Map(pods.map((pod) => [pod.metadata.uid, pod]));
}
