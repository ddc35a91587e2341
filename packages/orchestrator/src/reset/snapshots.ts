/**
 * Takes snapshots of a cluster in this process, and returns the cluster to one of them. A reset writes
 * the snapshot's values into the store, below admission and finalizers. Revisions only grow, so every
 * watch sees a reset as ordinary changes.
 *
 * R1 No control loop runs during a reset. Each starts again without what it remembered, such as the
 *    garbage collector's list of deleted owners.
 * R2 A pod's processes have ended before a pod with the same UID is written.
 * R3 A snapshot is a copy, so a compaction does not end it.
 * R4 A snapshot has every object that the cluster creates only once, such as the default roles.
 */
import { keyOf, type KubeObject, type ObjectKey } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded, isReady } from "@sagong/api/types";
import { type Clock, delay } from "@sagong/base";
import type { KeyValue } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";
import { ClusterError } from "../layout/options.ts";
import type { ResetParts } from "../run/run-in-process.ts";
import type { ClusterSnapshot } from "./cluster-snapshot.ts";
import {
  DEFINITIONS,
  OBJECTS,
  planReset,
  PODS,
  type ResetPlan,
  type StoreContents,
} from "./plan-reset.ts";

export interface SnapshotsDependencies extends ResetParts {
  readonly clock: Clock;
  /** Whether the store's history lives in memory, where thousands of tests would fill it. */
  readonly isInMemory: boolean;
  /** Runs the work while the controllers of `startCluster({ controllers })` are stopped. */
  readonly withoutOwnControllers: <T>(work: () => Promise<T>) => Promise<T>;
  readonly waitForPod: (pod: ObjectKey) => Promise<unknown>;
}

interface StoreState extends ClusterSnapshot {
  readonly contents: StoreContents;
}

/** A cluster is at rest if no object has changed for this time. */
const REST_MS = 100;
/** A cluster with a crashing pod or a busy operator never rests. */
const REST_LIMIT_MS = 3_000;
const WRITES_AT_ONCE = 256;
/** In memory, a reset keeps between this many revisions and twice as many. */
const KEPT_REVISIONS = 5_000;
/** The range from this byte to this byte has all keys. */
const ALL = new Uint8Array([0]);

export class Snapshots {
  readonly #dependencies: SnapshotsDependencies;
  readonly #contents = new WeakMap<ClusterSnapshot, StoreContents>();
  #latest: ClusterSnapshot | undefined;
  #compacted = 0;
  #lastTurn: Promise<unknown> = Promise.resolve();

  constructor(dependencies: SnapshotsDependencies) {
    this.#dependencies = dependencies;
  }

