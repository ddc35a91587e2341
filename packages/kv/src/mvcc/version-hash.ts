/**
 * Two hashes of the versions that are kept at a revision. Both are equal on members with the same
 * revision and the same compacted revision, regardless of the progress of their clean-ups.
 *
 * - `StateHash`: members compare it with each other. It covers every version. Its definition must
 *   not change, because members of two releases compare it during an upgrade.
 * - `EtcdHash`: etcd's HashKV (`server/storage/mvcc/hash.go`), for clients. An etcd with the same
 *   history has the same hash.
 */
import { crc32c, encodeUtf8 } from "@sagong/base";
import { encodeBucketEntry } from "./etcd-key-bucket.ts";
import type { RetainedRange, RetainedVersion } from "./kept-versions.ts";
import { toBinaryString } from "./binary-string.ts";
import type { KeyIndex } from "./keys/key-index.ts";
import { compareRevisions, endOf, type Revision, revisionKey } from "./revision.ts";
import { BYTES_PER_KEY, type Steps } from "./steps.ts";
import { VersionBlock } from "./version-block.ts";

interface VersionHash {
  add(version: RetainedVersion): void;
  readonly value: number;
}

export class StateHash implements VersionHash {
  value = 0;

  add({ revision, bytes }: Omit<RetainedVersion, "head">): void {
    this.value = crc32c(revisionKey(revision.main, revision.sub), this.value);
    this.value = crc32c(bytes, this.value);
  }
}

export interface HashJob {
  readonly kind: "hash blocks";
  /** The `StateHash` of the earlier versions. */
  readonly seed: number;
  readonly blocks: readonly {
    readonly first: Revision;
    readonly bytes: Uint8Array;
    readonly positions: readonly number[];
  }[];
}

/** The steps of a job (job.ts). Verifies the versions at the positions, and adds them to the hash. */
export function* hashBlocks({ seed, blocks }: HashJob): Steps<number, never, unknown> {
  const hash = new StateHash();
  hash.value = seed;
  for (const { first, bytes, positions } of blocks) {
    const block = VersionBlock.read(bytes, first);
    for (const i of positions) hash.add({ revision: block.revisionAt(i), bytes: block.at(i) });
    yield bytes.length / BYTES_PER_KEY;
  }
  return hash.value;
}

/** The hash begins with the name of the bucket. */
const SEED = crc32c(encodeUtf8("key"));

/**
 * At or below the compacted revision, etcd hashes a version only if it is still the key's current
 * version at the hashed revision. If no key exists at the hashed revision, etcd hashes every put
 * that the compaction has kept. A key that is deleted and put again in the hashed revision does not
 * count as existing.
 */
export class EtcdHash implements VersionHash {
  readonly #store: { readonly index: KeyIndex };
  readonly #range: RetainedRange;
  readonly #hash = new BufferedCrc(SEED);
  /** Includes every kept put, in case no existing key is found. */
  readonly #hashOfAll = new BufferedCrc(SEED);
  #hasKeys = false;

  constructor(store: { readonly index: KeyIndex }, range: RetainedRange) {
    this.#store = store;
    this.#range = range;
  }

  add(version: RetainedVersion): void {
    const isCompacted = version.revision.main <= this.#range.compactRevision;
    if (isCompacted && version.head.version === 0) return;
    const isLive = (isCompacted || !this.#hasKeys) && this.#isLive(version);
    this.#hasKeys ||= isLive && !this.#recreatesDeletedKey(version);
    const isHashed = !isCompacted || isLive;
    if (!isHashed && this.#hasKeys) return;
    const [key, value] = encodeBucketEntry(version);
    if (isHashed) this.#hash.add(key).add(value);
    if (!this.#hasKeys) this.#hashOfAll.add(key).add(value);
  }

  get value(): number {
    return (this.#hasKeys ? this.#hash : this.#hashOfAll).value;
  }

  /** Whether readers at the hashed revision get this version. */
  #isLive({ head, revision }: RetainedVersion): boolean {
    const upTo = endOf(this.#range.revision);
    const current = this.#store.index.findExisting(toBinaryString(head.key), upTo);
    return current !== undefined && compareRevisions(current, revision) === 0;
  }

  /** Whether this put recreates a key that was deleted earlier in the hashed revision. */
  #recreatesDeletedKey({ head, revision: { main, sub } }: RetainedVersion): boolean {
    if (main !== this.#range.revision || sub === 0) return false;
    return this.#store.index.find(toBinaryString(head.key), { main, sub: sub - 1 })?.main === main;
  }
}

const BUFFER_BYTES = 16 * 1024;

/** Collects short parts, because copying one costs less than a call of `crc32c`. */
class BufferedCrc {
  readonly #buffer = new Uint8Array(BUFFER_BYTES);
  #used = 0;
  #crc: number;

  constructor(seed: number) {
    this.#crc = seed;
  }

  add(part: Uint8Array): this {
    if (this.#used + part.length <= BUFFER_BYTES) {
      this.#buffer.set(part, this.#used);
      this.#used += part.length;
    } else {
      this.#crc = crc32c(part, this.value);
      this.#used = 0;
    }
    return this;
  }

  get value(): number {
    return crc32c(this.#buffer, this.#crc, 0, this.#used);
  }
}
