/**
 * The pages of a bbolt database file. etcd keeps its state in such a file and exports it as a
 * snapshot. All numbers are little-endian. Each element holds the position of its bytes, relative
 * to the element.
 *
 *     page      id (8) | flags (2) | count (2) | overflow (4) | elements | bytes
 *     leaf      flags (4) | position (4) | key length (4) | value length (4)
 *     branch    position (4) | key length (4) | page (8)
 *     bucket    root page (8) | sequence (8), followed by its only page if the root is 0 (inline)
 *
 * Sources: page.go, bucket.go and db.go of bbolt.
 */

export const PAGE_BYTES = 4096;
export const PAGE_HEAD_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const BUCKET_BYTES = 16;

export const PAGE_BRANCH = 0x01;
export const PAGE_LEAF = 0x02;
export const PAGE_META = 0x04;
export const PAGE_FREELIST = 0x10;

/** Flag of a leaf element whose value is a bucket. */
export const ELEMENT_BUCKET = 0x01;

const TWO_32 = 2 ** 32;

export interface PageHead {
  readonly id: number;
  readonly flags: number;
  readonly count: number;
  /** Number of additional pages that belong to this page. */
  readonly overflow: number;
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function writePageHead(view: DataView, head: PageHead): void {
  setUint64(view, 0, head.id);
  view.setUint16(8, head.flags, true);
  view.setUint16(10, head.count, true);
  view.setUint32(12, head.overflow, true);
}

export function readPageHead(view: DataView): PageHead {
  return {
    id: getUint64(view, 0),
    flags: view.getUint16(8, true),
    count: view.getUint16(10, true),
    overflow: view.getUint32(12, true),
  };
}

/** Returns the value that a parent bucket stores for a child bucket that has its own pages. */
export function bucketValue(root: number): Uint8Array {
  const bytes = new Uint8Array(BUCKET_BYTES);
  setUint64(viewOf(bytes), 0, root);
  return bytes;
}

/**
 * Returns the value that a parent bucket stores for an empty child: an inline page without
 * elements.
 */
export function emptyBucketValue(): Uint8Array {
  const bytes = new Uint8Array(BUCKET_BYTES + PAGE_HEAD_BYTES);
  const page = viewOf(bytes.subarray(BUCKET_BYTES));
  writePageHead(page, { id: 0, flags: PAGE_LEAF, count: 0, overflow: 0 });
  return bytes;
}

/** Exact up to 2^53. Larger numbers are rounded, but they are far beyond the end of any file. */
export function getUint64(view: DataView, at: number): number {
  return view.getUint32(at + 4, true) * TWO_32 + view.getUint32(at, true);
}

export function setUint64(view: DataView, at: number, value: number): void {
  view.setUint32(at, value % TWO_32, true);
  view.setUint32(at + 4, Math.floor(value / TWO_32), true);
}
