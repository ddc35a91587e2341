/**
 * Starts the background work: cleaning up after compactions, merging and verifying the index,
 * serving lagging watchers, and dropping old changes from memory.
 */
import type { Timer } from "@sagong/base";
import { END_OF_TURN } from "../mvcc/steps.ts";
import { BackgroundLoop } from "../state/background-loop.ts";
import { createCompactionLoop } from "../state/compaction-loop.ts";
import { createMergeLoop, createVerifyLoop } from "../state/index-loops.ts";
import type { MemberContext } from "./surroundings.ts";

export interface BackgroundTasks {
  readonly compaction: BackgroundLoop;
  readonly catchUp: BackgroundLoop;
  /** Called after each batch of entries. */
  onApplied(): void;
  close(): void;
}

/** Retry delay for a lagging watcher that is blocked (10 ms in etcd). */
const CATCH_UP_PAUSE_MS = 10;
/**
 * Minimum time for which changes are kept in memory for watchers that lag behind. Slower watchers
 * read them from the store.
 */
const RECENT_MS = 10_000;

export function openBackground(context: MemberContext): BackgroundTasks {
  const { state, clock, metrics, onFatal } = context;
  const { store, watchable } = state;
  const parts = { ...state, ...context, onError: onFatal };
  const merges = createMergeLoop(parts);
  const verification = createVerifyLoop(parts);
  const wakeMerges = (): void => {
    if (store.isMerging) merges.wake();
  };
  wakeMerges();
  if (!store.isVerified) verification.wake();
  const compaction = createCompactionLoop({
    ...parts,
    onFinished: (tookMs) => {
      metrics.compactionMs.observe(tookMs);
      metrics.lastCompaction.set(Math.floor(clock.wallMs() / 1_000));
    },
    onSlice: (tookMs) => {
      metrics.compactionPauseMs.observe(tookMs);
      wakeMerges();
    },
  });
  const catchUp = new BackgroundLoop(parts, function* (pause) {
    while (watchable.hasUnsynced)
      yield watchable.syncWatchers() ? END_OF_TURN : pause(CATCH_UP_PAUSE_MS);
  });
  const wakeReaders = (): void => {
    if (watchable.hasUnsynced) catchUp.wake();
    if (store.wantsCleanUp) compaction.wake();
  };
  store.reads.onGateOpened = wakeReaders;
  let expiry: Timer;
  const expire = (): void => {
    watchable.expireRecent();
    expiry = clock.schedule(RECENT_MS, expire);
  };
  expire();
  return {
    compaction,
    catchUp,
    onApplied: () => {
      wakeReaders();
      wakeMerges();
    },
    close: () => {
      expiry.cancel();
      compaction.close();
      merges.close();
      verification.close();
      catchUp.close();
    },
  };
}
