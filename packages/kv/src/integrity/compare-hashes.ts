/**
 * Finds members with damaged data by comparing their hashes at the same revision. If a majority of
 * voters agrees, their data is the acknowledged data. Otherwise the acknowledged data is unknown,
 * so nothing may be discarded.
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
