/**
 * Recreates the 17 bug classes that etcd's robustness suite tracks (etcd-io/etcd, tests/robustness,
 * README). Each mutant breaks the same promise in the same circumstances, through a mistake that
 * our code could contain. The faulty lines differ from etcd's, because the designs differ.
 */
import type { Mutant } from "./mutant.ts";
import { CONTENDED, repeatInRounds, SHORT_LOG, spanAllRounds, WATCHED } from "./mutant-hints.ts";

const ROUNDS = { count: 6, everyMs: 3_500 };
const SNAPSHOTS = repeatInRounds({ count: 4, everyMs: 5_000 }, [
  { fault: "blackhole-until-snapshot", atMs: 0, durationMs: 4_500, parameters: { afterMs: 1 } },
]);
/** A power loss after LevelDB has switched to a new log, and before it has converted the old one into a table. */
const POWER_LOSS_BEFORE_TABLES = [
  spanAllRounds(ROUNDS, "slow-disk", { member: 0, times: 30 }),
  ...repeatInRounds(ROUNDS, [
    {
      fault: "crash-in-compaction",
      atMs: 1_000,
      durationMs: 1_600,
      parameters: { afterMs: 1_200, loss: "power", members: "all" },
    },
  ]),
];

/** More data than a stream buffers for a slow reader. */
const STREAMS_FULL = repeatInRounds({ count: 1, everyMs: 0 }, [
  { fault: "slow-watchers", atMs: 0, durationMs: 9_000 },
  ...[1_000, 1_100, 1_200, 1_300].map((atMs) => ({
    fault: "large-requests",
    atMs,
    durationMs: 5_000,
  })),
]);

/**
 * Answers that were sent before a leader's pause reach it one by one after the pause. Another
 * member already leads by then, but the old leader does not know that yet.
 */
const ANSWERS_HELD_BACK = [
  spanAllRounds({ count: 3, everyMs: 7_000 }, "delay", { link: { delayMs: [5, 150] } }),
  ...repeatInRounds({ count: 3, everyMs: 7_000 }, [
    {
      fault: "one-way-cut",
      atMs: 1_000,
      durationMs: 3_000,
      parameters: { member: 0, leader: true, direction: "to" },
    },
    {
      fault: "pause-long",
      atMs: 1_300,
      durationMs: 2_650,
      parameters: { member: 0, leader: true },
    },
  ]),
];

/** Classes that do not apply to our code, with the reasons. */
export const ETCD_NOT_COVERED: readonly { readonly class: string; readonly reason: string }[] = [
  {
    class: "etcd #18055",
    reason:
      "two images in a short time: transport and node each take one at a time, so that a mistake in one of them does no harm",
  },
];

