/** Mistakes in the data on disk: the log's files, the database, snapshots, and recovery. */
import { MOSTLY_IN_LEVELDB } from "../disk/block-places.ts";
import type { TrafficProfile } from "../traffic/traffic-profile.ts";
import type { Mutant } from "./mutant.ts";
import { RARELY_CHANGED, repeatInRounds, spanAllRounds } from "./mutant-hints.ts";

const LOG = "packages/raft/src/storage";
const BACKEND = "packages/kv/src/backend";
const ROUNDS = { count: 4, everyMs: 5_000 };
/**
 * A long write is torn, and a short write follows it. The next start finds the remains of the long
 * write.
 */
const TORN_TWICE = [
  spanAllRounds(ROUNDS, "slow-disk", { member: 0, times: 100 }),
  ...repeatInRounds(ROUNDS, [
    { fault: "overload", atMs: 0, parameters: { operations: 800 } },
    { fault: "torn-write", atMs: 70, durationMs: 50, parameters: { member: 0 } },
    { fault: "kill-all", atMs: 2_500, durationMs: 50 },
  ]),
];

/** Writes wait so long for their sync that a crash can happen before it. */
const KILLED_ON_A_SLOW_DISK = [
  spanAllRounds(ROUNDS, "slow-disk", { member: 0, times: 10 }),
  ...repeatInRounds({ count: 12, everyMs: 1_700 }, [
    { fault: "kill-all", atMs: 900, durationMs: 50 },
  ]),
];

/** Writes overtake the reads of a background job. The next start checks what was written. */
const KILLED_AFTER_SLOW_READS = repeatInRounds(ROUNDS, [
  {
    fault: "slow-disk",
    atMs: 0,
    durationMs: 4_000,
    parameters: { member: 0, times: 1_000, onlyReads: true },
  },
  { fault: "kill-all", atMs: 4_400, durationMs: 50 },
]);

/** Block files are filled, and their live data is copied, several times per run. */
const OFTEN_CHANGED: TrafficProfile = { ...RARELY_CHANGED, name: "often changed", thinkMs: 15 };

/**
 * The second fault begins before the first fault's power loss. Two logs may then both lose their
 * tails.
 */
const LIES_AFTER_LIES = [3_000, 6_500].map((atMs) => ({
  fault: "lying-sync",
  atMs,
  durationMs: 8_000,
  parameters: { member: 0, area: "database" },
}));

