/** The background work on stored data that no request waits for: merges of the index, and verification. */
import type { Clock, Logger } from "@sagong/base";
import type { StateMedium } from "../backend/state-medium.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";
import { BackgroundLoop, type StepOutcome } from "./background-loop.js";

interface IndexLoopOptions {
  readonly store: MvccStore;
  readonly medium: Pick<StateMedium, "commit" | "backlogBytes">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly defer: (callback: () => void) => void;
  readonly onError: (error: unknown) => void;
}

/** A slice merges this many entries, which takes about 2 ms. A pause for requests follows. */
const MERGE_SLICE_ENTRIES = 5_000;
const MERGE_PAUSE_MS = 4;
/** Merges pause while this much data waits for the disk. */
const BACKLOG_BYTES_MAX = 32 * 1024 * 1024;
/** The verification reads 4 MiB per second, so that it takes little from the requests. */
const VERIFY_SLICE_BYTES = 128 * 1024;
const VERIFY_PAUSE_MS = 32;

export function createMergeLoop(options: IndexLoopOptions): BackgroundLoop {
  const { store, medium, clock } = options;
  let pausedMs = Number.NEGATIVE_INFINITY;
  const step = (): StepOutcome => {
    if (!store.isMerging) return "idle";
    // Every applied entry wakes this loop, but the pause for requests must still be kept.
    if (clock.monotonicMs() - pausedMs < MERGE_PAUSE_MS) return "later";
    if (!store.isReadable || medium.backlogBytes > BACKLOG_BYTES_MAX) return "later";
    store.mergeStep(MERGE_SLICE_ENTRIES);
    medium.commit();
    pausedMs = clock.monotonicMs();
    return "later";
  };
  return new BackgroundLoop({ ...options, pauseMs: MERGE_PAUSE_MS, step });
}

/** Reads the data that the start has not verified, once. Damage stops the member. */
export function createVerifyLoop(options: IndexLoopOptions): BackgroundLoop {
  const { store, logger } = options;
  const step = (): StepOutcome => {
    if (store.isVerified) return "idle";
    if (!store.isReadable || !store.verifyStep(VERIFY_SLICE_BYTES)) return "later";
    logger.info("all stored data verified");
    return "idle";
  };
  return new BackgroundLoop({ ...options, pauseMs: VERIFY_PAUSE_MS, step });
}
