import {
  CONFIG_MAPS,
  type KubeObject,
  NAMESPACES,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
} from "@sagong/api";
import { parseManifests } from "@sagong/client/objects";
import { afterAll, beforeAll, expect, it } from "vitest";
import { deploy, pruneProjectObjects } from "../dev/apply-app.ts";
import { openReleaseCluster, type ReleaseCluster } from "../testing/release-cluster.ts";
import { releaseObjects } from "../testing/release-objects.ts";
import { testObject } from "../testing/released-app.ts";

let cluster: ReleaseCluster;
beforeAll(async () => void (cluster = await openReleaseCluster()));
afterAll(() => cluster.close());

const SIZE = { storage: "1Gi" };
const accessModes = ["ReadWriteOnce"];
const LOSS = "persistentvolumeclaim/data is deleted with its owner configmap/owner";
const owner = (value: string): KubeObject =>
  testObject("ConfigMap", "owner", { immutable: true, data: { value } });

async function addOwnedClaim(namespace: string): Promise<void> {
  const { uid } = (await cluster.client.get(CONFIG_MAPS, { namespace, name: "owner" })).metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid }];
  await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { namespace, name: "data", ownerReferences },
    spec: { accessModes, resources: { requests: SIZE } },
  });
}

async function openDev(namespace: string) {
  await cluster.client.create(NAMESPACES, { metadata: { name: namespace } });
  const said: string[] = [];
  const say = (text: string): void => void said.push(text);
  const session = cluster.session(namespace, { print: say });
  const options = { project: namespace, services: new Map(), hasLeftovers: true, say };
  const run = (object: KubeObject) =>
    deploy(
      session,
      parseManifests(JSON.stringify(object), "test").filter((one) => "object" in one),
      { ...options, runsAgain: () => false },
    );
  return { run, said, stop: () => pruneProjectObjects(session, namespace) };
}

it("a release is refused if a claim would go with a removed object", async () => {
  await releaseObjects(cluster, "released", [owner("1")]);
  await addOwnedClaim("released");
  const other = testObject("ConfigMap", "other", {});
  const { outcome } = await releaseObjects(cluster, "released", [other]);
  expect(outcome).toContain(`would delete data: ${LOSS}`);
});

it("dev does not replace the owner of a claim, and names the claim when it removes the owner", async () => {
  const { run, said, stop } = await openDev("owned");
  await run(owner("1"));
  await run(owner("2"));
  await addOwnedClaim("owned");
  await expect(run(owner("3"))).rejects.toThrow(LOSS);
  await stop();
  expect(said).toEqual([`Warning: ${LOSS}.\n`]);
});

it("dev keeps a project's volume when it stops", async () => {
  const { run, stop } = await openDev("static");
  const spec = { accessModes, capacity: SIZE, hostPath: { path: "/data" } };
  const volume = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "disk" }, spec };
  await run(volume);
  await stop();
  const { metadata } = await cluster.client.get(PERSISTENT_VOLUMES, { name: "disk" });
  expect(metadata.deletionTimestamp).toBeUndefined();
});
