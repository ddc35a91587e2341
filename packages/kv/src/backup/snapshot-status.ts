/** Computes the output of `snapshot status` by etcd's rules. The hash covers all buckets with their pairs. */
import { crc32c, encodeUtf8 } from "@sagong/base";
import { readRevision } from "../mvcc/etcd-key-bucket.ts";
import { BUCKET } from "./schema.ts";
import type { SnapshotFile } from "./snapshot-file.ts";

export interface SnapshotStatus {
  readonly hash: number;
  readonly revision: number;
  /** Number of pairs in all buckets: versions of keys, leases, users, … */
  readonly totalKeys: number;
  readonly sizeBytes: number;
}

/** Throws `DamagedFileError`. */
export function statusOf({ database }: SnapshotFile): SnapshotStatus {
  let [hash, revision, totalKeys] = [0, 0, 0];
  for (const name of database.bucketNames) {
    hash = crc32c(encodeUtf8(name), hash);
    for (const [key, value] of database.pairs(name)) {
      hash = crc32c(value, crc32c(key, hash));
      if (name === BUCKET.key) revision = readRevision(key)?.main ?? revision;
      totalKeys++;
    }
  }
  return { hash, revision, totalKeys, sizeBytes: database.sizeBytes };
}
