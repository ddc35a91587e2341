/** Mistakes in consensus: elections, replication, commits, reads, snapshots. */
import type { Mutant } from "./mutant.ts";
import { CONTENDED, repeatInRounds, SHORT_LOG, spanAllRounds } from "./mutant-hints.ts";

const RAFT = "packages/raft/src";
const ROUNDS = { count: 3, everyMs: 7_000 };
const SLOW_DISKS = [0, 1, 2].map((member) =>
  spanAllRounds(ROUNDS, "slow-disk", { member, times: 60 }),
);
/** A new leader's first entry reaches another member's disk before the leader's own disk. */
const SLOW_DISKS_OF_LEADERS = [
  ...SLOW_DISKS,
  ...repeatInRounds(ROUNDS, [{ fault: "kill-leader", atMs: 3_000, durationMs: 3_500 }]),
];
/** New leaders that do not know the last acknowledged entries, and whose first entry is late. */
const LATE_FIRST_ENTRIES = [
  ...SLOW_DISKS,
  spanAllRounds(ROUNDS, "delay", { link: { delayMs: [150, 250] } }),
  ...repeatInRounds(ROUNDS, [{ fault: "isolate-leader", atMs: 3_000, durationMs: 3_500 }]),
];

const LEADERS_RETURN = repeatInRounds(ROUNDS, [
  { fault: "leader-returns", atMs: 0, durationMs: 6_000, parameters: { operations: 100 } },
]);
/** Several members ask for votes before they hear of each other. */
const CONTESTED_ELECTIONS = [
  spanAllRounds(ROUNDS, "delay", { link: { delayMs: [200, 300] } }),
  ...repeatInRounds({ count: 5, everyMs: 4_000 }, [
    { fault: "kill-leader", atMs: 0, durationMs: 1_500 },
  ]),
];

/**
 * A former leader has entries on its disk that nobody else has. It replaces them with committed
 * entries, and then its old disk is restored. The current leader still remembers what the former
 * leader acknowledged in between.
 */
const OLD_DISK_OF_A_LEADER = repeatInRounds({ count: 6, everyMs: 8_000 }, [
  { fault: "isolate-leader", atMs: 0, durationMs: 3_000 },
  { fault: "old-data-dir", atMs: 800, durationMs: 5_200, parameters: { member: 0 } },
]);
/** Members are killed right after they have installed a snapshot, before their log is compacted again. */
const KILLED_AFTER_SNAPSHOTS = repeatInRounds({ count: 4, everyMs: 5_000 }, [
  { fault: "kill-follower", atMs: 0, durationMs: 2_000 },
  { fault: "kill-all", atMs: 2_300, durationMs: 300 },
]);

/**
 * Member A is down while B and C continue. Then B loses its folder. C, now the only member with all
 * acknowledged entries, is killed. A and the emptied B form a majority.
 */
const EMPTIED_IN_A_MAJORITY = repeatInRounds({ count: 8, everyMs: 9_000 }, [
  { fault: "kill-follower", atMs: 0, durationMs: 2_000 },
  {
    fault: "wiped-member-rejoins",
    atMs: 1_900,
    durationMs: 6_000,
    parameters: { member: 0, toldAfterMs: 0 },
  },
  { fault: "kill-leader", atMs: 1_950, durationMs: 5_000 },
]);

