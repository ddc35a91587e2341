/** Mistakes that make a rebuilt state differ from the one that was served. */
import type { Mutant } from "./mutant.js";

const MVCC = "packages/kv/src/mvcc";
const IN_ONE_STATE = { simulation: "state", expects: ["rebuilt-as-served"] } as const;

export const STATE_MUTANTS: readonly Mutant[] = [
  {
    name: "growing-table-drops-keys",
    class: "own: rebuild",
    mistake: "a key is forgotten if it finds no slot when its hash table grows",
    file: `${MVCC}/key-table.ts`,
    edits: [
      {
        find: "if (history)\n                this.#place(table, history);",
        replace: "if (history) takeSlot(table.slots, history);",
      },
    ],
    ...IN_ONE_STATE,
    hints: { seed: 8 },
  },
  {
    name: "compaction-splits-its-own-revision",
    class: "own: rebuild",
    mistake:
      "a compaction keeps only the last change of a key in the revision at which it compacts",
    file: `${MVCC}/key-history.ts`,
    edits: [{ find: "return this.positionAt(revision - 1) + 1;", replace: "return at;" }],
    ...IN_ONE_STATE,
    hints: { seed: 19 },
  },
];
