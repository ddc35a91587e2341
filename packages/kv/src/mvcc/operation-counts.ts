/** Number of operations since the store was opened, for metrics. Operations within transactions count, too. */
export class OperationCounts {
  puts = 0;
  /** Total size of the keys and values of all puts. */
  putBytes = 0;
  /** Number of delete requests, regardless of the number of deleted keys. */
  deletes = 0;
  ranges = 0;
  /** Number of transactions that write and have more than one operation. */
  txns = 0;
  /** Number of keys in compared ranges, deleted ranges and revoked leases. */
  visitedKeys = 0;
  leaseGrants = 0;
  leaseRevocations = 0;
  /** Number of versions that compactions have removed. */
  compactedVersions = 0;
}
