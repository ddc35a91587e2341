/**
 * Reads keys, leases, users and roles from a snapshot file that was written by etcd or by us. All
 * functions throw `DamagedFileError` if they find invalid content.
 */
import { decodeUtf8 } from "@sagong/base";
import { MessageDecodeError, type MessageType } from "@sagong/rpc/message";
import { Role, User } from "../gen/auth.ts";
import { AuthState, LeaseRecord } from "../gen/store.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { readRevision } from "../mvcc/etcd-key-bucket.ts";
import type { Version } from "../mvcc/version-bytes.ts";
import { KeyValue } from "../gen/kv.ts";
import { DamagedFileError } from "./bolt/damaged-file-error.ts";
import { viewOf } from "./bolt/page-format.ts";
import type { BoltDatabase } from "./bolt/read-database.ts";
import { AUTH, BUCKET, META } from "./schema.ts";

export interface FoundVersion {
  readonly sub: number;
  readonly version: Version;
}

/** The content from which a store can be restored. */
export interface StoreContents {
  /** Revisions up to this one may be missing. */
  readonly compactRevision: number;
  /**
   * Yields the versions in revision order, and returns the last revision. If that revision was
   * bumped, it may have no version.
   */
  versions(): Generator<FoundVersion, number>;
  leases(): readonly LeaseRecord[];
  users(): readonly User[];
  roles(): readonly Role[];
  /** Undefined if the store has never had users. */
  authState(): AuthState | undefined;
}

/** An empty store is at revision 1. */
const FIRST_REVISION = 2;

export class SnapshotContents implements StoreContents {
  readonly #database: BoltDatabase;
  readonly compactRevision: number;

  constructor(database: BoltDatabase) {
    this.#database = database;
    if (!database.bucketNames.includes(BUCKET.key)) {
      throw new DamagedFileError(
        0,
        `it has no bucket "${BUCKET.key}", expected a database of etcd`,
      );
    }
    // An unfinished compaction is completed by the store that opens the data.
    this.compactRevision = Math.max(
      this.#compaction(META.finishedCompaction),
      this.#compaction(META.scheduledCompaction),
    );
  }

  *versions(): Generator<FoundVersion, number> {
    let last = FIRST_REVISION - 1;
    for (const [key, value, offset] of this.#database.pairs(BUCKET.key)) {
      const revision = readRevision(key);
      if (!revision) throw new DamagedFileError(offset, "its key is no revision");
      const { main, sub, isDelete } = revision;
      const next = Math.max(last, this.compactRevision) + 1;
      if (main > next) {
        throw new DamagedFileError(offset, `revision ${main} comes, expected ${next}`);
      }
      last = main;
      const version = read({ value, offset }, KeyValue);
      // etcd's mark of a skipped revision (`--bump-revision`).
      if (version.key.length === 0) continue;
      if (!isDelete && version.modRevision !== main) {
        const why = `a pair of revision ${version.modRevision} stands at revision ${main}`;
        throw new DamagedFileError(offset, why);
      }
      const { createRevision, version: count, value: bytes, lease } = version;
      const rest = isDelete
        ? { createRevision: 0, version: 0, value: new Uint8Array(), lease: 0n }
        : { createRevision, version: count, value: bytes, lease };
      yield { sub, version: { key: toBinaryString(version.key), modRevision: main, ...rest } };
    }
    // A compaction may have removed the last version if it was a deletion.
    return Math.max(last, this.compactRevision);
  }

  leases(): LeaseRecord[] {
    return this.#readMessages(BUCKET.lease, LeaseRecord);
  }

  users(): User[] {
    return this.#readMessages(BUCKET.users, User);
  }

  roles(): Role[] {
    return this.#readMessages(BUCKET.roles, Role);
  }

  authState(): AuthState | undefined {
    const revision = this.#readValue(BUCKET.auth, AUTH.revision);
    if (revision?.length !== 8) return undefined;
    const enabled = this.#readValue(BUCKET.auth, AUTH.enabled)?.[0] === 1;
    return AuthState.create({ enabled, revision: Number(viewOf(revision).getBigUint64(0)) });
  }

  #readMessages<T>(bucket: string, type: MessageType<T>): T[] {
    return Array.from(this.#database.pairs(bucket), ([, value, offset]) =>
      read({ value, offset }, type),
    );
  }

  #compaction(name: string): number {
    const bytes = this.#readValue(BUCKET.meta, name);
    return (bytes && readRevision(bytes)?.main) ?? 0;
  }

  #readValue(bucket: string, name: string): Uint8Array | undefined {
    for (const [key, value] of this.#database.pairs(bucket)) {
      if (decodeUtf8(key) === name) return value;
    }
    return undefined;
  }
}

function read<T>(
  { value, offset }: { readonly value: Uint8Array; readonly offset: number },
  { decode }: MessageType<T>,
): T {
  try {
    return decode(value);
  } catch (error) {
    if (!(error instanceof MessageDecodeError)) throw error;
    throw new DamagedFileError(offset, error.message);
  }
}
