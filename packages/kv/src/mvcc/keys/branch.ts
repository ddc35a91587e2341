/** A decoded page of a run that points to other pages. */
import { IndexBranch, IndexChildren, type IndexPagePointer } from "../../gen/store.ts";
import { commonLength, toBinaryString } from "../binary-string.ts";
import { compareRevisions, type Revision } from "../revision.ts";

/** A pointer holds its page while the page is cached, so that a lookup needs no search in the cache. */
export interface PagePointer extends Omit<IndexPagePointer, "key"> {
  readonly key: string;
  leaf: Uint8Array | undefined;
  branch: Branch | undefined;
  isUsed: boolean;
}

/** Decoded children take about this many times their encoded size. */
const DECODED_FACTOR = 6;
/** A number holds this many bytes exactly. */
const HEAD_BYTES = 6;

export class Branch {
  /** 1 if the children are leaves. */
  readonly height: number;
  readonly filter: Uint8Array;
  readonly #encoded: Uint8Array;
  #children: readonly PagePointer[] | undefined;
  /** The keys of the second and the last child. All keys between them have `#shared` equal bytes. */
  #lowest = "";
  #highest = "";
  #shared = 0;
  /** The next bytes of each child's key. A search among numbers touches far less memory than one among strings. */
  #heads: readonly number[] | undefined;

  constructor(bytes: Uint8Array) {
    const { height, filter, children } = IndexBranch.decode(bytes);
    this.height = height;
    this.filter = filter;
    this.#encoded = children;
  }

  get decodedBytes(): number {
    return DECODED_FACTOR * this.#encoded.length;
  }

  get children(): readonly PagePointer[] {
    this.#children ??= IndexChildren.decode(this.#encoded).pointers.map(toPagePointer);
    return this.#children;
  }

  /** `index` must come from this branch. */
  childAt(index: number): PagePointer {
    return this.children[index] as PagePointer;
  }

  /** Returns the index of the child that would hold an entry with this key and revision. */
  indexFor(key: string, revision: Revision): number {
    const heads = this.#heads ?? this.#computeHeads();
    if (key < this.#lowest) return 0;
    if (key > this.#highest) return heads.length - 1;
    const head = headOf(key, this.#shared);
    let low = 1;
    let high = heads.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const other = heads[middle] as number; // The index is in range.
      const isBefore =
        other === head ? isAtOrBefore(this.childAt(middle), key, revision) : other < head;
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Returns a number of leading bytes in which all keys are equal for which `indexFor` returns `index`. */
  sharedBytesAt(index: number): number {
    return index > 0 && index < this.children.length - 1 ? this.#shared : 0;
  }

  #computeHeads(): readonly number[] {
    const keys = this.children.map(({ key }) => key);
    const [, second = ""] = keys;
    this.#lowest = second;
    this.#highest = keys.at(-1) ?? second;
    this.#shared = commonLength(this.#lowest, this.#highest);
    this.#heads = keys.map((key) => headOf(key, this.#shared));
    return this.#heads;
  }
}

/** A key that ends early is filled with zeros. So a smaller head always means a smaller key. */
function headOf(key: string, start: number): number {
  let head = 0;
  for (let i = start; i < start + HEAD_BYTES; i++) {
    head = head * 256 + (i < key.length ? key.charCodeAt(i) : 0);
  }
  return head;
}

function isAtOrBefore(child: PagePointer, key: string, revision: Revision): boolean {
  return child.key === key ? compareRevisions(child, revision) <= 0 : child.key < key;
}

export function toPagePointer(pointer: IndexPagePointer): PagePointer {
  const { main, sub, offset, length, checksum, keys, keyBytes, hasLeases } = pointer;
  const key = toBinaryString(pointer.key);
  // The fields of a lookup come first, so that they share a cache line.
  return {
    leaf: undefined,
    branch: undefined,
    isUsed: false,
    key,
    main,
    sub,
    offset,
    length,
    checksum,
    keys,
    keyBytes,
    hasLeases,
  };
}
