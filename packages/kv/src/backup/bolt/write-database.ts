/**
 * Writes a whole bbolt file as a stream: the meta pages, an empty freelist, the buckets, and
 * finally the root bucket, which lists all other buckets. The first pages refer to the positions of
 * the last pages. Therefore all pairs are read twice: once for their lengths (`planDatabase`), and
 * once for their bytes. Memory holds one page for each level and one batch of pairs.
 */
import { assert, encodeUtf8 } from "@sagong/base";
import { metaPage } from "./meta-page.ts";
import {
  bucketValue,
  ELEMENT_BUCKET,
  emptyBucketValue,
  PAGE_BYTES,
  PAGE_FREELIST,
  viewOf,
  writePageHead,
} from "./page-format.ts";
import { TreeWriter } from "./tree-writer.ts";

export type Pair = readonly [key: Uint8Array, value: Uint8Array];

export interface BucketSource {
  readonly name: string;
  /** Returns all pairs in the order of their keys, in batches. Every call must return the same pairs. */
  readonly pairs: () => AsyncIterable<readonly Pair[]> | Iterable<readonly Pair[]>;
}

interface DatabasePlan {
  readonly sizeBytes: number;
  readonly root: number;
  readonly pages: number;
}

const FREELIST_PAGE = 2;
const FIRST_PAGE = 3;

/** `buckets` must be sorted by name. */
export async function planDatabase(buckets: readonly BucketSource[]): Promise<DatabasePlan> {
  const trees = writeTrees(buckets, undefined);
  for (;;) {
    const step = await trees.next();
    if (step.done) return { ...step.value, sizeBytes: step.value.pages * PAGE_BYTES };
  }
}

/** Yields `plan.sizeBytes` bytes in total, as whole pages. */
export async function* writeDatabase(
  buckets: readonly BucketSource[],
  plan: DatabasePlan,
): AsyncGenerator<Uint8Array> {
  const { root, pages } = plan;
  const meta = { pageBytes: PAGE_BYTES, root, freelist: FREELIST_PAGE, pages };
  // The next transaction of bbolt will overwrite the older meta page.
  yield metaPage(0, { ...meta, transaction: 2 });
  yield metaPage(1, { ...meta, transaction: 1 });
  const freelist = new Uint8Array(PAGE_BYTES);
  const head = { id: FREELIST_PAGE, flags: PAGE_FREELIST, count: 0, overflow: 0 };
  writePageHead(viewOf(freelist), head);
  yield freelist;
  const written: Uint8Array[] = [];
  const trees = writeTrees(buckets, (page) => appendJoined(written, page));
  for (;;) {
    const step = await trees.next();
    yield* written.splice(0);
    if (!step.done) continue;
    const isPlanned = step.value.pages === pages && step.value.root === root;
    assert(isPlanned, "A bucket gives the same pairs each time");
    return;
  }
}

/** Joins pages that are adjacent in memory, so that fewer parts pass through the generators. */
function appendJoined(parts: Uint8Array[], page: Uint8Array): void {
  const last = parts.at(-1);
  if (last?.buffer === page.buffer && last.byteOffset + last.length === page.byteOffset) {
    parts[parts.length - 1] = new Uint8Array(
      last.buffer,
      last.byteOffset,
      last.length + page.length,
    );
  } else parts.push(page);
}

/** Yields after each batch, so that the caller can send its pages. */
async function* writeTrees(
  buckets: readonly BucketSource[],
  emit: ((page: Uint8Array) => void) | undefined,
): AsyncGenerator<undefined, Omit<DatabasePlan, "sizeBytes">> {
  const options = emit ? { emit } : {};
  const names: Pair[] = [];
  let firstPage = FIRST_PAGE;
  for (const { name, pairs } of buckets) {
    const tree = new TreeWriter({ firstPage, ...options });
    for await (const batch of pairs()) {
      for (const [key, value] of batch) tree.add(key, value);
      yield undefined;
    }
    const root = tree.finish();
    names.push([encodeUtf8(name), root === undefined ? emptyBucketValue() : bucketValue(root)]);
    firstPage = tree.nextPage;
  }
  const top = new TreeWriter({ firstPage, elementFlags: ELEMENT_BUCKET, ...options });
  for (const [name, value] of names) top.add(name, value);
  const root = top.finish();
  assert(root !== undefined, "A database has a bucket");
  return { root, pages: top.nextPage };
}
