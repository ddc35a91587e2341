/**
 * Finds the kind that belongs to a store key. Encryption rules refer to the kind, and Kubernetes
 * expects the kind in encrypted values.
 */
import { apiVersionOf, servedKinds } from "@sagong/api";
import { isReview } from "@sagong/api/kinds";

export interface StoredKind {
  readonly group: string;
  readonly resource: string;
  /** Undefined for custom resources, whose stored objects contain their type. */
  readonly type?: { readonly kind: string; readonly apiVersion: string };
}

let byFolder: ReadonlyMap<string, StoredKind> | undefined;

/** The kind of a key below the registry's root; undefined if the key does not belong to an object. */
export function storedKindOf(key: string): StoredKind | undefined {
  const [, first = "", second = ""] = key.split("/", 3);
  byFolder ??= builtInFolders();
  const own = byFolder.get(first) ?? byFolder.get(`${first}/${second}`);
  if (own) return own;
  // Custom resources have keys with `group/plural`, and their groups always contain a dot.
  return first.includes(".") ? { group: first, resource: second } : undefined;
}

function builtInFolders(): ReadonlyMap<string, StoredKind> {
  const folders = new Map<string, StoredKind>();
  for (const kind of servedKinds("api/all=true")) {
    // A kind that is stored as another kind uses the other kind's folder.
    if (isReview(kind) || kind.storage.isComputed || kind.storage.form) continue;
    const { group, resource, storage } = kind;
    const type = { kind: kind.kind, apiVersion: apiVersionOf(kind) };
    if (!folders.has(storage.folder)) folders.set(storage.folder, { group, resource, type });
  }
  return folders;
}