export const STORAGE_MUTANTS: readonly Mutant[] = [
  {
    name: "log-write-not-awaited",
    class: "own: durability",
    mistake: "an append to the log resolves before its write has ended",
    file: `${LOG}/segment-file.ts`,
    edits: [
      {
        find: "await this.#file.writeDurably(parts, this.#end);",
        replace: "void this.#file.writeDurably(parts, this.#end).catch(() => {});",
      },
    ],
    expects: [
      "linearizable",
      "raft-leader-completeness",
      "raft-hard-state",
      "no-crash",
      "raft-state-machine-safety",
    ],
    hints: { seed: 2, members: 1, faults: ["crash-in-batch", "kill-all", "slow-disk"] },
  },
  {
    name: "failed-sync-tried-again",
    class: "own: durability",
    mistake: "a write whose sync failed counts as done when the next sync succeeds",
    file: `${LOG}/segment-file.ts`,
    edits: [
      {
        find: "await this.#file.writeDurably(parts, this.#end);",
        replace: "await this.#file.writeDurably(parts, this.#end).catch(() => this.#file.sync());",
      },
    ],
    expects: ["failed-write-is-last"],
    hints: { members: 3, faults: ["sync-error"] },
  },
  {
    name: "folder-of-new-segment-not-synced",
    class: "own: durability",
    mistake:
      "the folder is not synced after a new segment was created, so a power loss removes the segment",
    file: `${LOG}/write-ahead-log.ts`,
    edits: [{ find: "}),\n    );\n    await files.sync();", replace: "}),\n    );" }],
    expects: ["linearizable", "raft-leader-completeness", "no-crash", "raft-log-matching"],
    hints: { seed: 5, members: 1, faults: ["power-loss-all"] },
  },
  {
    name: "last-record-ignored",
    class: "own: recovery",
    mistake: "a restart treats the last complete record of the log as incomplete",
    file: `${LOG}/write-ahead-log.ts`,
    edits: [
      {
        find: "return { payloads, end };",
        replace:
          "return { payloads: isLast && payloads.length > 1 ? payloads.slice(0, -1) : payloads, end };",
      },
    ],
    expects: ["linearizable", "raft-leader-completeness", "raft-hard-state", "no-crash"],
    hints: { members: 1, faults: ["kill-all", "restart-storm"] },
  },
  {
    name: "torn-tail-not-cut",
    class: "own: recovery",
    mistake: "the rest of an incomplete record stays in the file after the end of the log",
    file: `${LOG}/write-ahead-log.ts`,
    edits: [{ find: "await files.truncate(name, end);", replace: "void end;" }],
    expects: ["no-crash"],
    hints: { members: 1, schedule: TORN_TWICE },
  },
  {
    name: "record-checksum-ignored",
    class: "own: recovery",
    mistake: "a record with a wrong checksum is accepted",
    file: `${LOG}/segment-format.ts`,
    edits: [
      {
        find: "return crc32c(payload) === uint32At(bytes, offset + 4) ? payload : undefined;",
        replace: "return payload;",
      },
    ],
    expects: ["no-crash", "linearizable", "members-equal", "raft-log-matching"],
    hints: { members: 3, faults: ["bit-flip-log", "torn-write"] },
  },
  {
    name: "damage-cut-like-a-torn-tail",
    class: "own: recovery",
    mistake: "damage in the middle of the log is removed together with all later records",
    file: `${LOG}/write-ahead-log.ts`,
    edits: [
      {
        find: 'if (rest === "corrupt" || (rest === "torn" && !isLast)) {',
        replace: 'if (rest === "torn" && !isLast) {',
      },
    ],
    expects: ["linearizable", "raft-leader-completeness", "raft-hard-state", "no-crash"],
    hints: { seed: 4, members: 3, faults: ["bit-flip-log"] },
  },
  {
    name: "flush-without-sync",
    class: "own: durability",
    mistake: "a flush of the database does not sync, but the log is compacted",
    file: `${BACKEND}/database-folder.ts`,
    edits: [{ find: "await batch.write({ sync });", replace: "await batch.write();" }],
    expects: ["no-crash", "liveness"],
    hints: { faults: ["power-loss-all", "crash-in-batch"] },
  },
  {
    name: "mark-in-the-next-batch",
    class: "own: recovery",
    mistake: "the applied index is written in the batch after its data",
    file: "packages/kv/src/state/kv-state-machine.ts",
    edits: [
      {
        find: "medium.put(APPLIED_MARK_KEY, sealValue(APPLIED_MARK_KEY, AppliedMark.encode(mark)));\n    store.phase.commitBatch();",
        replace:
          "store.phase.commitBatch();\n        medium.put(APPLIED_MARK_KEY, sealValue(APPLIED_MARK_KEY, AppliedMark.encode(mark)));",
      },
    ],
    expects: ["no-crash", "members-equal", "members-equal-hash", "liveness"],
    hints: { faults: ["kill-all", "restart-storm"] },
  },
  {
    name: "commit-during-a-paused-batch",
    class: "own: atomicity",
    mistake: "a merge of the index commits while a batch of entries is paused",
    file: "packages/kv/src/mvcc/mvcc-store.ts",
    edits: [{ find: 'if (this.phase.is("idle"))', replace: "" }],
    expects: ["no-crash", "liveness"],
    hints: { seed: 4 },
  },
  {
    name: "entries-applied-twice",
    class: "own: recovery",
    mistake: "a restart applies the last applied entry again",
    file: "packages/kv/src/state/kv-state-machine.ts",
    edits: [
      {
        find: "this.#index = mark.index;",
        replace: "this.#index = Math.max(0, mark.index - 1);",
      },
    ],
    expects: ["members-equal", "members-equal-hash", "linearizable", "no-crash"],
    hints: { faults: ["kill-all", "restart-storm", "rolling-restart"] },
  },
  {
    name: "image-loses-its-tail",
    class: "own: image",
    mistake: "the last pairs of a snapshot, which do not fill a batch, are missing",
    file: `${BACKEND}/snapshot-format.ts`,
    edits: [
      {
        find: "if (decoder.waitingPairs > 0)",
        replace: "if (decoder.waitingPairs > DECODE_PAIRS)",
      },
    ],
    expects: ["liveness", "members-equal", "no-crash"],
    hints: { seed: 3, members: 3, faults: ["blackhole-until-snapshot", "install-killed"] },
  },
  {
    name: "image-without-its-mark",
    class: "own: image",
    mistake: "after installing a snapshot, a member continues from its previous index",
    file: "packages/kv/src/state/kv-state-machine.ts",
    edits: [{ find: "this.#index = metadata.index;", replace: "" }],
    expects: ["no-crash", "members-equal", "linearizable", "liveness"],
    hints: { members: 3, faults: ["blackhole-until-snapshot"] },
  },
  {
    name: "references-before-their-blocks",
    class: "own: durability",
    mistake: "the database refers to blocks in a file that is not on disk",
    file: `${BACKEND}/database-folder.ts`,
    edits: [{ find: "await this.#files.sync();", replace: ";" }],
    expects: ["no-crash", "liveness"],
    hints: { faults: ["power-loss-all", "crash-in-batch"] },
  },
  {
    name: "references-not-held-back",
    class: "own: durability",
    mistake: "references are written to the database before their blocks are synced",
    file: `${BACKEND}/level-backend.ts`,
    edits: [{ find: "if (folder.mustSync && !sync)", replace: "if (false)" }],
    expects: ["no-crash", "liveness"],
    hints: { faults: ["power-loss-all", "crash-in-batch"] },
  },
  {
    name: "block-file-gone-before-its-references",
    class: "own: compaction",
    mistake: "a block file is removed before the deletion of its last reference is written",
    file: `${BACKEND}/database-folder.ts`,
    edits: [
      {
        find: "this.#hasWritten = true;",
        replace:
          "this.#hasWritten = true;\n        if (!this.#uncounted) await this.#files.removeDead(this.#live);",
      },
    ],
    expects: ["no-crash", "liveness"],
    hints: { seed: 2, members: 1, profile: OFTEN_CHANGED, schedule: KILLED_ON_A_SLOW_DISK },
  },
  {
    name: "copies-come-over-what-took-their-place",
    class: "own: compaction",
    mistake: "a block that is deleted while it is copied reappears",
    file: `${BACKEND}/database-folder.ts`,
    edits: [{ find: "if (present && isSameReference(present, from))", replace: "if (from)" }],
    expects: ["no-crash", "members-equal", "liveness"],
    hints: { members: 1, profile: OFTEN_CHANGED, schedule: KILLED_AFTER_SLOW_READS },
  },
  {
    name: "missing-blocks-not-noticed",
    class: "own: disk",
    mistake: "a database that has lost versions below the compacted revision is accepted",
    file: "packages/kv/src/mvcc/index-builder.ts",
    edits: [{ find: "this.#expected && this.#expected.sum !== check.sum", replace: "false" }],
    expects: ["rebuilt-as-served", "watch-true", "linearizable", "members-equal-hash"],
    hints: {
      members: 3,
      safetyMs: 20_000,
      schedule: LIES_AFTER_LIES,
      blockBytesMin: MOSTLY_IN_LEVELDB,
      profile: RARELY_CHANGED,
      seed: 102,
    },
  },
  {
    name: "dead-versions-not-listed",
    class: "own: compaction",
    mistake: "versions that a compaction has deleted reappear after a restart",
    file: "packages/kv/src/mvcc/block-cleaner.ts",
    edits: [
      {
        find: "this.#backend.put(blockKey(first.main, first.sub, KIND_DEAD), list);",
        replace: "",
      },
    ],
    expects: ["members-equal", "members-equal-hash", "linearizable", "no-crash"],
    hints: { faults: ["crash-in-compaction", "kill-all", "overload"] },
  },
  {
    name: "restarted-merge-repeats-its-output",
    class: "own: index",
    mistake: "a merge whose worker has died appends the beginning of its run a second time",
    file: "packages/kv/src/mvcc/running-job.ts",
    edits: [{ find: "if (this.#outputBytes > this.#files.sizeOf(file))", replace: "" }],
    expects: ["no-crash"],
    hints: {},
  },
];