export const RAFT_MUTANTS: readonly Mutant[] = [
  {
    name: "emptied-member-asks-nobody",
    class: "own: lost disks",
    mistake: "a member whose folder was emptied votes again without asking the others",
    file: "packages/kv/src/member/member.ts",
    edits: [
      {
        find: "const awaitsAdmission = isNew(state) && identity.members.length > 1;",
        replace: "const awaitsAdmission = false;",
      },
    ],
    expects: ["raft-leader-completeness", "linearizable", "no-acknowledged-write-lost", "no-crash"],
    hints: { members: 3, schedule: EMPTIED_IN_A_MAJORITY, profile: CONTENDED },
  },
  {
    name: "emptied-member-votes-before-it-is-filled",
    class: "own: lost disks",
    mistake: "a member whose folder was emptied votes before it has what it had acknowledged",
    file: `${RAFT}/core/raft.ts`,
    edits: [
      {
        find: "return this.#rejoinPoint !== undefined && isBehind(this.log, this.#rejoinPoint);",
        replace: "return false;",
      },
    ],
    expects: ["raft-leader-completeness", "linearizable", "no-acknowledged-write-lost", "no-crash"],
    hints: { members: 3, schedule: EMPTIED_IN_A_MAJORITY, profile: CONTENDED },
  },
  {
    name: "ack-before-quorum",
    class: "own: commitment",
    mistake: "an entry counts as committed with one member less than a majority",
    file: `${RAFT}/core/quorum.ts`,
    edits: [
      {
        find: "countFrom(matches, match) >= majority)",
        replace: "countFrom(matches, match) >= majority - 1)",
      },
    ],
    expects: ["raft-commit", "raft-leader-completeness", "linearizable", "no-crash"],
    hints: { members: 3, faults: ["kill-leader", "isolate-leader", "restart-storm"] },
  },
  {
    name: "commits-old-term-by-counting",
    class: "own: commitment",
    mistake: "an entry of an earlier term is committed because a majority has it (Raft §5.4.2)",
    file: `${RAFT}/core/replication.ts`,
    edits: [
      {
        find: "index > log.committed && log.termAt(index) === term ?",
        replace: "index > log.committed ?",
      },
    ],
    expects: ["raft-commit", "raft-leader-completeness", "linearizable", "no-crash"],
    hints: { members: 3, schedule: SLOW_DISKS_OF_LEADERS, profile: CONTENDED },
  },
  {
    name: "leader-counts-what-it-has-not-written",
    class: "own: commitment",
    mistake: "the leader counts itself for entries that its disk has not written yet",
    file: `${RAFT}/core/replication.ts`,
    edits: [{ find: "? this.#leader.log.stable :", replace: "? this.#leader.log.lastIndex :" }],
    expects: ["raft-commit", "raft-leader-completeness", "linearizable", "no-crash"],
    hints: { members: 3, faults: ["crash-in-batch", "kill-leader", "slow-disk", "sync-stall"] },
  },
  {
    name: "counts-spared",
    class: "own: commitment",
    mistake: "a follower counts for a commit although its append was delayed and not sent yet",
    file: `${RAFT}/core/replication.ts`,
    edits: [
      {
        find: "(this.progress.get(voter)?.match ?? 0)",
        replace:
          "(this.progress.get(voter)?.isDelayed ? this.#leader.log.stable : (this.progress.get(voter)?.match ?? 0))",
      },
    ],
    expects: ["raft-commit", "raft-leader-completeness", "linearizable", "no-crash"],
    hints: { members: 3, faults: ["kill-leader", "isolate-leader"] },
  },
  {
    name: "append-answered-before-written",
    class: "own: durability",
    mistake: "a follower confirms entries that its disk has not written yet",
    file: `${RAFT}/core/raw-node.ts`,
    edits: [{ find: 'case "append-response":', replace: "" }],
    expects: ["raft-commit", "raft-leader-completeness", "linearizable", "no-crash"],
    hints: { members: 3, faults: ["crash-in-batch", "kill-all", "slow-disk"] },
  },
  {
    name: "votes-twice-in-a-term",
    class: "own: election",
    mistake: "a member votes for several candidates in one term (Raft §5.2)",
    file: `${RAFT}/core/election.ts`,
    edits: [
      {
        find: "voter.vote === message.from || (voter.vote === undefined && voter.leader === undefined);",
        replace: "voter.leader === undefined;",
      },
    ],
    expects: ["raft-election-safety", "no-crash", "raft-hard-state"],
    hints: { members: 5, schedule: CONTESTED_ELECTIONS },
  },
  {
    name: "vote-answered-before-written",
    class: "own: election",
    mistake: "a vote is sent before it is written, so a crash forgets it",
    file: `${RAFT}/core/raw-node.ts`,
    edits: [{ find: 'case "vote-response":', replace: "" }],
    expects: ["raft-election-safety", "no-crash", "raft-hard-state"],
    hints: { members: 3, faults: ["restart-storm", "slow-disk", "kill-leader", "flapping"] },
  },
  {
    name: "vote-not-written",
    class: "own: election",
    mistake: "a vote without new entries is answered but never written, so a restart forgets it",
    file: `${RAFT}/core/raw-node.ts`,
    edits: [
      {
        find: "mustSync: voted || entries.length > 0,",
        replace: "mustSync: entries.length > 0,",
      },
    ],
    expects: ["raft-election-safety", "raft-hard-state", "no-crash"],
    hints: { members: 3, faults: ["restart-storm", "kill-leader", "kill-all", "flapping"] },
  },
  {
    name: "election-restriction-skipped",
    class: "own: election",
    mistake: "a voter compares only the length of the logs, not their last terms (Raft §5.4.1)",
    file: `${RAFT}/core/log.ts`,
    edits: [
      {
        find: "return lastTerm > this.lastTerm || (lastTerm === this.lastTerm && lastIndex >= this.lastIndex);",
        replace: "return lastIndex >= this.lastIndex;",
      },
    ],
    expects: ["raft-leader-completeness", "linearizable", "no-crash"],
    hints: { seed: 5, members: 3, schedule: LEADERS_RETURN },
  },
  {
    name: "any-log-may-lead",
    class: "own: election",
    mistake: "a voter does not compare the candidate's log with its own at all (Raft §5.4.1)",
    file: `${RAFT}/core/election.ts`,
    edits: [
      {
        find: "const isComplete = voter.log.isUpToDate(message.lastIndex, message.lastTerm);",
        replace: "const isComplete = true;",
      },
    ],
    expects: ["raft-leader-completeness", "linearizable", "no-crash"],
    hints: { seed: 4, members: 3, faults: ["leader-returns"] },
  },
  {
    name: "conflicting-suffix-kept",
    class: "own: log matching",
    mistake: "a follower keeps entries that conflict with the leader's (Raft §5.3)",
    file: `${RAFT}/core/log.ts`,
    edits: [
      {
        find: "this.termAt(entry.index) !== entry.term);",
        replace: "this.termAt(entry.index) === undefined);",
      },
    ],
    expects: ["raft-log-matching", "raft-leader-completeness", "members-equal", "no-crash"],
    hints: { seed: 2, members: 3, faults: ["isolate-leader", "kill-leader", "flapping"] },
  },
  {
    name: "replaced-suffix-not-written",
    class: "own: log matching",
    mistake: "entries that replace conflicting ones count as already written",
    file: `${RAFT}/core/log.ts`,
    edits: [
      {
        find: "this.#stable = Math.min(this.#stable, first.index - 1);",
        replace: "",
      },
    ],
    expects: ["raft-log-matching", "raft-leader-completeness", "no-crash", "raft-commit"],
    hints: { seed: 5, members: 3, faults: ["isolate-leader", "kill-all", "flapping"] },
  },
  {
    name: "truncation-lost-in-recovery",
    class: "own: log matching",
    mistake: "a restart keeps entries that a later record has replaced",
    file: `${RAFT}/storage/log-storage.ts`,
    edits: [
      { find: "log.length = Math.min(log.length, Math.max(0, start.index - first));", replace: "" },
    ],
    expects: [
      "raft-log-matching",
      "raft-leader-completeness",
      "members-equal",
      "no-crash",
      "raft-state-machine-safety",
    ],
    hints: { seed: 5, members: 3, faults: ["isolate-leader", "kill-all", "flapping"] },
  },
  {
    name: "previous-entry-off-by-one",
    class: "own: log matching",
    mistake: "a follower compares the wrong previous entry of an append: the one before it",
    file: `${RAFT}/core/append-entries.ts`,
    edits: [
      {
        find: "if (log.termAt(prevIndex) !== prevTerm) {",
        replace: "if ((log.termAt(prevIndex - 1) ?? prevTerm) > prevTerm) {",
      },
    ],
    expects: ["raft-log-matching", "raft-leader-completeness", "no-crash"],
    hints: { members: 3, faults: ["isolate-leader", "kill-leader", "flapping"] },
  },
  {
    name: "heartbeat-commits-what-is-not-shared",
    class: "own: commitment",
    mistake:
      "a follower applies a heartbeat's commit index to entries that may differ from the leader's",
    file: `${RAFT}/core/append-entries.ts`,
    edits: [{ find: "if (log.lastTerm === term)", replace: "" }],
    expects: [
      "raft-log-matching",
      "raft-commit",
      "raft-state-machine-safety",
      "members-equal",
      "no-crash",
    ],
    hints: { members: 3, safetyMs: 50_000, schedule: OLD_DISK_OF_A_LEADER, profile: CONTENDED },
  },
  {
    name: "read-index-without-a-round",
    class: "own: stale read",
    mistake: "a leader answers reads without confirming that it still leads (thesis §6.4)",
    file: `${RAFT}/core/raft.ts`,
    edits: [
      {
        find: "return this.reads.add({ from: undefined, context });",
        replace: "return this.reads.onResponse({ context, index: this.log.committed });",
      },
    ],
    expects: ["linearizable"],
    hints: { seed: 37, members: 3, faults: ["isolate-leader", "one-way-cut", "pause-long"] },
  },
  {
    name: "read-index-before-own-commit",
    class: "own: stale read",
    mistake: "a leader answers reads before an entry of its own term is committed (Raft §8)",
    file: `${RAFT}/core/leader-reads.ts`,
    edits: [{ find: "return log.termAt(log.committed) === term;", replace: "return true;" }],
    expects: ["linearizable"],
    hints: { members: 3, schedule: LATE_FIRST_ENTRIES, profile: CONTENDED },
  },
  {
    name: "log-kept-after-image",
    class: "own: image",
    mistake: "a snapshot is installed, but the log does not start after it (Raft §7)",
    file: `${RAFT}/node/snapshot-traffic.ts`,
    edits: [{ find: "await storage.reset(metadata);", replace: "" }],
    expects: ["no-crash", "raft-log-matching", "members-equal", "liveness"],
    hints: {
      members: 3,
      schedule: KILLED_AFTER_SNAPSHOTS,
      flags: SHORT_LOG,
      profile: CONTENDED,
    },
  },
  {
    name: "log-compacted-before-database-is-synced",
    class: "own: durability",
    mistake: "the log is compacted before the applied entries are synced in the database",
    file: `${RAFT}/node/log-compaction.ts`,
    edits: [
      {
        find: "const durable = await this.#host.dependencies.stateMachine.flush();",
        replace: "const durable = this.#host.dependencies.stateMachine.appliedIndex;",
      },
    ],
    expects: ["no-crash", "liveness"],
    hints: { faults: ["power-loss-all", "crash-in-batch"] },
  },
];
