/** Mistakes that do harm only on a slow link, on a slow disk, or with much data. */
import { SHORT_LOG } from "./mutant-hints.ts";
import type { Mutant } from "./mutant.ts";

const CONNECTION = "packages/rpc/src/http2/connection";

export const CONDITION_MUTANTS: readonly Mutant[] = [
  {
    name: "heartbeats-behind-entries",
    class: "own: conditions",
    mistake: "heartbeats share a connection with entries, and wait behind large ones",
    file: "packages/raft/src/transport/peer-link.ts",
    edits: [{ find: "isBulk(message) ? this.#bulk : this.#control", replace: "this.#bulk" }],
    expects: ["no-election-without-fault"],
    hints: { conditions: "calm", seed: 9 },
  },
  {
    name: "snapshot-sent-slowly",
    class: "own: conditions",
    mistake: "a leader pauses after each chunk of a snapshot, so that the link is mostly idle",
    file: "packages/raft/src/transport/outgoing-snapshot.ts",
    edits: [
      {
        find: "const chunk = await this.#read();",
        replace: "await delay(this.#options.clock, RETRY_MS); const chunk = await this.#read();",
      },
    ],
    expects: ["catch-up-at-link-speed"],
    hints: {
      conditions: "drawn",
      members: 3,
      flags: SHORT_LOG,
      schedule: [
        {
          fault: "blackhole-until-snapshot",
          atMs: 1_500,
          durationMs: 3_000,
          parameters: { afterMs: 1 },
        },
      ],
      seed: 23,
    },
  },
  {
    name: "windows-never-grow",
    class: "own: conditions",
    mistake: "a stream moves only its first window in each round trip",
    file: `${CONNECTION}/window-estimator.ts`,
    edits: [{ find: "Math.min(wantedBytes, STREAM_WINDOW_MAX)", replace: "this.windowBytes" }],
    expects: ["link-used-well"],
    simulation: "link",
    hints: {},
  },
  {
    name: "windows-without-a-budget",
    class: "own: conditions",
    mistake: "windows grow beyond the memory that all connections share",
    file: `${CONNECTION}/window-budget.ts`,
    edits: [{ find: "Math.floor(freeBytes * SHARE_MAX)", replace: "Infinity" }],
    expects: ["link-used-well"],
    simulation: "link",
    hints: {},
  },
  {
    name: "previous-values-keep-their-blocks",
    class: "own: conditions",
    mistake: "each previous value for a watcher keeps the whole block from which it was read",
    file: "packages/kv/src/watch/previous-values.ts",
    edits: [
      {
        find: "this.#keep(store.log.bytesAt(previous))",
        replace:
          "((block) => block.at(block.find(previous.main, previous.sub)))(store.log.blockFrom(previous))",
      },
    ],
    expects: ["bounded-memory"],
    hints: { conditions: "calm" },
  },
  {
    name: "previous-values-block-the-member",
    class: "own: conditions",
    mistake: "a member reads all previous values for a watcher in one turn, on its main thread",
    file: "packages/kv/src/watch/event-block.ts",
    edits: [
      {
        find: "yield* previous.read(bytesMax);",
        replace: "for (const _ of previous.read(bytesMax));",
      },
    ],
    expects: ["short-disk-waits"],
    hints: { conditions: "calm", seed: 2 },
  },
];
