/**
 * The state machine of raft. It passes committed entries to the applier, and the results to the
 * backend, the watchers and the waiting proposals. It defines the order of these steps and writes
 * the applied mark. The applier defines the effect of a request.
 *
 *     entry ─▶ proposals ─▶ requests ─▶ apply ─▶ watchers    one at a time
 *     batch done ─▶ applied mark ─▶ commit (one batch) ─▶ results to proposals ─▶ waiting reads
 *
 * S1 the applied mark is in the same backend batch as the data that it describes. So a replay after
 *    a crash at any point leads to the same state.
 * S2 a proposal gets its result only after its batch was committed to the backend.
 * S3 an entry at or below the applied index is not applied again. An entry is applied as a whole:
 *    no backend batch ends within one.
 * S4 a long batch pauses after each slice, and for a slow disk. Meanwhile, the applied index stays that
 *    of the previous batch, and no background work commits (mvcc/store-phase.ts). No result depends on
 *    the places of the pauses.
 */
import { AssertionError, type Clock, type Logger } from "@sagong/base";
import {
  type ConfState,
  type Entry,
  proposalsOf,
  type SnapshotMetadata,
  type StateMachine,
  type StateMachineSnapshot,
} from "@sagong/raft";
import type { Applier, ApplyResult } from "../apply/applier.ts";
import { lookUpRequest } from "../apply/look-ups.ts";
import type { AuthStore } from "../auth/auth-store.ts";
import type { StateMedium } from "../backend/state-medium.ts";
import type { Membership } from "../cluster/membership.ts";
import {
  AppliedMark,
  type InternalRequest,
  type MemberChange,
  RequestBatch,
} from "../gen/store.ts";
import { Lessor } from "../lease/lessor.ts";
import { APPLIED_MARK_KEY } from "../mvcc/backend.ts";
import { BLOCKS_CHECK_KEY } from "../mvcc/blocks-check.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { readMark } from "../mvcc/open-store.ts";
import { sealValue } from "../mvcc/checksummed-value.ts";
import { isSteps, type Steps, type Wait } from "../mvcc/steps.ts";
import { WorkBudget } from "../mvcc/work-budget.ts";
import type { WatchableStore } from "../watch/watchable-store.ts";
import { type LoadedState, loadState } from "./load-state.ts";

export interface KvStateMachineParts {
  readonly medium: StateMedium;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly auth: AuthStore;
  readonly applier: Applier;
  readonly watchable: WatchableStore;
  readonly membership: Membership;
  readonly jobThread?: JobThread | undefined;
  readonly clock: Clock;
  readonly logger?: Logger | undefined;
}

/** Observes applied entries. All methods are synchronous and must not throw. */
interface ApplyObserver {
  /**
   * Receives the results of the requests that `memberId` proposed, in order. Their sequence numbers
   * start at `firstSequence`.
   */
  onResults(
    proposal: { readonly memberId: bigint; readonly firstSequence: number },
    results: readonly ApplyResult[],
  ): void;
  /**
   * Called when the cluster's members or their URLs have changed. `changes` is empty if a snapshot
   * contained the change.
   */
  onMembers(changes: readonly MemberChange[]): void;
  /** Called after each request, with the time that it took. */
  onRequest?(request: InternalRequest, result: ApplyResult, seconds: number): void;
  /** Called before `onApplied` if a snapshot has replaced the entries up to one of `term`. */
  onSnapshot?(term: number): void;
  /** Called after each batch. `index` is that of the last entry. */
  onApplied(index: number): void;
}

interface AppliedBatch {
  readonly proposals: RequestBatch[];
  /** The results of each proposal's requests. */
  readonly results: ApplyResult[][];
  readonly changes: MemberChange[];
}

/**
 * Maximum size of the data that waits for the backend. Above it, the member accepts no new requests
 * until the disk has caught up. Committed entries are still applied, because applying must be
 * deterministic.
 */
export const BACKLOG_BYTES_MAX: number = 256 * 1024 * 1024;

/** A batch of entries that takes longer to apply is counted as slow, as in etcd. */
const SLOW_APPLY_MS = 100;
/** A slice ends after this time, whatever its cost. Ordinary batches take less. */
const SLICE_MS = 20;