  take(): Promise<ClusterSnapshot> {
    return this.#inTurn(async () => {
      const { revision, contents } = await this.#readAtRest();
      this.#latest = { revision };
      this.#contents.set(this.#latest, contents);
      return this.#latest;
    });
  }

  reset(given?: ClusterSnapshot): Promise<void> {
    return this.#inTurn(async () => {
      const { loops, withoutOwnControllers, waitForPod } = this.#dependencies;
      const snapshot = given ?? this.#latest;
      const contents = snapshot && this.#contents.get(snapshot);
      if (!snapshot) throw new ClusterError("reset(): no snapshot yet: call snapshot() first");
      if (!contents)
        throw new ClusterError("reset(snapshot): expected a result of this cluster's snapshot()");
      const restarted = await withoutOwnControllers(() =>
        loops.whileStopped(() => this.#restore(contents)),
      );
      if (restarted.length === 0) return;
      await Promise.all(restarted.filter(isReady).map((pod) => waitForPod(keyOf(pod))));
      // The pods have new addresses and containers. With their old ones, each reset would restart them.
      this.#contents.set(snapshot, (await this.#readAtRest()).contents);
    });
  }

  /** Resolves when no snapshot and no reset is running. */
  async settled(): Promise<void> {
    await this.#lastTurn;
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#lastTurn.then(work);
    this.#lastTurn = result.catch(() => undefined); // The caller gets the error.
    return result;
  }

  /** Resolves with the pods whose processes start again, as the snapshot has them. */
  async #restore(snapshot: StoreContents): Promise<readonly Pod[]> {
    const { api, agents } = this.#dependencies;
    const remove = (name: string): Promise<unknown> =>
      api.store.deleteRange({ key: Buffer.from(name, "latin1") });
    // Definitions go last, so that their watches report the deleted objects before they end.
    const before = await this.#read();
    const { deleted } = this.#plan(snapshot, before);
    await inGroups(
      deleted.filter((name) => !name.startsWith(DEFINITIONS)),
      remove,
    );
    await api.catchUp();
    await Promise.all([...agents.values()].map((agent) => agent.killDeletedPods()));
    // Nodes have written the events of their ending pods meanwhile.
    const rest = this.#plan(snapshot, await this.#read());
    await inGroups(rest.deleted, remove);
    const restarted: Pod[] = [];
    await inGroups(
      rest.written.flatMap((name) => snapshot.get(name) ?? []),
      async (entry) => {
        const pod = this.#podOnRealNode(entry);
        if (!pod) return this.#put(entry);
        restarted.push(pod);
        const status = { phase: "Pending", qosClass: pod.status?.qosClass };
        const key = nameOf(entry).slice(OBJECTS.length - 1);
        await api.storage.create(key, { ...pod, status } as Pod);
      },
    );
    await api.catchUp();
    await this.#compact(before.revision - KEPT_REVISIONS);
    return restarted;
  }

  async #compact(revision: number): Promise<void> {
    const { api, isInMemory } = this.#dependencies;
    if (!isInMemory || revision < this.#compacted + KEPT_REVISIONS) return;
    this.#compacted = revision;
    try {
      await api.store.compact({ revision });
    } catch (error) {
      // Out of range: the API server or the test has compacted further already.
      if (!(error instanceof RpcError && error.code === StatusCode.outOfRange)) throw error;
    }
  }

  /** A key ends with its lease, so it does not return after the lease has ended. */
  async #put({ key, value, lease }: KeyValue): Promise<void> {
    const { store } = this.#dependencies.api;
    if (lease !== 0n && (await store.leaseTimeToLive({ id: lease })).ttl <= 0) return;
    await store.put({ key, value, lease });
  }

  /** Returns the entry's pod, unless it has no processes: it is simulated, has ended or has no node. */
  #podOnRealNode(entry: KeyValue): Pod | undefined {
    if (!nameOf(entry).startsWith(PODS)) return undefined;
    const pod: Pod = this.#decode(entry);
    const isRunning = this.#dependencies.agents.has(pod.spec?.nodeName ?? "") && !hasEnded(pod);
    return isRunning ? pod : undefined;
  }

  async #readAtRest(): Promise<StoreState> {
    const { api, clock, loops } = this.#dependencies;
    await Promise.all([api.completeBootstrap(), loops.started()]);
    const untilMs = clock.monotonicMs() + REST_LIMIT_MS;
    for (let before = await this.#read(); ;) {
      await delay(clock, REST_MS);
      const now = await this.#read();
      const { deleted, written } = this.#plan(before.contents, now);
      if (deleted.length + written.length === 0 || clock.monotonicMs() > untilMs) return now;
      before = now;
    }
  }

  async #read(): Promise<StoreState> {
    const { header, kvs } = await this.#dependencies.api.store.range({ key: ALL, rangeEnd: ALL });
    return {
      revision: header?.revision ?? 0,
      contents: new Map(kvs.map((kv) => [nameOf(kv), kv])),
    };
  }

  #plan(snapshot: StoreContents, { contents }: StoreState): ResetPlan {
    return planReset(snapshot, contents, (entry) => this.#decode(entry));
  }

  #decode(entry: KeyValue): KubeObject {
    return this.#dependencies.api.storage.read(entry).object;
  }
}

function nameOf({ key }: KeyValue): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString("latin1");
}

/** Each write has a revision of its own, so a watch can continue after any of them. */
async function inGroups<T>(
  items: readonly T[],
  write: (item: T) => Promise<unknown>,
): Promise<void> {
  for (let at = 0; at < items.length; at += WRITES_AT_ONCE)
    await Promise.all(items.slice(at, at + WRITES_AT_ONCE).map(write));
}
