/**
 * The first two pages of a bbolt file. Each locates the rest of the file as of one of the last two
 * transactions. Readers use the newest page that has a correct checksum.
 *
 *     magic (4) | version (4) | page size (4) | flags (4) | root page (8) | sequence (8)
 *     freelist page (8) | pages (8) | transaction (8) | FNV-1a of all before (8)
 */
import {
  getUint64,
  PAGE_BYTES,
  PAGE_HEAD_BYTES,
  PAGE_META,
  setUint64,
  viewOf,
  writePageHead,
} from "./page-format.ts";

export interface Meta {
  readonly pageBytes: number;
  /** Root page of the bucket that contains all other buckets. */
  readonly root: number;
  readonly freelist: number;
  /** Number of pages, which is also the id of the first page that was never used. */
  readonly pages: number;
  readonly transaction: number;
}

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const CHECKSUM_AT = 56;
export const META_BYTES = 64;

export function metaPage(id: 0 | 1, meta: Meta): Uint8Array {
  const page = new Uint8Array(PAGE_BYTES);
  writePageHead(viewOf(page), { id, flags: PAGE_META, count: 0, overflow: 0 });
  const bytes = page.subarray(PAGE_HEAD_BYTES, PAGE_HEAD_BYTES + META_BYTES);
  const view = viewOf(bytes);
  view.setUint32(0, MAGIC, true);
  view.setUint32(4, VERSION, true);
  view.setUint32(8, meta.pageBytes, true);
  setUint64(view, 16, meta.root);
  setUint64(view, 32, meta.freelist);
  setUint64(view, 40, meta.pages);
  setUint64(view, 48, meta.transaction);
  view.setBigUint64(CHECKSUM_AT, fnv1a(bytes.subarray(0, CHECKSUM_AT)), true);
  return page;
}

/**
 * `bytes` start after the page header. If the meta page is invalid, returns the reason as a string.
 */
export function readMeta(bytes: Uint8Array): Meta | string {
  if (bytes.length < META_BYTES) return `it has ${bytes.length} bytes, expected ${META_BYTES}`;
  const view = viewOf(bytes);
  const [magic, version] = [view.getUint32(0, true), view.getUint32(4, true)];
  if (magic !== MAGIC) return `it begins with ${hex(magic)}, expected ${hex(MAGIC)}`;
  if (version !== VERSION) return `it has format ${version}, expected ${VERSION}`;
  const stored = view.getBigUint64(CHECKSUM_AT, true);
  const actual = fnv1a(bytes.subarray(0, CHECKSUM_AT));
  if (stored !== actual) return `it has checksum ${hex(actual)}, expected ${hex(stored)}`;
  return {
    pageBytes: view.getUint32(8, true),
    root: getUint64(view, 16),
    freelist: getUint64(view, 32),
    pages: getUint64(view, 40),
    transaction: getUint64(view, 48),
  };
}

/** Computes the 64-bit FNV-1a hash. */
export function fnv1a(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}

function hex(value: number | bigint): string {
  return `0x${value.toString(16)}`;
}
