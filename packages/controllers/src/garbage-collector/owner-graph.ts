/**
 * Every known object by its UID, and the ownership between objects, as reported by the informers.
 */
import type { KubeObject, Resource, Stored } from "@sagong/api";

export interface GraphNode {
  readonly resource: Resource;
  readonly object: Stored;
}

export class OwnerGraph {
  readonly #known = new Map<string, GraphNode>();
  /** UIDs of dependents by the owner's UID. The owner itself may be unknown. */
  readonly #dependents = new Map<string, Set<string>>();

  get(uid: string): GraphNode | undefined {
    return this.#known.get(uid);
  }

  dependentsOf(uid: string): GraphNode[] {
    return [...(this.#dependents.get(uid) ?? [])].flatMap((one) => this.#known.get(one) ?? []);
  }

  /** Adds or updates an object. Returns the UIDs of other objects that must be checked again. */
  set(known: GraphNode): string[] {
    const uid = known.object.metadata.uid;
    const before = ownersOf(this.#known.get(uid)?.object);
    const now = ownersOf(known.object);
    this.#known.set(uid, known);
    for (const owner of before) if (!now.includes(owner)) this.#unlink(owner, uid);
    for (const owner of now) {
      if (before.includes(owner)) continue;
      this.#dependents.getOrInsertComputed(owner, () => new Set()).add(uid);
    }
    // A terminating owner may wait until this object is gone or no longer blocks it.
    return [...new Set([...before, ...now])].filter((owner) => this.#isTerminating(owner));
  }

  /** Removes an object. Returns the UIDs of objects that must be checked again. */
  delete(object: KubeObject): string[] {
    const { uid = "" } = object.metadata;
    const owners = ownersOf(this.#known.get(uid)?.object ?? object);
    this.#known.delete(uid);
    for (const owner of owners) this.#unlink(owner, uid);
    const waiting = owners.filter((owner) => this.#isTerminating(owner));
    return [...waiting, ...(this.#dependents.get(uid) ?? [])];
  }

  #isTerminating(uid: string): boolean {
    return this.#known.get(uid)?.object.metadata.deletionTimestamp !== undefined;
  }

  #unlink(owner: string, uid: string): void {
    const dependents = this.#dependents.get(owner);
    dependents?.delete(uid);
    if (dependents?.size === 0) this.#dependents.delete(owner);
  }
}

function ownersOf(object: KubeObject | undefined): string[] {
  return (object?.metadata.ownerReferences ?? []).map(({ uid }) => uid);
}
