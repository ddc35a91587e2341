/** Mistakes in the reads and commits that take one round trip from a follower. */
import type { Mutant } from "./mutant.ts";

const CORE = "packages/raft/src/core";
const IN_GROUP = { expects: ["raft-group"], simulation: "raft" } as const;

export const ROUND_TRIP_MUTANTS: readonly Mutant[] = [
  {
    name: "any-request-confirms-its-read",
    class: "own: stale read",
    mistake: "the request of a learner, or of one among five voters, is answered without a round",
    file: `${CORE}/leader-reads.ts`,
    edits: [{ find: " && configuration.isMajorityOfTwo(id, from)", replace: "" }],
    ...IN_GROUP,
    hints: { members: 5 },
  },
  {
    name: "request-answered-before-own-commit",
    class: "own: stale read",
    mistake: "a new leader answers a follower's read before it has committed in its term (Raft §8)",
    file: `${CORE}/leader-reads.ts`,
    edits: [{ find: "from !== undefined && this.#isSettled", replace: "from !== undefined" }],
    ...IN_GROUP,
    hints: { members: 3 },
  },
];
