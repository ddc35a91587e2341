/** Keys of objects below `/registry`, with the layout of Kubernetes. */
import type { ObjectKey } from "@sagong/api";
import { decodeUtf8 } from "@sagong/base";

/** Kubernetes' root in the store. */
export const STORE_ROOT = "/registry";

/** The part of a kind's definition that determines the keys of its objects. */
interface StoredKind {
  readonly storage: { readonly folder: string };
}

/**
 * Returns the key prefix of a resource, for example `/pods/`, `/services/specs/` or
 * `/pods/default/`, and `/example.com/services/` for a custom resource.
 */
export function resourcePrefix({ storage: { folder } }: StoredKind, namespace?: string): string {
  return namespace === undefined ? `/${folder}/` : `/${folder}/${namespace}/`;
}

export function objectKey(kind: StoredKind, { namespace, name }: ObjectKey): string {
  return `${resourcePrefix(kind, namespace)}${name}`;
}

export function keyBelowRoot({ key }: { readonly key: Uint8Array }): string {
  return decodeUtf8(key).slice(STORE_ROOT.length);
}
