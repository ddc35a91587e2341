/** Mistakes in the key-value store: requests, revisions, transactions, compaction, quota. */
import type { Mutant } from "./mutant.ts";
import { CONTENDED, repeatInRounds, spanAllRounds } from "./mutant-hints.ts";

const KV = "packages/kv/src";
const ROUNDS = { count: 4, everyMs: 5_000 };
/** Members that apply entries slowly, while their messages are slow, too. */
const FOLLOWERS_BEHIND = [
  ...[0, 1].map((member) => spanAllRounds(ROUNDS, "slow-disk", { member, times: 100 })),
  spanAllRounds(ROUNDS, "delay", { link: { delayMs: [10, 60] } }),
];

/**
 * Puts several large blocks into one batch, on members with small caches. Each start picks a new
 * cache size.
 */
const LARGE_BLOCKS_AT_ONCE = repeatInRounds({ count: 3, everyMs: 2_500 }, [
  ...[0, 0, 0, 0, 0, 0].map((atMs) => ({ fault: "large-requests", atMs, durationMs: 800 })),
  { fault: "kill-all", atMs: 2_000, durationMs: 100 },
]);
const SMALL_QUOTA = [spanAllRounds(ROUNDS, "quota-hit", { quotaBytes: 2_048 })];

export const KV_MUTANTS: readonly Mutant[] = [
  {
    name: "serializable-for-linearizable",
    class: "own: stale read",
    mistake: "every read is answered from this member's current state",
    file: `${KV}/member/kv-requests.ts`,
    edits: [
      {
        find: "return request.serializable ? read() : this.#linearizably(read);",
        replace: "return read();",
      },
    ],
    expects: ["linearizable"],
    hints: {},
  },
  {
    name: "read-before-applied",
    class: "own: stale read",
    mistake: "a read does not wait until this member has applied its read index",
    file: `${KV}/consensus/linearizable-reads.ts`,
    edits: [
      { find: "await applied.waitWithTimeout(index, this.#options);", replace: "void index;" },
    ],
    expects: ["linearizable"],
    hints: { members: 3, schedule: FOLLOWERS_BEHIND, profile: CONTENDED },
  },
  {
    name: "read-joins-a-round-under-way",
    class: "own: stale read",
    mistake: "a read that arrives during a ReadIndex round is answered with that round",
    file: `${KV}/consensus/linearizable-reads.ts`,
    edits: [
      {
        find: "for (const reader of readers) reader.readable();",
        replace:
          "for (const reader of [...readers, ...this.#nextReaders.splice(0)]) reader.readable();",
      },
    ],
    expects: ["linearizable"],
    hints: { members: 3, schedule: FOLLOWERS_BEHIND, profile: CONTENDED },
  },
  {
    name: "proposal-offered-twice",
    class: "own: double apply",
    mistake: "a proposal without an answer is sent to the next leader again",
    file: `${KV}/consensus/proposals.ts`,
    edits: [
      {
        find: "if (status.leaderId !== undefined) this.#proposeWaiting();",
        replace:
          "if (status.leaderId !== undefined) { this.onApplied(status.term); this.#proposeWaiting(); }",
      },
    ],
    expects: ["linearizable"],
    hints: { seed: 7, members: 3, faults: ["kill-leader", "isolate-leader", "pause-long"] },
  },
  {
    name: "passed-on-proposals-are-kept",
    class: "own: double apply",
    mistake: "a member forwards the same proposals to the old and the new leader",
    file: "packages/raft/src/node/start-raft-node.ts",
    edits: [
      {
        find: "this.raw.propose(data, isUnbound);",
        replace:
          "{\n            const isNext = this.passedTo !== undefined && this.passedTo !== raft.leader;\n            this.raw.propose(isNext ? [...this.passed, ...data] : data, isUnbound);\n            this.passedTo = raft.leader;\n            this.passed = data;\n        }",
      },
    ],
    expects: ["linearizable"],
    hints: { members: 3, faults: ["kill-leader", "isolate-leader", "pause-long"] },
  },
  {
    name: "txn-split-over-revisions",
    class: "own: atomicity",
    mistake: "each put of a transaction gets its own revision",
    file: `${KV}/apply/key-operations.ts`,
    edits: [
      {
        find: 'return answer("responsePut", this.#withHeader(this.#put(op.value)));',
        replace:
          'return ((done) => (this.#store.endTransaction(), done))(answer("responsePut", this.#withHeader(this.#put(op.value))));',
      },
    ],
    expects: ["linearizable", "watch-reliable", "watch-atomic", "no-crash"],
    hints: {},
  },
  {
    name: "txn-needs-one-comparison",
    class: "own: atomicity",
    mistake: "a transaction succeeds if only one of its comparisons is true",
    file: `${KV}/apply/txn.ts`,
    edits: [
      {
        find: "if (!succeeded)",
        replace: "if (succeeded)",
      },
    ],
    expects: ["linearizable"],
    hints: {},
  },
  {
    name: "txn-compares-creation",
    class: "own: atomicity",
    mistake: "a comparison of the modification revision uses the creation revision",
    file: `${KV}/apply/txn.ts`,
    edits: [
      {
        find: '(entry?.main ?? 0) - wanted("modRevision")',
        replace: '(entry?.created ?? 0) - wanted("modRevision")',
      },
    ],
    expects: ["linearizable"],
    hints: {},
  },
  {
    name: "txn-ends-early",
    class: "own: atomicity",
    mistake: "a transaction is answered before its last operation",
    file: `${KV}/apply/txn.ts`,
    edits: [
      {
        find: "op ? runner.run(op)",
        replace:
          "op && (responses.length === 0 || responses.length < chosenOps(request, path).length - 1) ? runner.run(op)",
      },
    ],
    expects: ["linearizable", "no-crash"],
    hints: {},
  },
  {
    name: "delete-range-takes-its-end",
    class: "own: off by one",
    mistake: "a deletion of a range also deletes the key at its end",
    file: `${KV}/apply/key-operations.ts`,
    edits: [
      {
        find: "keyRange(toBinaryString(request.key), toBinaryString(request.rangeEnd));",
        replace:
          'keyRange(toBinaryString(request.key), toBinaryString(request.rangeEnd) + (request.rangeEnd.length > 1 ? "\\0" : ""));',
      },
    ],
    expects: ["linearizable"],
    hints: { seed: 2 },
  },
  {
    name: "compaction-takes-one-too-many",
    class: "own: off by one",
    mistake: "a compaction also deletes the versions that are current at its revision",
    file: `${KV}/mvcc/clean-up.ts`,
    edits: [{ find: "if (main > target)", replace: "if (main > target + 1)" }],
    expects: ["linearizable", "watch-reliable", "watch-prev-kv", "members-equal-hash"],
    hints: {
      seed: 2,
      members: 1,
      schedule: [],
      profile: { ...CONTENDED, keys: 10, compactionMs: 400 },
    },
  },
  {
    name: "compacted-revision-is-read",
    class: "own: off by one",
    mistake: "the revision before the compacted one can still be read, but has no keys",
    file: `${KV}/mvcc/mvcc-store.ts`,
    edits: [
      {
        find: "if (asked < this.#compactRevision)",
        replace: "if (asked < this.#compactRevision - 1)",
      },
    ],
    expects: ["linearizable"],
    hints: {},
  },
  {
    name: "hash-of-what-is-not-cleaned-up",
    class: "own: hash",
    mistake: "the hash includes compacted versions that are not removed yet",
    file: `${KV}/mvcc/kept-versions.ts`,
    edits: [
      {
        find: "return kept !== undefined && compareRevisions(kept, revision) === 0;",
        replace: "return true;",
      },
    ],
    expects: ["members-equal-hash", "members-equal"],
    hints: { seed: 6, members: 3, faults: ["crash-in-compaction"] },
  },
  {
    name: "first-waiting-block-not-found",
    class: "own: cache",
    mistake: "a version is searched only in the last block that was not written yet",
    file: `${KV}/mvcc/version-log.ts`,
    edits: [{ find: "this.#pending[count - 1]?.block", replace: "this.#pending.at(-1)?.block" }],
    expects: ["no-crash", "liveness"],
    hints: { members: 1, safetyMs: 11_000, schedule: LARGE_BLOCKS_AT_ONCE, profile: CONTENDED },
  },
  {
    name: "quota-not-enforced",
    class: "own: quota",
    mistake: "writes are accepted although the store is larger than its quota",
    file: `${KV}/upkeep/space-quota.ts`,
    edits: [
      { find: "Infinity : quotaBytes - this.#chargedBytes;", replace: "Infinity : Infinity;" },
      {
        find: "this.#measuredBytes, quotaBytes, room:",
        replace: "this.#measuredBytes, quotaBytes: -1, room:",
      },
    ],
    expects: ["quota-kept"],
    hints: { members: 1, schedule: SMALL_QUOTA },
  },
  {
    name: "restart-orders-by-main-revision",
    class: "own: rebuild",
    mistake: "a restart takes a transaction's first change of a key for its last one",
    file: `${KV}/mvcc/open-store.ts`,
    edits: [{ find: "last = main;", replace: "if (main === last) continue;\n last = main;" }],
    expects: ["rebuilt-as-served", "linearizable"],
    hints: { faults: ["process"] },
  },
  {
    name: "fetched-page-is-mistaken",
    class: "own: index",
    mistake: "a page that was read ahead is taken for the page at the same offset of another run",
    file: `${KV}/mvcc/keys/run-pages.ts`,
    edits: [
      { find: "${file} ${pointer.offset} ${pointer.checksum | 0}", replace: "${pointer.offset}" },
    ],
    expects: ["rebuilt-as-served", "linearizable"],
    hints: { faults: ["process"] },
  },
  {
    name: "answers-before-catching-up",
    class: "own: rebuild",
    mistake: "a member that has just started answers serializable reads and watches at once",
    file: `${KV}/consensus/startup-gate.ts`,
    edits: [{ find: `"closed" = "behind";`, replace: `"closed" = "open";` }],
    expects: ["member-monotonic"],
    hints: { faults: ["kill-all", "kill-majority"] },
  },
];
