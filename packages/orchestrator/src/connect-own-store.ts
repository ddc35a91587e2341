import { realClock } from "@sagong/base/real";
import { createEtcdClient } from "@sagong/kv/client";
import { connectStore } from "./client/store/connect-store.js";
import type { StoreClient } from "./client/store/store-client.js";
import type { InProcessRun } from "./run/run-in-process.js";

/**
 * The client of the program that has started a cluster. It cannot see or delete the control plane's
 * keys. But its `compact()` has all rights, because tests let versions of objects expire with it.
 */
export function connectOwnStore({ clientUrls, storeChannels }: InProcessRun): StoreClient {
  const store = connectStore({ endpoints: clientUrls });
  store.compact = async (revision, options) => {
    const owner = createEtcdClient({ channels: storeChannels() }, { clock: realClock() });
    try {
      await owner.compact({ revision }, options);
    } finally {
      await owner.close();
    }
  };
  return store;
}
