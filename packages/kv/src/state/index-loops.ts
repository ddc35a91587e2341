/** The background work on stored data that no request waits for: merges of the index, and verification. */
import type { Logger } from "@sagong/base";
import type { StateMedium } from "../backend/state-medium.ts";
import type { JobThread } from "../mvcc/job-host.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import { BackgroundLoop, type LoopParts } from "./background-loop.ts";

interface IndexLoopOptions extends LoopParts {
  readonly store: MvccStore;
  readonly medium: Pick<StateMedium, "backlogBytes">;
  readonly jobThread?: JobThread | undefined;
  readonly logger: Logger;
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
  const { store, medium, jobThread: thread, clock } = options;
  const offload = thread && { thread, wake: () => loop.wake() };
  let pausedMs = Number.NEGATIVE_INFINITY;
  const loop: BackgroundLoop = new BackgroundLoop(options, function* (pause) {
    while (store.isMerging) {
      // Every applied entry wakes this loop, but the pause for requests must still be kept.
      const isDue = clock.monotonicMs() - pausedMs >= MERGE_PAUSE_MS;
      if (isDue && medium.backlogBytes <= BACKLOG_BYTES_MAX) {
        if (!store.mergeStep(MERGE_SLICE_BYTES, offload)) return;
        pausedMs = clock.monotonicMs();
      }
      yield pause(MERGE_PAUSE_MS);
    }
  });
  return loop;
}

/** Reads the data that the start has not verified, once. Damage stops the member. */
export function createVerifyLoop(options: IndexLoopOptions): BackgroundLoop {
  const { store, jobThread: thread, logger } = options;
  return new BackgroundLoop(options, function* (pause) {
    for (const steps = store.verify(VERIFY_SLICE_BYTES, thread); !store.isVerified;) {
      const step = store.phase.is("idle") ? steps.next() : undefined;
      if (step?.done) logger.info("all stored data verified");
      else yield Promise.all([step?.value, pause(VERIFY_PAUSE_MS)]);
    }
  });
}
