/**
 * Finds the members with damaged data from their hashes of the same revision. The data that a
 * majority of the voters agrees on is what was acknowledged. Without such a majority, nobody knows
 * what was acknowledged, so no data may be discarded.
 */
import { majorityOf } from "@sagong/raft";

export interface MemberHash {
  readonly memberId: bigint;
  readonly isVoter: boolean;
  readonly hash: number | string;
}

export type Verdict =
  | { readonly kind: "alike" }
  /** A majority agrees, and these members differ from it. */
  | { readonly kind: "damaged"; readonly members: readonly bigint[] }
  /** The members differ, and no version of the data has a majority. */
  | { readonly kind: "undecided" };

/** `voterCount` is the number of all voters, including those that have not answered. */
export function compareHashes(hashes: readonly MemberHash[], voterCount: number): Verdict {
  const kinds = new Set(hashes.map(({ hash }) => hash));
  if (kinds.size <= 1) return { kind: "alike" };
  for (const agreed of kinds) {
    const votes = hashes.filter(({ hash, isVoter }) => isVoter && hash === agreed).length;
    if (votes < majorityOf(voterCount)) continue;
    const others = hashes.filter(({ hash }) => hash !== agreed);
    return { kind: "damaged", members: others.map(({ memberId }) => memberId) };
  }
  return { kind: "undecided" };
}
