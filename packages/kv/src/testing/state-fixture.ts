/** The whole state machine on an in-memory backend, with short methods for requests, for tests. */
import { encodeUtf8, VirtualClock } from "@sagong/base";
import { AnswerCursor } from "../apply/answer-cursor.ts";
import { Applier, type ApplyResult } from "../apply/applier.ts";
import { AuthStore } from "../auth/auth-store.ts";
import { MemoryBackend } from "../backend/memory-backend.ts";
import {
  CompactionRequest,
  DeleteRangeRequest,
  DeleteRangeResponse,
  LeaseGrantRequest,
  PutRequest,
  RangeRequest,
  type TxnRequest,
  TxnResponse,
} from "../gen/rpc.ts";
import { AppliedMark, InternalRequest, type Requester } from "../gen/store.ts";
import { Lessor } from "../lease/lessor.ts";
import { APPLIED_MARK_KEY, type Pair } from "../mvcc/backend.ts";
import { sealValue } from "../mvcc/checksummed-value.ts";
import { MvccStore } from "../mvcc/mvcc-store.ts";
import { StoreLoader } from "../mvcc/open-store.ts";
import { IndexBuilder, PREPARED_SPACES } from "../mvcc/index-builder.ts";
import { isSteps, runAll } from "../mvcc/steps.ts";
import type { StoreLimits } from "../mvcc/store-limits.ts";
import { TINY_LIMITS } from "./tiny-limits.ts";
import { WatchableStore, type WatchableStoreOptions } from "../watch/watchable-store.ts";

export const text = (value: string): Uint8Array => encodeUtf8(value);

/** Each request merges only one leaf, so that several merges are under way at once. */
const MERGED_BYTES = 1;

export class StateFixture {
  readonly backend: MemoryBackend = new MemoryBackend();
  readonly store: MvccStore;
  readonly lessor: Lessor = new Lessor();
  readonly auth: AuthStore = new AuthStore(this.backend);
  /** The members' attributes are not part of this fixture. */
  readonly members: { apply(): void } = { apply: () => {} };
  readonly applier: Applier;
  readonly watchable: WatchableStore;
  /** If true, watchers are notified at the end of a batch instead of after each request. */
  isBatching = false;

  constructor(
    watch: WatchableStoreOptions = { clock: new VirtualClock() },
    limits: Partial<StoreLimits> = TINY_LIMITS,
  ) {
    this.store = new MvccStore(this.backend, limits);
    this.applier = new Applier(this);
    this.watchable = new WatchableStore(this.store, watch);
  }

  /** Returns the pairs of the database, with an applied mark for the current state. */
  pairsWithMark(): readonly Pair[] {
    const { revision, compactRevision } = this.store;
    const mark = AppliedMark.create({ revision, compactRevision, leasesCheck: this.lessor.check });
    this.backend.put(APPLIED_MARK_KEY, sealValue(APPLIED_MARK_KEY, AppliedMark.encode(mark)));
    return this.backend.pairs();
  }

  /**
   * Returns the keys and leases that a restart would load from the database now. With `rebuilds`,
   * the restart builds the index from the blocks.
   */
  reopen({ rebuilds = false }: { readonly rebuilds?: boolean } = {}): StateFixture {
    const pairs = this.pairsWithMark();
    const next = new StateFixture(undefined, this.store.limits);
    for (const [file, bytes] of this.backend.indexFiles.sealed) {
      next.backend.indexFiles.sealed.set(file, bytes);
    }
    next.load(pairs, { rebuilds });
    return next;
  }

  /** Fills an empty fixture from the pairs of a database, like load-state.ts. */
  load(pairs: readonly Pair[], { rebuilds }: { readonly rebuilds: boolean }): void {
    const { backend, store, lessor } = this;
    for (const [key, value] of pairs) backend.put(key, value);
    backend.commit();
    const loader = new StoreLoader(backend, lessor, store.limits);
    loader.load(pairs);
    let data = rebuilds ? undefined : runAll(loader.openIndex());
    if (!data) {
      const builder = new IndexBuilder(backend, loader, store.limits);
      builder.prepare(pairs.filter(([key]) => PREPARED_SPACES.includes(key[0] ?? 0)));
      builder.addBlocks(backend.pairs());
      data = builder.finish();
    }
    loader.finish();
    store.restoreState(loader.mark, { data, isVerified: false });
  }

  apply(request: InternalRequest["request"], term = 1, requester?: Requester): ApplyResult {
    const internal = InternalRequest.create({ request, requester });
    const before = this.store.revision;
    const work = this.applier.apply(internal, { term, index: 1, nowMs: 0 });
    const result = isSteps(work) ? runAll(work) : work;
    if ("changes" in result && result.revision > before) {
      this.watchable.notify(result.changes, result.revision);
    }
    if (!this.isBatching) this.watchable.flush();
    if (this.store.index.recentShare >= 1) {
      this.backend.commit();
      this.store.afterCommit();
    }
    // Unlike `store.mergeStep`, this leaves the commits to the test.
    for (const { runSet } of [this.store.index, this.store.leases.index]) {
      runSet.mergeStep(MERGED_BYTES);
      runSet.finishMerge();
    }
    if ("error" in result) return result;
    const { response } = result;
    if (!("responses" in response) && !("prevKvs" in response)) return result;
    return { ...result, response: this.complete(response) };
  }

  /** Reads the postponed pairs of a response, as the member does. `between` is called between the steps. */
  complete(
    response: TxnResponse | DeleteRangeResponse,
    between?: () => void,
  ): TxnResponse | DeleteRangeResponse {
    const cursor = new AnswerCursor(this, response);
    while (!cursor.step()) between?.();
    const bytes = cursor.finish().toBytes();
    return "responses" in response ? TxnResponse.decode(bytes) : DeleteRangeResponse.decode(bytes);
  }

  put(key: string, value: string, more: Partial<PutRequest> = {}): ApplyResult {
    const request = PutRequest.create({ key: text(key), value: text(value), ...more });
    return this.apply({ kind: "put", value: request });
  }

  delete(key: string, rangeEnd = ""): ApplyResult {
    const request = DeleteRangeRequest.create({ key: text(key), rangeEnd: text(rangeEnd) });
    return this.apply({ kind: "deleteRange", value: request });
  }

  txn(value: TxnRequest): ApplyResult {
    return this.apply({ kind: "txn", value });
  }

  compact(revision: number): ApplyResult {
    return this.apply({ kind: "compact", value: CompactionRequest.create({ revision }) });
  }

  grant(id: bigint, ttl: number): ApplyResult {
    return this.apply({ kind: "leaseGrant", value: LeaseGrantRequest.create({ id, ttl }) });
  }

  /** Runs the whole clean-up of a compaction. */
  cleanUp(keysAStep = 3): void {
    while (!this.store.compactStep(keysAStep)) this.backend.commit();
  }

  hash(revision = 0): number {
    return runAll(this.store.hash(revision)).hash;
  }

  /** Returns etcd's hash. */
  hashKv(revision = 0): number {
    return runAll(this.store.hashKv(revision)).hash;
  }
}

export function rangeRequest(key: string, more: Partial<RangeRequest> = {}): RangeRequest {
  return RangeRequest.create({ key: text(key), ...more });
}
