/** Mistakes in the membership of the group: changes, learners, and removed members. */
import type { Mutant } from "./mutant.ts";
import { CONTENDED, repeatInRounds, SHORT_LOG, spanAllRounds } from "./mutant-hints.ts";

const RAFT = "packages/raft/src/core";
const CLUSTER = "packages/kv/src/cluster";
const ROUNDS = { count: 3, everyMs: 6_000 };

/** New leaders commit their first entry late, while membership changes wait for a leader. */
const CHANGES_AFTER_ELECTIONS = [
  spanAllRounds(ROUNDS, "delay", { link: { delayMs: [100, 200] } }),
  ...repeatInRounds(ROUNDS, [{ fault: "change-after-election", atMs: 1_000, durationMs: 2_500 }]),
];
/** Members count as healthy, and may be removed, after they have been connected for five seconds. */
const LEADER_REMOVED = repeatInRounds({ count: 1, everyMs: 16_000 }, [
  { fault: "remove-leader", atMs: 5_000, durationMs: 9_000, parameters: { next: "kill" } },
]);
const LEARNER_PROMOTED = repeatInRounds({ count: 1, everyMs: 16_000 }, [
  { fault: "learner-promote", atMs: 5_000, durationMs: 10_000, parameters: { member: 0 } },
]);

export const MEMBERSHIP_MUTANTS: readonly Mutant[] = [
  {
    name: "changes-before-its-term-is-committed",
    class: "own: membership",
    mistake:
      "a leader changes the group before an entry of its own term is committed (Ongaro's correction, 2015)",
    file: `${RAFT}/leadership.ts`,
    edits: [
      {
        find: "const isSettled = log.termAt(log.committed) === term;",
        replace: "const isSettled = true;",
      },
    ],
    expects: ["raft-configuration"],
    hints: { members: 3, schedule: CHANGES_AFTER_ELECTIONS, profile: CONTENDED },
  },
  {
    name: "two-changes-at-once",
    class: "own: membership",
    mistake: "the group is changed while another change of it is not committed",
    file: `${RAFT}/leadership.ts`,
    edits: [
      {
        find: "if (!isSettled || log.hasChangeIn(log.applied, log.lastIndex)) {",
        replace: "if (!isSettled) {",
      },
    ],
    expects: ["raft-configuration"],
    hints: { members: 3, schedule: CHANGES_AFTER_ELECTIONS, profile: CONTENDED },
  },
  {
    name: "removed-member-leaves-at-once",
    class: "own: membership",
    mistake:
      "a member stops as soon as it knows that it was removed, though perhaps nobody else does",
    file: `${CLUSTER}/membership-follower.ts`,
    edits: [
      {
        find: "if (!isPresent || !members.some(({ id }) => id === memberId)) return;",
        replace:
          "if (!isPresent || !members.some(({ id }) => id === memberId)) return membership.isRemoved(memberId) ? this.leave() : undefined;",
      },
    ],
    expects: ["liveness", "no-crash"],
    hints: { members: 2, schedule: LEADER_REMOVED, profile: CONTENDED },
  },
  {
    name: "removals-are-not-confirmed",
    class: "own: membership",
    mistake:
      "a removal is not confirmed by another change, so the removed member never learns that it may stop",
    file: `${CLUSTER}/membership-follower.ts`,
    edits: [{ find: "const isDue = leaving !== undefined", replace: "const isDue = false" }],
    expects: ["liveness", "no-crash"],
    hints: { members: 3, schedule: LEADER_REMOVED, profile: CONTENDED },
  },
  {
    name: "learners-count",
    class: "own: membership",
    mistake: "what a learner has counts for a majority",
    file: `${RAFT}/configuration.ts`,
    edits: [
      {
        find: "quorumIndex(this.voters.map(matchOf))",
        replace:
          "quorumIndex([...this.voters, ...this.learners].map(matchOf).sort((a, b) => b - a).slice(0, this.voters.length))",
      },
    ],
    expects: ["raft-commit", "raft-leader-completeness", "linearizable"],
    hints: { members: 3, schedule: LEARNER_PROMOTED, profile: CONTENDED },
  },
  {
    name: "compaction-forgets-the-group",
    class: "own: membership",
    mistake: "a log that was compacted begins with the group that was there before its changes",
    file: `${RAFT}/log.ts`,
    edits: [
      {
        find: "const confState = this.confStateAt(index);",
        replace: "const { confState } = this.#snapshot;",
      },
    ],
    expects: ["raft-configuration", "raft-commit", "raft-hard-state", "liveness", "no-crash"],
    hints: {
      members: 3,
      flags: SHORT_LOG,
      schedule: [
        ...LEARNER_PROMOTED,
        ...repeatInRounds({ count: 1, everyMs: 1_000 }, [
          { fault: "kill-all", atMs: 16_000, durationMs: 500 },
        ]),
      ],
      profile: CONTENDED,
    },
  },
  {
    name: "elects-by-an-older-group",
    class: "own: membership",
    mistake: "a member starts an election before it has applied a committed membership change",
    file: `${RAFT}/raft.ts`,
    edits: [
      {
        find: "return !this.#isLearner && !log.hasChangeIn(log.applied, log.committed);",
        replace: "return !this.#isLearner;",
      },
    ],
    expects: ["raft-group"],
    simulation: "raft",
    hints: { members: 1, seed: 5_158 },
  },
];
