import { type Clock, delay, errorText } from "@sagong/base";
import { ClusterService, isEtcdError } from "@sagong/kv/client";
import type { ClusterLayout } from "../layout/layout.ts";
import { connectStoreAdmin } from "../layout/store-administrator.ts";
import { storeTitle } from "./store-title.ts";

const ANSWER_MS = 20_000;
const RETRY_MS = 50;

/** Asks this machine's running member for the size of the store. This needs no leader. */
export async function readStoreTitle(
  { members, storePkiDir }: ClusterLayout,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<string> {
  const urls = members.map(({ secureClientUrl }) => secureClientUrl);
  const store = connectStoreAdmin(urls, { storePkiDir, clock });
  const deadlineMs = clock.monotonicMs() + ANSWER_MS;
  const count = async (): Promise<number> => {
    try {
      const options = { signal, timeoutMs: ANSWER_MS };
      return (await store.call(ClusterService.methods.memberList, { linearizable: false }, options))
        .members.length;
    } catch (error) {
      // A new member refuses the request until it has applied its own promotion.
      if (!isEtcdError(error, "notSupportedForLearner") || clock.monotonicMs() > deadlineMs)
        throw error;
      await delay(clock, RETRY_MS, signal);
      return count();
    }
  };
  try {
    return storeTitle(await count());
  } catch (error) {
    signal.throwIfAborted();
    return `Store (members unknown: ${errorText(error)})`;
  } finally {
    await store.close();
  }
}
