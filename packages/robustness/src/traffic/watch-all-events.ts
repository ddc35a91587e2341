/**
 * Watches all keys from the first revision to the last, with previous values, and switches members
 * if necessary. Other clients are checked against this watcher's events, which form the full
 * history. Compactions wait for this watcher (compaction-client.ts), so it can always resume where
 * it stopped. Only the compaction of another program can make it skip revisions.
 */
import { encodeUtf8 } from "@sagong/base";
import type { WatchResponse } from "@sagong/kv/client";
import { WatchCreateRequest } from "@sagong/kv/testing";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";
import { WatchStream } from "./watch-stream.ts";

const FIRST_REVISION = 1;
const RETRY_MS = 100;
const PROGRESS_MS = 500;

export async function watchAllEvents(run: TrafficRun): Promise<void> {
  const client = new TrafficClient("observer", run);
  let next = FIRST_REVISION;
  while (!run.isOver) {
    const request = WatchCreateRequest.create({
      key: encodeUtf8("\0"),
      rangeEnd: encodeUtf8("\0"),
      startRevision: next,
      prevKv: true,
      progressNotify: true,
    });
    const onResponse = (_: unknown, { events, canceled, compactRevision }: WatchResponse): void => {
      const last = events.at(-1)?.kv?.modRevision ?? 0;
      next = Math.max(next, last + 1);
      run.observedRevision = Math.max(run.observedRevision, last);
      if (!canceled) return;
      if (run.isShared) {
        next = Math.max(next, compactRevision + 1);
        return;
      }
      const text = `the observer's watch from ${next} was cancelled by ${client.member}: compacted at ${compactRevision}, which nobody asked for`;
      run.violations.push({ guarantee: "watch-resumable", text, atMs: run.nowMs });
    };
    await new WatchStream({
      client,
      requests: [request],
      progressMs: PROGRESS_MS,
      onResponse,
    }).read();
    client.switchMember();
    await run.sleep(RETRY_MS);
  }
  await client.close();
}
