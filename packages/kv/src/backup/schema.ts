/** Bucket names and metadata keys in etcd's database, for etcd 3.4 to 3.7. */
import { viewOf } from "./bolt/page-format.ts";

export const BUCKET = {
  alarm: "alarm",
  auth: "auth",
  roles: "authRoles",
  users: "authUsers",
  cluster: "cluster",
  key: "key",
  lease: "lease",
  members: "members",
  removedMembers: "members_removed",
  meta: "meta",
} as const;

export const META = {
  index: "consistent_index",
  term: "term",
  confState: "confState",
  scheduledCompaction: "scheduledCompactRev",
  finishedCompaction: "finishedCompactRev",
  storageVersion: "storageVersion",
} as const;

export const AUTH = { enabled: "authEnabled", revision: "authRevision" } as const;

export function numberBytes(value: number | bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  viewOf(bytes).setBigUint64(0, BigInt.asUintN(64, BigInt(value)));
  return bytes;
}
