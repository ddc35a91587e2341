/**
 * Watches all keys of an etcd, and asks for fragments only if a response is too large without them.
 * etcd computes the size of a fragment again for each event that it adds. For a deletion of 100,000
 * keys, that can take it minutes.
 */
import { RpcError, StatusCode } from "@sagong/rpc";
import type { EtcdClient, WatchBatch } from "../client/etcd-client.ts";

/** The `maxResponseBytes` of the client that `watchAllKeys` uses. */
export const RESPONSE_BYTES_MAX: number = 64 * 1024 * 1024;
/** etcd sends at most this many revisions in one response. */
const RESPONSE_REVISIONS_MAX = 1_000;
export const ALL: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } = {
  key: new Uint8Array(1),
  rangeEnd: new Uint8Array(1),
};

/** Yields whole revisions. Each new connection repeats the last revision of the one before. */
export async function* watchAllKeys(
  client: Pick<EtcdClient, "watch">,
  startRevision: number,
  signal: AbortSignal,
): AsyncGenerator<WatchBatch> {
  // etcd before 3.4.34 and 3.5.16 may omit deletions from a watch that starts at the compacted
  // revision. With `repeatsLast`, the first new revision of a resumed watch is always later.
  const spec = { ...ALL, repeatsLast: true, signal };
  let last = startRevision;
  let fragmentsUntil = 0;
  for (;;) {
    const fragment = last < fragmentsUntil;
    try {
      for await (const batch of client.watch({ ...spec, startRevision: last, fragment })) {
        last = batch.revision;
        yield batch;
        if (fragment && last >= fragmentsUntil) break;
      }
    } catch (error) {
      const isTooLarge = error instanceof RpcError && error.code === StatusCode.resourceExhausted;
      if (fragment || !isTooLarge) throw error;
      fragmentsUntil = last + RESPONSE_REVISIONS_MAX;
    }
    if (signal.aborted) return;
  }
}
