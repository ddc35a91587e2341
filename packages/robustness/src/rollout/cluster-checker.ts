/**
 * Checks the guarantees that apply to all workloads. Checks each store change as it happens, and
 * the remaining objects at the end. Also records which program requested each change, for the
 * workload checkers.
 */
import type { KubeObject } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { World } from "../world/world.ts";
import { ownerOf } from "./object-facts.ts";
import type { SimulatedProcess } from "./simulated-process.ts";
import type { StoreChange, SimulatedStore } from "./simulated-store.ts";
import type { RequestObserver, Verb } from "./simulated-watch.ts";
import type { ViolationLog } from "./violation-log.ts";
import type { RequestOrigin } from "./workload.ts";

/**
 * Dependents may still be created for this long after their owner's deletion. The cause can be a
 * delayed watch, a running reconciliation, or a request in transit.
 */
const LATE_MS = 20_000;

export class ClusterChecker implements RequestObserver {
  readonly #world: World;
  readonly #store: SimulatedStore;
  readonly #violationLog: ViolationLog;
  readonly #asked = new Map<string, RequestOrigin>();
  /** Deletion time of each object, by uid. */
  readonly #gone = new Map<string, number>();

  constructor(world: World, store: SimulatedStore, violationLog: ViolationLog) {
    this.#world = world;
    this.#store = store;
    this.#violationLog = violationLog;
  }

  onWrite({ name }: SimulatedProcess, verb: Verb, key: string): void {
    this.#asked.set(`${verb} ${key}`, { program: name, atMs: this.#world.nowMs });
  }

  onWatchEvent(): void {}

  askedBy(verb: Verb, key: string): RequestOrigin | undefined {
    return this.#asked.get(`${verb} ${key}`);
  }

  onChange({ key, before, after }: StoreChange): void {
    // Records of allocated addresses have no uid, and own nothing.
    if (before?.metadata.uid && !after) this.#gone.set(before.metadata.uid, this.#world.nowMs);
    if (!before && after) this.#checkOwner(key, after);
    // The cast is safe, because the key prefix determines the type.
    if (key.startsWith("/pods/") && before && after) this.#checkNode(before as Pod, after as Pod);
  }

  /** Describes an object whose owners are all deleted; undefined if there is none. */
  describeOrphan(): string | undefined {
    const all = this.#store.list("/");
    const uids = new Set(all.map(({ metadata }) => metadata.uid));
    const orphan = all.find(({ metadata: { ownerReferences = [] } }) => {
      return ownerReferences.length > 0 && !ownerReferences.some(({ uid }) => uids.has(uid));
    });
    return orphan && `${orphan.metadata.name} is there, and nobody who owns it`;
  }

  #checkOwner(key: string, made: KubeObject): void {
    const goneMs = this.#gone.get(ownerOf(made));
    if (goneMs === undefined || this.#world.nowMs - goneMs <= LATE_MS) return;
    const agoMs = (this.#world.nowMs - goneMs).toFixed(0);
    this.#violationLog.recordViolation(
      "nothing-after-its-owner",
      `${key} was made ${agoMs} ms after its owner was gone`,
    );
  }

  #checkNode(before: Pod, after: Pod): void {
    const [was, is] = [before.spec?.nodeName, after.spec?.nodeName];
    if (!was || was === is) return;
    this.#violationLog.recordViolation(
      "pod-bound-once",
      `${after.metadata.name} was on ${was}, and now is on ${is}`,
    );
  }
}
