/** Builds the tree of an object and everything that it owns. Pure. */
import type { OwnerTreeNode } from "../protocol/objects.js";

export interface OwnedObject extends Omit<OwnerTreeNode, "owned"> {
  readonly uid: string;
  /** UIDs of its owners. */
  readonly owners: readonly string[];
}

/** Keeps the order of `objects`. An object with several owners appears below each owner. */
export function ownerTree(top: OwnedObject, objects: readonly OwnedObject[]): OwnerTreeNode {
  const byOwner = new Map<string, OwnedObject[]>();
  for (const object of objects) {
    for (const owner of object.owners) {
      const others = byOwner.get(owner);
      if (others) others.push(object);
      else byOwner.set(owner, [object]);
    }
  }
  const member = (object: OwnedObject, above: readonly string[]): OwnerTreeNode => {
    const { uid, owners: _owners, ...rest } = object;
    const path = [...above, uid];
    const owned = (byOwner.get(uid) ?? []).filter((one) => !path.includes(one.uid));
    return { ...rest, owned: owned.map((one) => member(one, path)) };
  };
  return member(top, []);
}
