/**
 * Lets the informers of one process share their objects. The scheduler and the controllers each
 * watch all pods, and receive each version at about the same time. The second informer then gets
 * the first one's object. Objects are compared completely, so informers of different clusters may
 * share this table. Pure.
 */
import type { KubeObject } from "@sagong/api";
import { SharedParts } from "@sagong/api/codec";
import { internText } from "@sagong/base";

/** Number of store revisions by which one informer may lag behind another. A power of two. */
const SLOTS = 4_096;
/** Larger objects are not remembered, so that the table retains little of deleted objects. */
const MAX_CHARACTERS = 16_384;
/** For a smaller cache, the old versions in the tables would cost more memory than sharing saves. */
const MIN_OBJECTS = 100;

let ofProcess: WeakRef<SharedObjects> | undefined;

export class SharedObjects {
  readonly #parts = new SharedParts(internText);
  /** Recent objects by their version. */
  readonly #recent: (KubeObject | undefined)[] = Array.from({ length: SLOTS });

  /** The table of this process. It is freed with the last informer that uses it. */
  static ofProcess(): SharedObjects {
    const table = ofProcess?.deref() ?? new SharedObjects();
    ofProcess = new WeakRef(table);
    return table;
  }

  /**
   * Returns an equal object, which nobody may modify. `previous` is its last cached version, and
   * `count` is the number of objects in that cache. A list omits it, because its size is not known yet.
   */
  share<T extends KubeObject>(object: T, previous: T | undefined, count: number = Infinity): T {
    if (count < MIN_OBJECTS) return object;
    const { uid, resourceVersion } = object.metadata;
    const slot = Number(resourceVersion) & (SLOTS - 1);
    const recent = this.#recent[slot];
    const isTwin =
      recent?.metadata.resourceVersion === resourceVersion && recent?.metadata.uid === uid;
    const shared = this.#parts.share<KubeObject>(object, isTwin ? recent : previous);
    if (this.#parts.lastCharacters <= MAX_CHARACTERS) this.#recent[slot] = shared;
    return shared as T; // The result equals the object.
  }
}
