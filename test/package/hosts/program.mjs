/** Runs a pod in a cluster in memory, and with the argument `disk` also keeps a key in a folder. */
import { startStore } from "sagong";
import { startCluster } from "sagong/testing";

const cluster = await startCluster();
const containers = [{ name: "main", image: "none", command: ["sh", "-c", "echo up; sleep 600"] }];
await cluster.apply({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "a" },
  spec: { containers },
});
await cluster.ready("pod/a", { timeoutMs: 60_000 });
await cluster.store.put("log", await cluster.logs("pod/a"));
process.stdout.write(await cluster.store.get("log"));
await cluster.stop();

if (process.argv[2] === "disk") {
  for (const value of ["kept", "again"]) {
    const store = await startStore({ dataDir: "data" });
    if (value === "again") console.log(await store.client().get("key"));
    await store.client().put("key", value);
    await store.stop();
  }
}
