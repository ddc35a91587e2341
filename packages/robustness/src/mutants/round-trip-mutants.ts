/** Mistakes in the reads and commits that take one round trip from a follower. */
import type { Mutant } from "./mutant.ts";
import { LEASED, spanAllRounds } from "./mutant-hints.ts";

const CORE = "packages/raft/src/core";
const IN_GROUP = { expects: ["raft-group"], simulation: "raft" } as const;
/** A client is faster than the follower's acknowledgement, and the leader's confirmation stays valid. */
const SLOW_LINKS = spanAllRounds({ count: 3, everyMs: 7_000 }, "delay", {
  link: { delayMs: [15, 25] },
});

export const ROUND_TRIP_MUTANTS: readonly Mutant[] = [
  {
    name: "any-request-confirms-its-read",
    class: "own: stale read",
    mistake: "the request of a learner, or of one among five voters, is answered without a round",
    file: `${CORE}/leader-reads.ts`,
    edits: [{ find: " && configuration.isMajorityOfTwo(id, from)", replace: "" }],
    ...IN_GROUP,
    hints: { members: 3, seed: 31 },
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
  {
    name: "announces-unwritten-entries",
    class: "own: commitment",
    mistake: "the leader announces entries that its disk has not written yet",
    file: `${CORE}/early-commits.ts`,
    edits: [
      {
        find: "{ stable: index, committed: commit }",
        replace: "{ lastIndex: index, committed: commit }",
      },
    ],
    ...IN_GROUP,
    hints: { members: 3 },
  },
  {
    name: "announces-to-a-minority",
    class: "own: commitment",
    mistake: "a learner, or one among five voters, commits with the leader alone",
    file: `${CORE}/early-commits.ts`,
    edits: [{ find: " || !configuration.isMajorityOfTwo(from, to)", replace: "" }],
    ...IN_GROUP,
    hints: { members: 5 },
  },
  {
    name: "early-commit-before-written",
    class: "own: commitment",
    mistake: "a follower commits announced entries that its disk has not written yet",
    file: `${CORE}/early-commits.ts`,
    edits: [{ find: "this.#received, log.stable)", replace: "this.#received, log.lastIndex)" }],
    ...IN_GROUP,
    hints: { members: 3 },
  },
  {
    name: "early-commit-of-another-term",
    class: "own: commitment",
    mistake: "a follower commits whatever its log has at an announced index",
    file: `${CORE}/early-commits.ts`,
    edits: [{ find: "if (log.termAt(onBothDisks) === term)", replace: "" }],
    ...IN_GROUP,
    hints: { members: 3, seed: 155 },
  },
  {
    name: "announcement-outlives-its-term",
    class: "own: commitment",
    mistake: "a follower applies a former leader's announcement to the next leader's entries",
    file: `${CORE}/early-commits.ts`,
    edits: [
      {
        find: "this.#waiting.clear();\n    this.#received = 0;",
        replace: "this.#waiting.clear();",
      },
    ],
    ...IN_GROUP,
    hints: { members: 3 },
  },
  {
    name: "token-outlives-a-rejoin",
    class: "own: lost disks",
    mistake: "an announcement still counts after its leader has rejoined without its disk",
    file: `${CORE}/early-commits.ts`,
    edits: [{ find: "this.#rejoinAnswers++;", replace: "" }],
    ...IN_GROUP,
    hints: { members: 3, seed: 412 },
  },
  {
    name: "token-outlives-a-restart",
    class: "own: lost disks",
    mistake: "a restart makes the tokens of the former process current again",
    file: `${CORE}/early-commits.ts`,
    edits: [{ find: "runId + this.#rejoinAnswers", replace: "1 + this.#rejoinAnswers" }],
    ...IN_GROUP,
    hints: { members: 3, seed: 2_324 },
  },
  {
    name: "read-misses-an-early-commit",
    class: "own: stale read",
    mistake: "a read index is the leader's commit index, although a follower is ahead of it",
    file: `${CORE}/leader-reads.ts`,
    edits: [
      {
        find: "Math.max(this.#leader.log.committed, this.#earlyCommits.announced)",
        replace: "this.#leader.log.committed",
      },
    ],
    ...IN_GROUP,
    hints: { members: 3 },
  },
  {
    name: "read-index-is-not-committed",
    class: "own: commitment",
    mistake: "a reader gets an announced index at once, and a follower of 0.3.0 commits it",
    file: `${CORE}/leader-reads.ts`,
    edits: [{ find: "if (index > log.committed) {", replace: "if (false) {" }],
    ...IN_GROUP,
    hints: { members: 3 },
  },
  {
    name: "renewal-misses-an-early-commit",
    class: "own: lease",
    mistake:
      "a leader renews a lease whose revocation a follower has already committed and answered",
    file: "packages/kv/src/lease-expiry/pending-revocations.ts",
    edits: [{ find: "Math.max(commitIndex, earlyCommits.announced)", replace: "commitIndex" }],
    expects: ["lease-stays-gone"],
    hints: { members: 3, schedule: [SLOW_LINKS], profile: LEASED },
  },
];
