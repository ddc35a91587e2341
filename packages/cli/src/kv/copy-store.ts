/**
 * Copies a store into an empty store. Only etcd's API is used, so either store may be Sagong or
 * etcd. The keys are copied as of one revision, together with their leases. In the target,
 * revisions and history start afresh.
 */
import {
  type ClientCallOptions,
  type KeyValue,
  PutRequest,
  type RequestOp,
  type EtcdClient,
} from "@sagong/kv/client";

export interface CopyOptions {
  readonly from: EtcdClient;
  readonly to: EtcdClient;
  readonly call: ClientCallOptions;
  readonly onProgress: (progress: CopyProgress) => void;
}

export interface CopyProgress {
  readonly keys: number;
  readonly ofKeys: number;
  readonly leases: number;
  /** Revision of the source store. */
  readonly revision: number;
}

const OPEN_END = new Uint8Array(1);
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: OPEN_END };
/** Size of a page that is read and written at a time. Below the request limit of every etcd version. */
const PAGE_BYTES = 1024 * 1024;
const PAGE_KEYS_FIRST = 10;
/** The limit is small, because values may be larger on the next page. */
const PAGE_KEYS_MAX = 250;
/** Below etcd's default of --max-txn-ops. */
const WRITE_KEYS_MAX = 100;

/** Throws if `to` contains keys. */
export async function copyStore(options: CopyOptions): Promise<CopyProgress> {
  const { from, to, call, onProgress } = options;
  const there = await to.range({ ...EVERYTHING, countOnly: true }, call);
  if (there.count > 0) {
    throw new Error(`the target store has ${there.count} keys, expected an empty store`);
  }
  const leases = new CopiedLeases(options);
  const { leases: granted } = await from.leaseLeases(call);
  for (const { id } of granted) await leases.ensureLease(id);
  const { header, count: ofKeys } = await from.range({ ...EVERYTHING, countOnly: true }, call);
  const revision = header?.revision ?? 0;
  let keys = 0;
  let limit = PAGE_KEYS_FIRST;
  let key: Uint8Array = EVERYTHING.key;
  for (let more = true; more;) {
    const page = await from.range({ key, rangeEnd: OPEN_END, revision, limit }, call);
    const kept: KeyValue[] = [];
    for (const kv of page.kvs)
      if (kv.lease === 0n || (await leases.ensureLease(kv.lease))) kept.push(kv);
    for (const batch of batchesOf(kept)) await putBatch(to, batch, call);
    keys += kept.length;
    onProgress({ keys, ofKeys, leases: leases.count, revision });
    ({ more } = page);
    key = nextKey(page.kvs.at(-1)?.key ?? key);
    const isFull = sizeOf(page.kvs) > PAGE_BYTES / 2;
    limit = isFull ? Math.max(1, limit >> 1) : Math.min(PAGE_KEYS_MAX, 2 * limit);
  }
  return { keys, ofKeys, leases: leases.count, revision };
}

/**
 * Creates each lease in the target when a key first needs it. The lease keeps its id and gets its
 * full TTL.
 */
class CopiedLeases {
  readonly #options: CopyOptions;
  readonly #known = new Map<bigint, boolean>();
  count = 0;

  constructor(options: CopyOptions) {
    this.#options = options;
  }

  /**
   * Creates the lease if needed. Returns false if the lease and its keys have expired in the
   * meantime.
   */
  async ensureLease(id: bigint): Promise<boolean> {
    const known = this.#known.get(id);
    if (known !== undefined) return known;
    const { from, to, call } = this.#options;
    const { ttl, grantedTtl } = await from.leaseTimeToLive({ id }, call);
    const isThere = ttl >= 0;
    if (isThere) await to.leaseGrant({ id, ttl: grantedTtl }, call);
    this.#known.set(id, isThere);
    if (isThere) this.count++;
    return isThere;
  }
}

function* batchesOf(kvs: readonly KeyValue[]): Generator<readonly KeyValue[]> {
  let batch: KeyValue[] = [];
  let bytes = 0;
  for (const kv of kvs) {
    const size = sizeOf([kv]);
    if (batch.length >= WRITE_KEYS_MAX || (batch.length > 0 && bytes + size > PAGE_BYTES)) {
      yield batch;
      batch = [];
      bytes = 0;
    }
    batch.push(kv);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}

async function putBatch(
  to: EtcdClient,
  kvs: readonly KeyValue[],
  call: ClientCallOptions,
): Promise<void> {
  const puts = kvs.map(({ key, value, lease }) => PutRequest.create({ key, value, lease }));
  const [first] = puts;
  // A value of the maximum size would be too large within a transaction.
  if (first && puts.length === 1) {
    await to.put(first, call);
    return;
  }
  const success = puts.map((value): RequestOp => ({ request: { kind: "requestPut", value } }));
  await to.txn({ success }, call);
}

function sizeOf(kvs: readonly KeyValue[]): number {
  return kvs.reduce((bytes, { key, value }) => bytes + key.length + value.length, 0);
}

function nextKey(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
