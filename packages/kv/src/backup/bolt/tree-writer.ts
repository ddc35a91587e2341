/**
 * Writes the pages of one bucket from its pairs, in the order of their keys. Each leaf and branch
 * page is written as soon as it is full, so memory holds only one page for each level. The
 * positions of the pages depend only on the lengths of keys and values. A dry run without `emit`
 * therefore yields all page positions and the root.
 */
import { assert, compareBytes } from "@sagong/base";
import {
  ELEMENT_BYTES,
  PAGE_BRANCH,
  PAGE_BYTES,
  PAGE_HEAD_BYTES,
  PAGE_LEAF,
  setUint64,
  viewOf,
  writePageHead,
} from "./page-format.ts";

/**
 * Minimum number of elements on a branch page, as in bbolt. A page with long keys becomes longer
 * than usual. With one element per page, a level would have as many pages as the level below, and
 * the tree would never end in a root.
 */
const BRANCH_ELEMENTS_MIN = 2;
const SLAB_BYTES = 64 * PAGE_BYTES;

interface TreeWriterOptions {
  /** Id of the first page to write. */
  readonly firstPage: number;
  /** Flags of every element: `ELEMENT_BUCKET` if the values are buckets, otherwise 0. */
  readonly elementFlags?: number;
  /** Called with the pages in order. Without it, no pages are created. */
  readonly emit?: (page: Uint8Array) => void;
}

interface Element {
  readonly key: Uint8Array;
  /** The value of a leaf element. */
  readonly value?: Uint8Array;
  /** The child page of a branch element. */
  readonly child?: number;
}

/** A page that is being filled. */
class Node {
  elements: Element[] = [];
  bytes: number = PAGE_HEAD_BYTES;
}

export class TreeWriter {
  readonly #options: TreeWriterOptions;
  /** The page that is being filled at each level, from the leaf to the root. */
  readonly #levels: Node[] = [new Node()];
  #nextPage: number;
  #lastKey: Uint8Array | undefined;
  /** Zeros for the next pages. An array for each page would cost more than filling it. */
  #free: Uint8Array = new Uint8Array(0);

  constructor(options: TreeWriterOptions) {
    this.#options = options;
    this.#nextPage = options.firstPage;
  }

  /** Id of the page after the last one so far. */
  get nextPage(): number {
    return this.#nextPage;
  }

  /**
   * `key` must be greater than the previous one. Key and value are not copied, so they must not
   * change afterwards.
   */
  add(key: Uint8Array, value: Uint8Array): void {
    const isBehind = this.#lastKey === undefined || compareBytes(this.#lastKey, key) < 0;
    assert(isBehind, "Pairs of a bucket come in order of their keys");
    this.#lastKey = key;
    this.#add(0, { key, value });
  }

  /** Returns the id of the root page, or undefined if nothing was added. */
  finish(): number | undefined {
    if (this.#lastKey === undefined) return undefined;
    // This may create further levels. The highest level, which has only one page, is the root.
    for (let level = 0; ; level++) {
      const page = this.#flush(level);
      if (level + 1 === this.#levels.length) return page.id;
      this.#add(level + 1, { key: page.key, child: page.id });
    }
  }

  #add(level: number, element: Element): void {
    const bytes = ELEMENT_BYTES + element.key.length + (element.value?.length ?? 0);
    const node = (this.#levels[level] ??= new Node());
    const elementsMin = level === 0 ? 1 : BRANCH_ELEMENTS_MIN;
    if (node.elements.length >= elementsMin && node.bytes + bytes > PAGE_BYTES) {
      const page = this.#flush(level);
      this.#add(level + 1, { key: page.key, child: page.id });
    }
    node.elements.push(element);
    node.bytes += bytes;
  }

  #flush(level: number): { readonly id: number; readonly key: Uint8Array } {
    const node = this.#levels[level];
    const [first] = node?.elements ?? [];
    assert(node !== undefined && first !== undefined, "A page that is written has elements");
    const id = this.#nextPage;
    const pages = Math.ceil(node.bytes / PAGE_BYTES);
    this.#nextPage += pages;
    this.#options.emit?.(this.#encodePage(node.elements, { id, pages, isLeaf: level === 0 }));
    node.elements = [];
    node.bytes = PAGE_HEAD_BYTES;
    return { id, key: first.key };
  }

  #allocate(bytes: number): Uint8Array {
    if (this.#free.length < bytes) this.#free = new Uint8Array(Math.max(bytes, SLAB_BYTES));
    const page = this.#free.subarray(0, bytes);
    this.#free = this.#free.subarray(bytes);
    return page;
  }

  #encodePage(
    elements: readonly Element[],
    place: { readonly id: number; readonly pages: number; readonly isLeaf: boolean },
  ): Uint8Array {
    const { id, pages, isLeaf } = place;
    const page = this.#allocate(pages * PAGE_BYTES);
    const view = viewOf(page);
    const flags = isLeaf ? PAGE_LEAF : PAGE_BRANCH;
    writePageHead(view, { id, flags, count: elements.length, overflow: pages - 1 });
    let data = PAGE_HEAD_BYTES + elements.length * ELEMENT_BYTES;
    for (const [i, { key, value, child }] of elements.entries()) {
      const at = PAGE_HEAD_BYTES + i * ELEMENT_BYTES;
      if (value) {
        view.setUint32(at, this.#options.elementFlags ?? 0, true);
        view.setUint32(at + 4, data - at, true);
        view.setUint32(at + 8, key.length, true);
        view.setUint32(at + 12, value.length, true);
      } else {
        view.setUint32(at, data - at, true);
        view.setUint32(at + 4, key.length, true);
        setUint64(view, at + 8, child ?? 0);
      }
      page.set(key, data);
      data += key.length;
      if (value) page.set(value, data);
      data += value?.length ?? 0;
    }
    return page;
  }
}
