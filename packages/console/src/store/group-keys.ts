/** Groups keys by their next slash, so that a store with millions of keys can be browsed. Pure. */

export interface FoundKey {
  readonly key: string;
  readonly revision: number;
}

export type GroupedKey =
  | { readonly kind: "folder"; readonly prefix: string }
  | ({ readonly kind: "key" } & FoundKey);

/** Groups sorted keys that begin with `prefix`. A folder ends with a slash. */
export function groupKeys(keys: readonly FoundKey[], prefix: string): readonly GroupedKey[] {
  const groups: GroupedKey[] = [];
  let folder: string | undefined;
  for (const found of keys) {
    if (folder !== undefined && found.key.startsWith(folder)) continue;
    const slash = found.key.indexOf("/", prefix.length);
    // A leading slash, as in `/registry/pods`, does not end a folder.
    const end = slash === 0 ? found.key.indexOf("/", 1) : slash;
    folder = end < 0 ? undefined : found.key.slice(0, end + 1);
    groups.push(
      folder === undefined ? { kind: "key", ...found } : { kind: "folder", prefix: folder },
    );
  }
  return groups;
}
