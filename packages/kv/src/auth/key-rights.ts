/**
 * The keys that a user may read and write, as ranges merged over all roles. Adjacent ranges of
 * different roles become one range.
 */
import { type Permission, PermissionType } from "../gen/auth.ts";
import { toBinaryString } from "../mvcc/binary-string.ts";
import { type KeyRange, keyRange } from "../mvcc/key-range.ts";

export class KeyRights {
  readonly readable: KeySpans;
  readonly writable: KeySpans;

  constructor(permissions: Iterable<Permission>) {
    const readable: KeyRange[] = [];
    const writable: KeyRange[] = [];
    for (const { permType, key, rangeEnd } of permissions) {
      const range = keyRange(toBinaryString(key), toBinaryString(rangeEnd));
      const isBoth = permType === PermissionType.READWRITE;
      if (isBoth || permType === PermissionType.READ) readable.push(range);
      if (isBoth || permType === PermissionType.WRITE) writable.push(range);
    }
    this.readable = new KeySpans(readable);
    this.writable = new KeySpans(writable);
  }
}

/** Key ranges in ascending order. They neither overlap nor touch. */
export class KeySpans {
  readonly #spans: readonly KeyRange[];

  constructor(ranges: readonly KeyRange[]) {
    const spans: KeyRange[] = [];
    for (const range of ranges.toSorted((a, b) => (a.start < b.start ? -1 : 1))) {
      const last = spans.at(-1);
      if (last && (last.end === undefined || range.start <= last.end)) {
        spans[spans.length - 1] = { start: last.start, end: laterEnd(last.end, range.end) };
      } else {
        spans.push(range);
      }
    }
    this.#spans = spans;
  }

  /** Yields the ranges that no span contains. */
  *gaps(): Generator<KeyRange> {
    let from = "";
    for (const { start, end } of this.#spans) {
      if (end !== undefined && end <= start) continue;
      yield { start: from, end: start };
      if (end === undefined) return;
      from = end;
    }
    yield { start: from, end: undefined };
  }

  /**
   * Whether the spans contain every possible key of `range`. If the range is empty, only its start
   * counts, as in etcd.
   */
  covers({ start, end }: KeyRange): boolean {
    let low = 0;
    let high = this.#spans.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const span = this.#spans[middle];
      if (span && span.start <= start) low = middle + 1;
      else high = middle;
    }
    const span = this.#spans[low - 1];
    if (!span) return false;
    if (span.end === undefined) return true;
    return start < span.end && end !== undefined && end <= span.end;
  }
}

/** Returns the later of two range ends. Undefined means the end of the key space. */
function laterEnd(a: string | undefined, b: string | undefined): string | undefined {
  if (a === undefined || b === undefined) return undefined;
  return a > b ? a : b;
}
