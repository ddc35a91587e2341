/** The background work on stored data that no request waits for: merges of the index, and verification. */
import type { Clock, Logger } from "@sagong/base";
import type { StateMedium } from "../backend/state-medium.js";
import type { JobThread } from "../mvcc/job-host.js";
import type { MvccStore } from "../mvcc/mvcc-store.js";
import { BackgroundLoop, type StepOutcome } from "./background-loop.js";

interface IndexLoopOptions {
  readonly store: MvccStore;
  readonly medium: Pick<StateMedium, "commit" | "backlogBytes">;
  readonly machine: { readonly replacement: Promise<void> | undefined };
  readonly jobThread?: JobThread | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly defer: (callback: () => void) => void;
  readonly onError: (error: unknown) => void;
}

/** A slice on this thread merges this much, which takes about 1 ms. A pause for requests follows. */
const MERGE_SLICE_BYTES = 128 * 1024;
const MERGE_PAUSE_MS = 4;
/** Merges pause while this much data waits for the disk. */
const BACKLOG_BYTES_MAX = 32 * 1024 * 1024;
/** The verification reads 4 MiB of blocks per second, so that it takes little from the requests. */
const VERIFY_SLICE_BYTES = 128 * 1024;
const VERIFY_PAUSE_MS = 32;

export function createMergeLoop(options: IndexLoopOptions): BackgroundLoop {
  const { store, medium, machine, jobThread: thread, clock } = options;
  const offload = thread && { thread, wake: () => loop.wake() };
  let pausedMs = Number.NEGATIVE_INFINITY;
  const step = (): StepOutcome => {
    if (!store.isMerging) return "idle";
    // Every applied entry wakes this loop, but the pause for requests must still be kept.
    if (clock.monotonicMs() - pausedMs < MERGE_PAUSE_MS) return "later";
    if (machine.replacement || medium.backlogBytes > BACKLOG_BYTES_MAX) return "later";
    const hasWork = store.mergeStep(MERGE_SLICE_BYTES, offload);
    if (store.isReadable) medium.commit();
    if (!hasWork) return "idle";
    pausedMs = clock.monotonicMs();
    return "later";
  };
  const loop: BackgroundLoop = new BackgroundLoop({ ...options, pauseMs: MERGE_PAUSE_MS, step });
  return loop;
}

/** Reads the data that the start has not verified, once. Damage stops the member. */
export function createVerifyLoop(options: IndexLoopOptions): BackgroundLoop {
  const { store, jobThread: thread, logger } = options;
  // An answer waits for the next slice, which keeps the pace.
  const offload = thread && { thread, wake: () => {} };
  const step = (): StepOutcome => {
    if (store.isVerified) return "idle";
    if (!store.isReadable || !store.verifyStep(VERIFY_SLICE_BYTES, offload)) return "later";
    logger.info("all stored data verified");
    return "idle";
  };
  return new BackgroundLoop({ ...options, pauseMs: VERIFY_PAUSE_MS, step });
}