export class KvStateMachine implements StateMachine {
  readonly #parts: KvStateMachineParts;
  #observer: ApplyObserver | undefined;
  #index: number;
  #term: number;
  #slowApplies = 0;
  #pendingRead: Wait | undefined;
  #lastSliceMs = Number.NEGATIVE_INFINITY;

  private constructor(parts: KvStateMachineParts, mark: AppliedMark) {
    this.#parts = parts;
    this.#index = mark.index;
    this.#term = mark.term;
    parts.applier.declarations.load(mark);
  }

  /** Rejects if the database is damaged. */
  static async open(parts: KvStateMachineParts): Promise<KvStateMachine> {
    const loaded = await loadState({ ...parts, limits: parts.store.limits, verifies: "if small" });
    parts.store.restoreState(loaded.mark, loaded);
    return new KvStateMachine(parts, loaded.mark);
  }

  /** Call it before raft starts. Nothing is applied until then. */
  observe(observer: ApplyObserver): void {
    this.#observer = observer;
  }

  get appliedIndex(): number {
    return this.#index;
  }

  /** Number of batches that took long to apply, since this member started. */
  get slowApplies(): number {
    return this.#slowApplies;
  }

  get appliedTerm(): number {
    return this.#term;
  }

  get confState(): ConfState {
    return this.#parts.membership.confState;
  }

  get isPaused(): boolean {
    return this.#parts.store.phase.is("applying");
  }

  /** The time at which entries, or a slice of them, were last applied. */
  get lastSliceMs(): number {
    return this.#lastSliceMs;
  }

  get pendingRead(): Wait | undefined {
    return this.#pendingRead;
  }

  prepare(entries: readonly Entry[]): Promise<void> | undefined {
    const { store } = this.#parts;
    if (!store.reads.isSlow) return undefined;
    const requests = entries
      .flatMap((entry) => Array.from(proposalsOf(entry)))
      .flatMap((proposal) => RequestBatch.decode(proposal).requests);
    const lookUp = (): void => {
      for (const request of requests) lookUpRequest(store, request);
    };
    // Urgent, because all later writes and linearizable reads wait for these entries.
    return store.reads.readAhead(lookUp, true);
  }

  apply(entries: readonly Entry[]): void {
    this.#parts.store.phase.beginBatch(this.#applyBatch(entries));
    this.resume();
  }

  resume(): void {
    const { store, watchable, clock } = this.#parts;
    try {
      this.#lastSliceMs = clock.monotonicMs();
      const budget = new WorkBudget(store, { clock, timeMs: SLICE_MS });
      store.reads.isUrgent = true;
      this.#pendingRead = store.phase.continueBatch(budget);
      store.reads.isUrgent = false;
      if (!this.isPaused) return;
      store.pauseBatch();
      watchable.flush();
    } catch (error) {
      // Background work must not commit the part of the batch that was written (S1).
      store.phase.fail(error);
      throw error;
    }
  }

