/** Mistakes that make a rebuilt state differ from the one that was served. */
import type { Mutant } from "./mutant.ts";

const MVCC = "packages/kv/src/mvcc";
const IN_ONE_STATE = { simulation: "state", expects: ["rebuilt-as-served"] } as const;

export const STATE_MUTANTS: readonly Mutant[] = [
  {
    name: "filter-misses-a-continued-key",
    class: "own: index",
    mistake: "a key whose history continues in the next branch is missing in that branch's filter",
    file: `${MVCC}/keys/run-writer.ts`,
    edits: [{ find: "if (isNewKey || this.#hashes.length === 0)", replace: "if (isNewKey)" }],
    ...IN_ONE_STATE,
    hints: {},
  },
  {
    name: "merge-drops-a-hiding-deletion",
    class: "own: index",
    mistake: "a merge drops a deletion although an older run still has the key",
    file: `${MVCC}/keys/run-merge.ts`,
    edits: [{ find: "held.version === 0 && !held.existedBefore", replace: "held.version === 0" }],
    ...IN_ONE_STATE,
    hints: {},
  },
  {
    name: "merge-miscounts-keys",
    class: "own: index",
    mistake: "a key is no longer counted after a merge has dropped the change that created it",
    file: `${MVCC}/keys/run-merge.ts`,
    edits: [{ find: "if (existedBefore !== next.existedBefore)", replace: "if (false)" }],
    ...IN_ONE_STATE,
    hints: {},
  },
  {
    name: "compaction-splits-its-own-revision",
    class: "own: rebuild",
    mistake:
      "a compaction keeps only the last change of a key in the revision at which it compacts",
    file: `${MVCC}/clean-up.ts`,
    edits: [{ find: "previous && previous.main < target", replace: "previous" }],
    ...IN_ONE_STATE,
    hints: {},
  },
  {
    name: "compaction-skips-the-last-one",
    class: "own: compaction",
    mistake: "a compaction does not visit the revision of the previous one, and so leaves garbage",
    file: `${MVCC}/clean-up.ts`,
    edits: [
      {
        find: "main: this.cleanedRevision, sub: 0",
        replace: "main: this.cleanedRevision + 1, sub: 0",
      },
    ],
    ...IN_ONE_STATE,
    hints: {},
  },
];
