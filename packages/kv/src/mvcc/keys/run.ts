/** Reads a run: the sorted entries of one period, in an immutable file (run-writer.ts). */
import { assertDefined } from "@sagong/base";
import type { IndexRun } from "../../gen/store.ts";
import type { KeyRange } from "../key-range.ts";
import { AFTER_ALL, BEFORE_ALL, compareRevisions, type Revision } from "../revision.ts";
import { type Branch, type PagePointer, toPagePointer } from "./branch.ts";
import type { EntryCursor, EntrySource, IndexEntry, KeyTotals } from "./index-entry.ts";
import { mayContain } from "./key-filter.ts";
import { LeafReader } from "./leaf-reader.ts";
import type { RunPages } from "./run-pages.ts";

/** Serves all searches that end within one call. */
const SHARED_READER = new LeafReader();

export class Run implements EntrySource {
  readonly record: IndexRun;
  readonly file: number;
  readonly firstRevision: number;
  readonly lastRevision: number;
  readonly pages: RunPages;
  readonly #rootPointer: PagePointer;
  #root: Branch | undefined;

  constructor(record: IndexRun, pages: RunPages) {
    this.record = record;
    this.file = record.file;
    this.firstRevision = record.firstRevision;
    this.lastRevision = record.lastRevision;
    this.pages = pages;
    this.#rootPointer = toPagePointer(assertDefined(record.root, "a run has a root"));
  }

  get sizeBytes(): number {
    return this.#rootPointer.offset + this.#rootPointer.length;
  }

  get root(): Branch {
    this.#root ??= this.pages.branch(this.file, this.#rootPointer);
    return this.#root;
  }

  find(key: string, upTo: Revision, hash: number): IndexEntry | undefined {
    const branch = this.#lowestBranchFor(key, upTo);
    if (!mayContain(branch.filter, hash)) return undefined;
    const index = branch.indexFor(key, upTo);
    SHARED_READER.open(this.pages.leaf(this.file, branch.childAt(index)));
    return SHARED_READER.seekAfter(key, upTo, branch.sharedBytesAt(index));
  }

  /** In a dry run, asks for the first leaves of a range: those below one branch. */
  wantLeaves({ start, end }: KeyRange): void {
    const branch = this.#lowestBranchFor(start, BEFORE_ALL);
    for (const leaf of branch.children.slice(branch.indexFor(start, BEFORE_ALL))) {
      if (end !== undefined && leaf.key >= end) return;
      this.pages.wantLeaf(this.file, leaf);
    }
  }

  #lowestBranchFor(key: string, upTo: Revision): Branch {
    let branch = this.root;
    while (branch.height > 1) {
      branch = this.pages.branch(this.file, branch.childAt(branch.indexFor(key, upTo)));
    }
    return branch;
  }

  openCursor(): EntryCursor {
    return new RunCursor(this);
  }

  addTotals(totals: KeyTotals, start: string, end: string | undefined): void {
    if (end === undefined) {
      totals.keys += this.#rootPointer.keys;
      totals.keyBytes += this.#rootPointer.keyBytes;
    } else this.#addTotalsBefore(totals, end, 1);
    if (start !== "") this.#addTotalsBefore(totals, start, -1);
  }

  #addTotalsBefore(totals: KeyTotals, key: string, sign: number): void {
    for (let branch = this.root; ;) {
      const index = branch.indexFor(key, BEFORE_ALL);
      for (let i = 0; i < index; i++) {
        const { keys, keyBytes } = branch.childAt(i);
        totals.keys += sign * keys;
        totals.keyBytes += sign * keyBytes;
      }
      if (branch.height === 1) {
        SHARED_READER.open(this.pages.leaf(this.file, branch.childAt(index)));
        SHARED_READER.seekAfter(key, BEFORE_ALL);
        return SHARED_READER.addTotalsBefore(totals, sign);
      }
      branch = this.pages.branch(this.file, branch.childAt(index));
    }
  }
}

/** A cursor skips the rest of a longer history by a search. */
const STEPPED_ENTRIES_MAX = 32;

class RunCursor implements EntryCursor {
  readonly #run: Run;
  readonly #reader = new LeafReader();
  /** The branches above the current leaf, from the root. */
  #path: { readonly branch: Branch; index: number }[] = [];
  entry: IndexEntry | undefined;

  constructor(run: Run) {
    this.#run = run;
  }

  seekAfter(key: string, upTo: Revision): IndexEntry | undefined {
    this.#path = [];
    this.#descend(this.#run.root, (branch) => branch.indexFor(key, upTo));
    const found = this.#reader.seekAfter(key, upTo);
    this.next();
    return found;
  }

  next(): void {
    this.entry = this.#reader.readNext() ?? this.#firstOfNextLeaf();
  }

  passKey(key: string, upTo: Revision): IndexEntry | undefined {
    let found: IndexEntry | undefined;
    for (let steps = 0; this.entry?.key === key; steps++) {
      if (steps === STEPPED_ENTRIES_MAX) {
        found = this.seekAfter(key, upTo);
        this.seekAfter(key, AFTER_ALL);
        break;
      }
      if (compareRevisions(this.entry, upTo) <= 0) found = this.entry;
      this.next();
    }
    return found;
  }

  #firstOfNextLeaf(): IndexEntry | undefined {
    for (let step = this.#path.pop(); step; step = this.#path.pop()) {
      const { branch: parent, index } = step;
      if (index + 1 === parent.children.length) continue;
      this.#descend(parent, (branch) => (branch === parent ? index + 1 : 0));
      return this.#reader.readNext();
    }
    return undefined;
  }

  #descend(from: Branch, choose: (branch: Branch) => number): void {
    const { pages, file } = this.#run;
    for (let branch = from; ;) {
      const index = choose(branch);
      this.#path.push({ branch, index });
      if (branch.height === 1) return this.#reader.open(pages.leaf(file, branch.childAt(index)));
      branch = pages.branch(file, branch.childAt(index));
    }
  }
}
