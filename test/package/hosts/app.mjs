/** A user's application with both clients. app-driver.mjs runs it, or its bundle. */
import { connectCluster, connectStore } from "sagong/client";

async function main([kubeconfig, endpoint]) {
  const client = connectCluster({ kubeconfig });
  await client.apply("{ apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { b: c } }");
  const store = connectStore({ endpoints: [endpoint] });
  await store.put("copy", (await client.configMaps.get("a")).data.b);
  console.log(await store.get("copy"));
  await Promise.all([client.close(), store.close()]);
}

void main(process.argv.slice(2));