  *#applyBatch(entries: readonly Entry[]): Steps<void, Wait> {
    const { store, applier, watchable, membership, clock } = this.#parts;
    const startedMs = clock.monotonicMs();
    const applied: AppliedBatch = { proposals: [], results: [], changes: [] };
    let index = this.#index;
    let term = this.#term;
    for (const entry of entries) {
      if (entry.index <= index) continue;
      if (entry.index !== index + 1) {
        throw new AssertionError(
          `Cannot apply entry ${entry.index}: ${index} is applied, expected the next one`,
        );
      }
      ({ index, term } = entry);
      if (entry.kind === "conf-change") applied.changes.push(membership.applyChange(entry));
      // The entry with which a leader begins its term contains no proposals (Raft §8).
      for (const proposal of proposalsOf(entry)) {
        const batch = RequestBatch.decode(proposal);
        const results: ApplyResult[] = [];
        const { requests } = batch;
        const lookUp = (at: number): void => lookUpRequest(store, requests[at] as InternalRequest); // In range.
        for (const request of requests) {
          // `prepare` has not covered everything if the batch is large, or the disk has only now become slow.
          yield store.reads.readAheadFrom(results.length, requests.length, lookUp) ?? 0;
          const nowMs = clock.monotonicMs();
          const before = store.revision;
          const work = applier.apply(request, { term, index, nowMs });
          const result = isSteps(work) ? yield* work : work;
          if ("changes" in result && result.revision > before) {
            watchable.notify(result.changes, result.revision);
          }
          this.#observer?.onRequest?.(request, result, (clock.monotonicMs() - nowMs) / 1_000);
          results.push(result);
        }
        applied.proposals.push(batch);
        applied.results.push(results);
      }
    }
    this.#index = index;
    this.#term = term;
    this.#commitBatch(applied);
    if (clock.monotonicMs() - startedMs > SLOW_APPLY_MS) this.#slowApplies++;
  }

  #commitBatch({ proposals, results, changes }: AppliedBatch): void {
    const { medium, store } = this.#parts;
    store.reads.isUrgent = false; // The observer starts the reads of clients.
    store.endBatch();
    const { revision, compactRevision } = store;
    const { declarations } = this.#parts.applier;
    const mark = {
      index: this.#index,
      term: this.#term,
      revision,
      compactRevision,
      leasesCheck: this.#parts.lessor.check,
      firstCheckpointTerm: this.#parts.lessor.firstCheckpointTerm,
      authCheck: this.#parts.auth.check,
      alarms: declarations.alarms,
      downgradeTarget: declarations.downgradeTarget,
      damaged: declarations.damaged,
      follow: declarations.follow,
      backup: declarations.backup,
    };
    // Written even if the batch contains no blocks, so that missing earlier blocks are detected.
    medium.put(BLOCKS_CHECK_KEY, store.log.check.encode());
    medium.put(APPLIED_MARK_KEY, sealValue(APPLIED_MARK_KEY, AppliedMark.encode(mark)));
    store.phase.commitBatch();
    for (const [i, batch] of proposals.entries())
      this.#observer?.onResults(batch, results[i] ?? []);
    if (changes.length > 0) this.#observer?.onMembers(changes);
    this.#observer?.onApplied(this.#index);
    this.#parts.watchable.flush();
    store.afterCommit();
  }

  async flush(): Promise<number> {
    const index = this.#index;
    await this.#parts.medium.flush();
    return index;
  }

  async openSnapshot(): Promise<StateMachineSnapshot> {
    const snapshot = await this.#parts.medium.openSnapshot();
    const { index, term } = snapshot.mark ? readMark(snapshot.mark) : { index: 0, term: 0 };
    const confState = this.#parts.membership.confStateIn(snapshot.group);
    return { index, term, confState, chunks: snapshot.chunks, close: () => snapshot.close() };
  }

  async installSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
    onWhole: () => Promise<void> = () => Promise.resolve(),
  ): Promise<void> {
    const { medium, store, lessor, auth, watchable, membership, applier } = this.#parts;
    let next: LoadedState & LoadedParts;
    try {
      await medium.installSnapshot(chunks, {
        // Until the snapshot has replaced the database, readers use the old state.
        inspect: async (snapshot) => {
          checkMark((await this.#loadAside(snapshot, "always")).mark, metadata);
          await onWhole();
        },
        beforeSwap: () => store.phase.beginReplacement(),
      });
      next = await this.#loadAside(medium, "never");
    } catch (error) {
      if (store.phase.is("replacing")) store.phase.fail(error);
      throw error;
    }
    store.restoreState(next.mark, { data: next.data, isVerified: true }); // By `inspect`.
    lessor.adopt(next.lessor);
    auth.adopt(next.auth);
    membership.adopt(next.membership);
    applier.declarations.load(next.mark);
    this.#index = metadata.index;
    this.#term = metadata.term;
    store.phase.endReplacement();
    watchable.resyncAll();
    this.#observer?.onSnapshot?.(metadata.term);
    this.#observer?.onMembers([]);
    this.#observer?.onApplied(this.#index);
  }

  /** Loads a state without changing the one that is served. */
  async #loadAside(
    medium: StateMedium,
    verifies: "always" | "never",
  ): Promise<LoadedState & LoadedParts> {
    const { store, auth, membership } = this.#parts;
    const parts = {
      lessor: new Lessor(),
      auth: auth.createEmpty(),
      membership: membership.createEmpty(),
    };
    const options = { ...this.#parts, ...parts, medium, limits: store.limits, verifies };
    return { ...parts, ...(await loadState(options)) };
  }
}

type LoadedParts = Pick<KvStateMachineParts, "lessor" | "auth" | "membership">;

function checkMark(mark: AppliedMark, { index, term }: SnapshotMetadata): void {
  if (mark.index === index && mark.term === term) return;
  throw new RangeError(
    `the image is of index ${mark.index} and term ${mark.term}, expected ${index} and ${term}`,
  );
}
