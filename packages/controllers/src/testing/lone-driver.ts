/** Registers a storage driver without sidecars on ready nodes, as the API shows it. */
import { CSI_DRIVERS, CSI_NODES, NODES } from "@sagong/api";
import type { ObjectClient } from "@sagong/client";

/** Registers the driver. Its ID for each node is `id-of-NAME`. */
export async function registerSidecarlessDriver(
  client: ObjectClient,
  driver: string,
  nodes: readonly string[],
): Promise<void> {
  const annotations = { "sagong.dev/without-sidecars": "true" };
  await client.create(CSI_DRIVERS, { metadata: { name: driver, annotations }, spec: {} });
  for (const name of nodes) {
    await client.create(NODES, { metadata: { name } });
    const status = { conditions: [{ type: "Ready", status: "True" }] };
    await client.patch(NODES, { name }, { status }, { type: "merge", subresource: "status" });
    const drivers = [{ name: driver, nodeID: `id-of-${name}` }];
    await client.create(CSI_NODES, { metadata: { name }, spec: { drivers } });
  }
}
