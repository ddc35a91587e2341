/**
 * The work of the leader of a following store. Three loops run side by side, and each starts again
 * after a failure:
 *
 * - the replay of revisions, from a watch of the source;
 * - a poll for compactions, leases and users, which also restarts a watch that has stalled;
 * - the comparison of the hashes.
 */
import { errorText, type Logger, sleep } from "@sagong/base";
import { compareWithSource, copyCompaction } from "./compare-with-source.ts";
import { copyRecords } from "./copy-records.ts";
import type { Copy } from "./copy.ts";
import { LostSourceError } from "./lost-source-error.ts";
import { replayRevisions } from "./replay-revisions.ts";

interface KeepCurrentOptions {
  readonly logger: Logger;
  /** 0 disables the comparison. */
  readonly compareIntervalMs: number;
  /** Receives the last failure of each loop, by the loop's name, until the loop succeeds. */
  readonly problems: Map<string, string>;
  readonly onLost: (error: LostSourceError) => void;
  readonly signal: AbortSignal;
}

const POLL_MS = 2_000;
const REPLAY_RETRY_MS = 200;
/**
 * The watch is opened again if the source is ahead and no revision has arrived for this time. The
 * time then doubles, because a large revision may need longer.
 */
const STALL_MS = 15_000;
const STALL_MS_MAX = 16 * 60_000;
const REPLAY = "copy revisions";

/** Resolves after `signal` is aborted. Never rejects. */
export async function keepCurrent(copy: Copy, options: KeepCurrentOptions): Promise<void> {
  const { store, source, clock } = copy;
  const { signal, logger, compareIntervalMs, problems } = options;
  let replay = new AbortController();
  signal.addEventListener("abort", () => replay.abort(signal.reason), { once: true });
  let progress = { revision: 0, atMs: 0, stallMs: STALL_MS };
  const poll = async (): Promise<void> => {
    const own = store.revision;
    const isBehind = (await copy.sourceRevision(signal)) > own;
    const nowMs = clock.monotonicMs();
    if (!isBehind || store.revision > progress.revision) {
      progress = { revision: store.revision, atMs: nowMs, stallMs: STALL_MS };
      problems.delete(REPLAY);
    } else if (nowMs - progress.atMs > progress.stallMs) {
      const stallMs = Math.min(2 * progress.stallMs, STALL_MS_MAX);
      progress = { revision: store.revision, atMs: nowMs, stallMs };
      replay.abort(new Error(`etcd has sent no revision after ${store.revision}`));
    }
    await copyCompaction(copy, await source.compactRevision(store.compactRevision, signal));
    await copyRecords(copy, "changes", signal);
  };
  const replayOnce = async (): Promise<void> => {
    replay = new AbortController();
    await replayRevisions(copy, replay);
  };
  const compare = async (): Promise<void> => {
    const { revision, hash } = await compareWithSource(copy, signal);
    logger.info("the store has the same keys as the followed etcd", { revision, hash });
  };
  const repeat = async (
    name: string,
    pauseMs: number,
    work: () => Promise<void>,
  ): Promise<void> => {
    while (!signal.aborted) {
      await attempt(name, work, options);
      await sleep(clock, pauseMs, signal);
    }
  };
  logger.info("following an etcd", { from: source.urls.join(","), revision: store.revision });
  await Promise.all([
    repeat(REPLAY, REPLAY_RETRY_MS, replayOnce),
    repeat("copy leases, users and compactions", POLL_MS, poll),
    compareIntervalMs > 0 ? repeat("compare keys", compareIntervalMs, compare) : undefined,
  ]);
  problems.clear();
}

/** Logs a failure only if it differs from the last one. */
async function attempt(
  name: string,
  work: () => Promise<void>,
  { logger, problems, onLost, signal }: KeepCurrentOptions,
): Promise<void> {
  try {
    await work();
    problems.delete(name);
  } catch (error) {
    if (signal.aborted) return;
    if (error instanceof LostSourceError) return onLost(error);
    const problem = `failed to ${name}: ${errorText(error)}`;
    if (problems.get(name) !== problem) logger.warn(`following an etcd: ${problem}`);
    problems.set(name, problem);
  }
}
