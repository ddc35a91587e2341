/** Runs the storage suite with the original etcd. Skipped if it is not installed, except in CI. */
import { storageSuite } from "@sagong/fixtures/storage-suite";
import { describe } from "vitest";
import { KvStorage } from "../../src/storage/kv-storage.ts";
import { hasEtcd, startEtcd } from "./etcd-process.ts";

describe.skipIf(!hasEtcd)("the original etcd (skipped: needs etcd-server)", () => {
  storageSuite("KvStorage", async () => {
    const etcd = await startEtcd();
    return {
      storage: new KvStorage(etcd.client),
      compact: async (version) => {
        await etcd.client.compact({ revision: version });
      },
      close: () => etcd.close(),
    };
  });
});
