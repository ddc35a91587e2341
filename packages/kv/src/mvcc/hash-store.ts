/** Hashes a store's history up to a revision, in steps. Throws `StoreError` if a compaction overtakes it. */
import { StoreError } from "../errors/store-error.ts";
import { toBinaryString } from "./binary-string.ts";
import { type HashedStore, hashStoredBlocks } from "./hash-stored-blocks.ts";
import type { JobThread } from "./job-host.ts";
import {
  isRetained,
  type RetainedRange,
  type RetainedVersion,
  visitRetainedVersions,
} from "./kept-versions.ts";
import { contains, type KeyRange } from "./key-range.ts";
import { BEFORE_ALL, endOf } from "./revision.ts";
import type { Steps, Wait } from "./steps.ts";
import { EtcdHash, StateHash } from "./version-hash.ts";

interface Store extends HashedStore {
  readonly compactRevision: number;
  readRevision(asked: number): number;
}

export interface HashResult {
  readonly hash: number;
  readonly revision: number;
  readonly compactRevision: number;
}

/** The hash that members compare with each other. */
export function hashState(
  store: Store,
  asked: number,
  thread: JobThread | undefined,
): Steps<HashResult, Wait> {
  return hashUpTo(store, asked, function* (range) {
    const hash = new StateHash();
    const isHashed = (version: RetainedVersion): boolean =>
      isRetained(store.index, version, range.compactRevision) && !isKeptForWatches(store, version);
    const from = thread
      ? yield* hashStoredBlocks(store, { hash, range, thread, isHashed })
      : BEFORE_ALL;
    yield* visitRetainedVersions(store, { ...range, from }, (version) => {
      if (!isKeptForWatches(store, version)) hash.add(version);
    });
    return hash.value;
  });
}

/** etcd's hash, without the `hidden` keys. */
export function hashAsEtcd(
  store: Store,
  asked: number,
  hidden: KeyRange | undefined,
): Steps<HashResult, Wait> {
  return hashUpTo(store, asked, function* (range) {
    const hash = new EtcdHash(store, range);
    yield* visitRetainedVersions(store, range, (version) => {
      if (hidden && contains(hidden, toBinaryString(version.head.key))) return;
      if (!isKeptForWatches(store, version)) hash.add(version);
    });
    return hash.value;
  });
}

function* hashUpTo(
  store: Store,
  asked: number,
  begin: (range: RetainedRange) => Steps<number, Wait>,
): Steps<HashResult, Wait> {
  const range = { revision: store.readRevision(asked), compactRevision: store.compactRevision };
  for (const steps = begin(range); ;) {
    const { done, value } = steps.next();
    if (done) return { hash: value, ...range };
    yield value;
    if (store.compactRevision !== range.compactRevision) throw new StoreError("compacted");
  }
}

/**
 * Whether the compacted revision changed the key again after this version. etcd and earlier Sagong
 * releases remove such a version when they compact at its revision, so hashes must skip it.
 */
function isKeptForWatches(store: Store, { head, revision }: RetainedVersion): boolean {
  if (revision.main !== store.compactRevision) return false;
  return store.index.find(toBinaryString(head.key), endOf(revision.main))?.sub !== revision.sub;
}
