/**
 * Reads a whole run in long spans, without the cache. The pages below a branch lie right before that
 * branch (run-writer.ts), so one span holds several branches with their leaves.
 */
import { assertDefined, EMPTY_BYTES } from "@sagong/base";
import {
  IndexBranch,
  IndexChildren,
  type IndexPagePointer,
  type IndexRun,
} from "../../gen/store.ts";
import type { FileSpan } from "../backend.ts";
import { BYTES_PER_KEY, type Steps } from "../steps.ts";
import type { StoreLimits } from "../store-limits.ts";
import { checkPage } from "./run-pages.ts";

export interface RunSpan extends FileSpan {
  readonly file: number;
}

/** Work that asks its caller for the bytes of spans. */
type Reading<Result> = Steps<Result, RunSpan, Uint8Array>;

interface UnreadPage {
  readonly pointer: IndexPagePointer;
  readonly isLeaf: boolean;
  /** The offset of the first leaf at or below this page. */
  readonly start: number;
}

/** A span is about as long as the leaves of this many branches: 1 MiB. */
const BRANCHES_PER_SPAN = 4;

/** Verifies each page. Throws `DamagedDatabaseError`. */
export function* checkRun(run: IndexRun, limits: StoreLimits): Reading<undefined> {
  const scan = new RunScan(run, limits);
  for (let leaf = yield* scan.nextLeaf(); leaf; leaf = yield* scan.nextLeaf())
    yield leaf.length / BYTES_PER_KEY;
  return undefined;
}

export class RunScan {
  readonly #file: number;
  readonly #sizeBytes: number;
  readonly #spanBytes: number;
  /** The next page is the last. */
  readonly #unread: UnreadPage[];
  #span = EMPTY_BYTES;
  #spanOffset = 0;

  constructor({ file, root }: IndexRun, { leafBytes, branchChildren }: StoreLimits) {
    const pointer = assertDefined(root, "a run has a root");
    this.#file = file;
    this.#sizeBytes = endOfPage(pointer);
    this.#spanBytes = BRANCHES_PER_SPAN * branchChildren * leafBytes;
    this.#unread = [{ pointer, isLeaf: false, start: 0 }];
  }

  /** Returns undefined at the end of the run. Throws `DamagedDatabaseError`. */
  *nextLeaf(): Reading<Uint8Array | undefined> {
    for (let page = this.#unread.pop(); page; page = this.#unread.pop()) {
      const bytes = checkPage(this.#file, page.pointer, yield* this.#read(page));
      if (page.isLeaf) return bytes;
      const { height, children } = IndexBranch.decode(bytes);
      const { pointers } = IndexChildren.decode(children);
      for (const [i, pointer] of [...pointers.entries()].toReversed()) {
        const before = pointers[i - 1];
        const start = before ? endOfPage(before) : page.start;
        this.#unread.push({ pointer, isLeaf: height === 1, start });
      }
    }
    return undefined;
  }

  *#read({ pointer, start }: UnreadPage): Reading<Uint8Array> {
    const file = this.#file;
    const { offset, length } = pointer;
    const end = offset + length;
    if (end > this.#spanOffset + this.#span.length) {
      if (end - start > this.#spanBytes) return yield { file, offset, length };
      const spanBytes = Math.min(this.#spanBytes, this.#sizeBytes - start);
      this.#span = yield { file, offset: start, length: spanBytes };
      this.#spanOffset = start;
    }
    return this.#span.subarray(offset - this.#spanOffset, end - this.#spanOffset);
  }
}

function endOfPage({ offset, length }: IndexPagePointer): number {
  return offset + length;
}
