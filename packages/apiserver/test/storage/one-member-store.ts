/** A store with a single member in the test's process. Its own client needs no socket. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { startStore, STORE_DEFAULTS, type StoreConfig, type StoreUrl } from "@sagong/kv";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import type { Channel } from "@sagong/rpc";

export interface OneMemberStore {
  readonly client: EtcdClient;
  readonly urls: readonly string[];
  /** Creates a channel for a separate client. */
  memoryChannel(): Channel;
  close(): Promise<void>;
}

export async function openOneMemberStore(): Promise<OneMemberStore> {
  const clock = realClock();
  const dataDir = await mkdtemp(join(tmpdir(), "sagong-storage-"));
  const config = oneMemberConfig(dataDir);
  const store = await startStore(config, { clock, logger: silentLogger, randomSeed: 1 });
  const client = createEtcdClient({ channels: [store.memoryChannel()] }, { clock });
  return {
    client,
    urls: store.clientUrls,
    memoryChannel: () => store.memoryChannel(),
    close: async () => {
      await client.close();
      await store.close();
      await rm(dataDir, { recursive: true, force: true });
    },
  };
}

export function oneMemberConfig(dataDir: string): StoreConfig {
  const anyPort: StoreUrl = { text: "http://127.0.0.1:0", host: "127.0.0.1", port: 0 };
  return {
    name: "m1",
    dataDir,
    listenClientUrls: [anyPort],
    advertiseClientUrls: [anyPort.text],
    listenPeerUrls: [anyPort],
    initialAdvertisePeerUrls: [anyPort.text],
    listenMetricsUrls: [],
    initialCluster: [{ name: "m1", peerUrls: [anyPort.text] }],
    initialClusterState: "new",
    initialClusterToken: "test",
    heartbeatIntervalMs: 20,
    electionTimeoutMs: 100,
    snapshotCount: STORE_DEFAULTS.snapshotCount,
    snapshotCatchUpEntries: STORE_DEFAULTS.snapshotCatchUpEntries,
    quotaBackendBytes: STORE_DEFAULTS.quotaBackendBytes,
    maxRequestBytes: STORE_DEFAULTS.maxRequestBytes,
    maxTxnOps: STORE_DEFAULTS.maxTxnOps,
    watchProgressNotifyIntervalMs: STORE_DEFAULTS.watchProgressNotifyIntervalMs,
    logLevel: "error",
  };
}
