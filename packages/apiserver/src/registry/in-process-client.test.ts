import { realClock } from "@sagong/base/real";
import { objectClientSuite } from "@sagong/fixtures/object-client-suite";
import { openMemoryCluster } from "@sagong/insight/fork";

objectClientSuite("InProcessClient", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const { client, storage } = cluster;
  return { client, compact: () => storage.compact(), close: () => cluster.close() };
});
