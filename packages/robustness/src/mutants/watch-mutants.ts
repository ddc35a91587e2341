/** Mistakes in watches: the start revision, the events, and the event order. */
import type { Mutant } from "./mutant.ts";

const KV = "packages/kv/src";

export const WATCH_MUTANTS: readonly Mutant[] = [
  {
    name: "watch-begins-late",
    class: "own: off by one",
    mistake: "a watch starts one revision too late",
    file: `${KV}/rpc/watch-session.ts`,
    edits: [
      {
        find: "const start = request.startRevision > 0 ? request.startRevision :",
        replace: "const start = request.startRevision > 0 ? request.startRevision + 1 :",
      },
    ],
    expects: ["watch-reliable", "watch-resumable"],
    hints: {},
  },
  {
    name: "watch-begins-early",
    class: "own: off by one",
    mistake: "a watch starts one revision too early",
    file: `${KV}/rpc/watch-session.ts`,
    edits: [
      {
        find: "const start = request.startRevision > 0 ? request.startRevision :",
        replace: "const start = request.startRevision > 1 ? request.startRevision - 1 :",
      },
    ],
    expects: ["watch-start", "watch-ordered", "watch-unique", "watch-reliable"],
    hints: {},
  },
  {
    name: "watch-from-now-misses-the-next",
    class: "own: off by one",
    mistake: "a watch without a start revision misses the next event",
    file: `${KV}/rpc/watch-session.ts`,
    edits: [
      {
        find: "request.startRevision : revision() + 1;",
        replace: "request.startRevision : revision() + 2;",
      },
    ],
    expects: ["watch-reliable", "watch-resumable"],
    hints: { seed: 2 },
  },
  {
    name: "catch-up-skips-between-windows",
    class: "own: off by one",
    mistake: "a watcher that catches up skips a revision after each part of the history",
    file: `${KV}/watch/unsynced-watchers.ts`,
    edits: [{ find: "watcher.from = to + 1;", replace: "watcher.from = to + 2;" }],
    expects: ["watch-reliable", "watch-resumable"],
    hints: {},
  },
  {
    name: "catch-up-drops-prev-kv",
    class: "own: watch content",
    mistake: "old events lack the previous pair",
    file: `${KV}/watch/unsynced-watchers.ts`,
    edits: [
      {
        find: "(watcher.variant & PREV_KV) !== 0;",
        replace: "false;",
      },
    ],
    expects: ["watch-prev-kv"],
    hints: { seed: 2 },
  },
  {
    name: "prev-kv-is-the-new-one",
    class: "own: watch content",
    mistake: "the previous pair of an event is the new one",
    file: `${KV}/mvcc/mvcc-store.ts`,
    edits: [
      {
        find: "findExisting(key, endOf(revision - 1))",
        replace: "findExisting(key, endOf(revision))",
      },
    ],
    expects: ["watch-prev-kv"],
    hints: {},
  },
  {
    name: "filters-exchanged",
    class: "own: watch content",
    mistake: "the filters for puts and deletes are exchanged",
    file: `${KV}/watch/cohort.ts`,
    edits: [
      {
        find: "type === EventType.DELETE ? (variant & NO_DELETE) === 0 : (variant & NO_PUT) === 0",
        replace:
          "type === EventType.DELETE ? (variant & NO_PUT) === 0 : (variant & NO_DELETE) === 0",
      },
    ],
    expects: ["watch-filters", "watch-reliable"],
    hints: {},
  },
  {
    name: "watch-splits-a-revision",
    class: "own: atomicity",
    mistake: "events of one revision are split over several responses without fragments",
    file: `${KV}/rpc/watch-session.ts`,
    edits: [
      {
        find: "if (watch.fragment && block.bytes.length > fragmentBytes) {",
        replace: "if (block.changes.length > 1) {",
      },
      {
        find: "responses.fragmentsOf(block, { watch, bytesMax: fragmentBytes });",
        replace: "responses.fragmentsOf(block, { watch, bytesMax: 1 });",
      },
    ],
    expects: ["watch-atomic", "watch-fragments"],
    hints: {},
  },
  {
    name: "compacted-watch-goes-on",
    class: "own: compaction",
    mistake: "a watch from a compacted revision starts at a later revision, without an error",
    file: `${KV}/watch/unsynced-watchers.ts`,
    edits: [
      {
        find: "onCompacted(watcher, store.compactRevision);",
        replace: "watcher.from = store.compactRevision;\n            this.place(watcher);",
      },
    ],
    expects: ["watch-reliable", "watch-resumable", "watch-prev-kv"],
    hints: {},
  },
];