export const ETCD_MUTANTS: readonly Mutant[] = [
  {
    name: "image-without-users",
    class: "etcd #14571",
    mistake: "a member that installs a snapshot ignores that authentication is enabled",
    file: "packages/kv/src/auth/auth-store.ts",
    edits: [{ find: "this.isEnabled = other.isEnabled;", replace: "" }],
    expects: ["rights-kept", "progress-after-heal", "members-equal", "linearizable", "no-crash"],
    hints: {
      members: 3,
      schedule: [spanAllRounds(ROUNDS, "auth-change", {}), ...SNAPSHOTS],
      profile: CONTENDED,
      flags: SHORT_LOG,
    },
  },
  {
    name: "mark-ahead-of-its-data",
    class: "etcd #13766",
    mistake: "the applied index is written to disk one batch before the versions that belong to it",
    file: "packages/kv/src/backend/level-backend.ts",
    edits: [
      {
        find: "this.#late?.onWrite((key, value) => written.add(key, value));",
        replace: "this.#late?.onWrite((key, value) => this.#open.add(key, value));",
      },
    ],
    expects: ["no-crash", "members-equal", "members-equal-hash", "linearizable", "liveness"],
    hints: { faults: ["kill-all", "restart-storm", "crash-in-batch"] },
  },
  {
    name: "acknowledged-before-written",
    class: "etcd #14370",
    mistake:
      "entries count as written, and are applied and answered, as soon as the write has started",
    file: "packages/raft/src/node/start-raft-node.ts",
    edits: [
      { find: "await this.disk.write({ hardState:", replace: "void this.disk.write({ hardState:" },
    ],
    expects: ["raft-commit", "linearizable"],
    hints: { members: 1, faults: ["crash-in-batch", "kill-all", "slow-disk"] },
  },
  {
    name: "applied-index-behind-its-data",
    class: "etcd #14685",
    mistake:
      "a batch is stored with the previous applied index, so a restart applies the batch again",
    file: "packages/kv/src/state/kv-state-machine.ts",
    edits: [
      {
        find: "const mark = {\n      index: this.#index,",
        replace: "const mark = {\n      index: this.#index - entries.length,",
      },
    ],
    expects: ["members-equal", "members-equal-hash", "linearizable", "no-crash", "raft-hard-state"],
    hints: { faults: ["kill-all", "restart-storm", "crash-in-batch"] },
  },
  {
    name: "progress-answered-at-once",
    class: "etcd #15220",
    mistake: "a progress request is answered before all pending events of the stream were sent",
    file: "packages/kv/src/rpc/watch-session.ts",
    edits: [
      {
        find: "if (this.#watches.size === 0 || this.#isProgressWanted)",
        replace: "if (this.#watches.size > 0) this.#send(NO_WATCH, {});\n        if (true)",
      },
    ],
    expects: ["watch-bookmarkable", "watch-start", "watch-reliable"],
    hints: {},
  },
  {
    name: "watch-begins-again-after-image",
    class: "etcd #15271",
    mistake:
      "after a member has installed a snapshot, its watchers start again at their first revision",
    file: "packages/kv/src/watch/watchable-store.ts",
    edits: [
      {
        find: "const watchers = [...this.#head.removeAll(), ...this.#unsynced.removeAll()];",
        replace:
          "const watchers = [...this.#head.removeAll(), ...this.#unsynced.removeAll()];\n        for (const watcher of watchers) watcher.from = watcher.startRevision;",
      },
    ],
    expects: ["watch-ordered", "watch-unique"],
    hints: { members: 3, schedule: SNAPSHOTS, flags: SHORT_LOG, profile: WATCHED },
  },
  {
    name: "sent-events-stay-in-the-buffer",
    class: "etcd #17247",
    mistake: "the last response of a turn stays in the buffer after it was sent, and is sent again",
    file: "packages/kv/src/rpc/watch-session.ts",
    edits: [
      {
        find: "this.#taken = [];\n    this.#takenBytes = 0;\n    this.outbox.send(taken);",
        replace:
          "this.#taken = taken.slice(0, -1).slice(-1);\n    this.#takenBytes = 0;\n    this.outbox.send(taken);",
      },
    ],
    expects: ["watch-unique", "watch-ordered"],
    hints: {},
  },
  {
    name: "refused-events-count-as-delivered",
    class: "etcd #17529",
    mistake: "events that a full stream has refused count as delivered to the watcher",
    file: "packages/kv/src/watch/cohort.ts",
    edits: [
      {
        find: "        watcher.from = Math.max(watcher.from, this.#position);",
        replace: "        watcher.from = to + 1;",
      },
    ],
    expects: ["watch-reliable", "watch-resumable", "no-acknowledged-write-lost"],
    hints: { members: 1, safetyMs: 15_000, schedule: STREAMS_FULL, profile: CONTENDED },
  },
  {
    name: "revision-from-the-compaction",
    class: "etcd #17780",
    mistake: "after a restart, the store's revision is that of its last compaction",
    file: "packages/kv/src/mvcc/mvcc-store.ts",
    edits: [
      {
        find: "isVerified: boolean },\n  ): void {\n    this.#revision = revision;",
        replace:
          "isVerified: boolean },\n  ): void {\n    this.#revision = compactRevision > 0 ? compactRevision : revision;",
      },
    ],
    expects: [
      "rebuilt-as-served",
      "linearizable",
      "members-equal",
      "no-crash",
      "members-equal-hash",
      "liveness",
    ],
    hints: { faults: ["kill-all", "crash-in-compaction"] },
  },
  {
    name: "compaction-drops-delete-before-put",
    class: "etcd #18089",
    mistake:
      "a compaction at the revision of a deletion removes it if the key was written again later",
    file: "packages/kv/src/mvcc/clean-up.ts",
    edits: [
      {
        find: "if (head.version === 0 && main < target)",
        replace: "if (head.version === 0 && (main < target || index.find(key).main > main))",
      },
    ],
    simulation: "state",
    expects: ["rebuilt-as-served"],
    hints: {},
  },
  {
    name: "txn-reads-unchecked-revision",
    class: "etcd #18667",
    mistake:
      "a transaction checks whether the revisions of its reads are compacted only after its writes",
    file: "packages/kv/src/apply/key-operations.ts",
    edits: [{ find: "this.#store.readRevision(op.value.revision);", replace: "continue;" }],
    expects: ["no-crash", "liveness", "linearizable"],
    hints: {},
  },
  {
    name: "compaction-drops-its-own-delete",
    class: "etcd #19179",
    mistake: "a compaction at the revision of a deletion removes it if the key stays deleted",
    file: "packages/kv/src/mvcc/clean-up.ts",
    edits: [
      {
        find: "if (head.version === 0 && main < target)",
        replace: "if (head.version === 0 && (main < target || index.find(key).main === main))",
      },
    ],
    simulation: "state",
    expects: ["rebuilt-as-served"],
    hints: {},
  },
  {
    name: "progress-before-future-start",
    class: "etcd #20221 (first)",
    mistake:
      "a watch that starts at a future revision gets progress notifications before that revision",
    file: "packages/kv/src/rpc/watch-session.ts",
    edits: [
      {
        find: "requestedStart: Math.max(0, request.startRevision),",
        replace: "requestedStart: 0,",
      },
    ],
    expects: ["watch-bookmarkable", "watch-start"],
    hints: {},
  },
  {
    name: "events-before-future-start",
    class: "etcd #20221 (second)",
    mistake: "an event before a watcher's future start makes it start too early",
    file: "packages/kv/src/watch/cohort.ts",
    edits: [{ find: "if (!watcher || watcher.from > to)", replace: "if (!watcher)" }],
    expects: ["watch-start", "watch-ordered", "watch-reliable"],
    hints: { seed: 2 },
  },
  {
    name: "new-log-before-the-old-is-synced",
    class: "etcd #20271",
    mistake:
      "the database starts a new log file before the old one is synced, so a power loss leaves a gap",
    file: "packages/kv/src/backend/level-backend.ts",
    edits: [
      {
        find: "const sync = flush || isFull || this.#compaction !== undefined || isDue;",
        replace: "const sync = flush || isDue;",
      },
    ],
    expects: ["no-crash", "members-equal", "liveness"],
    hints: { members: 1, schedule: POWER_LOSS_BEFORE_TABLES, profile: CONTENDED },
  },
  {
    name: "read-rounds-numbered-anew",
    class: "etcd #20418",
    mistake: "a ReadIndex round reuses an earlier number, so an old answer can confirm it",
    file: "packages/raft/src/core/read-index.ts",
    edits: [
      {
        find: "const number = ++this.#lastRound;",
        replace: "const number = this.#rounds.length + 1;",
      },
    ],
    expects: ["linearizable"],
    hints: { members: 3, schedule: ANSWERS_HELD_BACK, profile: CONTENDED },
  },
];
