/** Mistakes in the accounting of space. */
import type { Mutant } from "./mutant.ts";

const BACKEND = "packages/kv/src/backend";
const ON_SMALL_DISKS = { class: "own: space", simulation: "space" } as const;

export const SPACE_MUTANTS: readonly Mutant[] = [
  {
    name: "index-takes-the-reserve",
    mistake: "the index writes and merges its runs without asking for space",
    file: `${BACKEND}/disk-index-files.ts`,
    edits: [{ find: "this.space = space;", replace: "" }],
    expects: ["no-crash", "full-store-curable"],
    ...ON_SMALL_DISKS,
    hints: { seed: 24 },
  },
  {
    name: "deletions-need-no-space",
    mistake: "puts leave no room for tombstones, and every deletion is accepted",
    file: `${BACKEND}/disk-budget.ts`,
    edits: [{ find: "return keyBytes + TOMBSTONE_OVERHEAD_BYTES * keys;", replace: "return 0;" }],
    expects: ["no-crash", "full-store-curable"],
    ...ON_SMALL_DISKS,
    hints: { seed: 14 },
  },
  {
    name: "index-counts-towards-the-quota",
    mistake: "the size of the store includes the files of its index",
    file: `${BACKEND}/database-folder.ts`,
    edits: [
      {
        find: "+ this.blockFileBytes",
        replace: "+ this.blockFileBytes + this.indexFiles.sizeBytes",
      },
    ],
    expects: ["quota-counts-data"],
    ...ON_SMALL_DISKS,
    hints: { seed: 24 },
  },
  {
    name: "ballast-is-kept",
    mistake: "a member on a full disk does not remove its ballast",
    file: `${BACKEND}/ballast.ts`,
    edits: [{ find: 'this.#states.get(kind) === "released"', replace: "true" }],
    expects: ["no-crash", "full-store-curable"],
    ...ON_SMALL_DISKS,
    hints: { seed: 24 },
  },
];
