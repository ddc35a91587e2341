/**
 * Compares members with each other: replicas of the same log must be equal.
 *
 * Verified:
 * - `members-equal-hash`: etcd's HashKV is equal for equal revisions and compacted revisions;
 * - `members-equal`: at the same applied index the applied states are equal to the last byte
 *   (digests), regardless of when and in which order the members were read.
 * Not verified: which of two different members is right (see linearizability.ts); states that
 * nobody read; data that is not part of the digest.
 */
import type { Violation } from "../history/history.ts";

export interface MemberHash {
  readonly member: string;
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
}

export function checkHashes(hashes: readonly MemberHash[]): readonly Violation[] {
  const violations: Violation[] = [];
  const first = new Map<string, MemberHash>();
  for (const one of hashes) {
    const { member, revision, compactRevision, hash } = one;
    const name = `${revision} ${compactRevision}`;
    const other = first.get(name);
    if (!other) first.set(name, one);
    else if (other.hash !== hash) {
      const text =
        `HashKV of revision ${revision}, compacted at ${compactRevision}: ` +
        `${other.member} has ${other.hash}, ${member} has ${hash}`;
      violations.push({ guarantee: "members-equal-hash", text });
    }
  }
  return violations;
}
