import { existsSync, mkdirSync, renameSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { NODES, PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES, STORAGE_CLASSES } from "@sagong/api";
import type { Container } from "@sagong/api/gen/core-v1";
import { LOCAL_PROVISIONER, localVolume, LOST_CLAIMS, SELECTED_NODE } from "@sagong/api/types";
import {
  type AgentCluster,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.119.0.0/16" });
  const metadata = { name: "standard" };
  await cluster.client.create(STORAGE_CLASSES, { metadata, provisioner: LOCAL_PROVISIONER });
});
afterAll(() => cluster.close());

async function runPodOnClaim(claimName: string, pod: string, script: string, more: object = {}) {
  await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { namespace: "default", name: claimName },
    spec: {
      storageClassName: "standard",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
      ...more,
    },
  });
  await start(claimName, pod, script);
}

async function start(claimName: string, pod: string, script: string): Promise<void> {
  const volumeMounts = [{ name: "data", mountPath: "/data" }];
  const command = ["sh", "-c", script];
  const main: Container = { name: "main", image: "none", command, volumeMounts };
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName } }];
  await cluster.run(pod, [main], { volumes, restartPolicy: "Never" });
}

const waitForSuccess = (pod: string) =>
  cluster.until(pod, ({ status }) => expect(status?.phase).toBe("Succeeded"));

it("a claim's data survives its pod and the agent, and is deleted with its volume", async () => {
  await runPodOnClaim("data", "first", "echo kept > data/file");
  await waitForSuccess("first");
  await cluster.remove("first", 0);
  await cluster.waitUntilGone("first");
  await cluster.restart();
  await start("data", "second", "cat data/file");
  await waitForSuccess("second");
  expect(await cluster.log("second", "main")).toBe("kept\n");
  const [volume] = (await cluster.client.list(PERSISTENT_VOLUMES)).items;
  const { name = "" } = volume?.metadata ?? {};
  expect(await cluster.events("data")).toEqual([
    `ProvisioningSucceeded: Successfully provisioned volume ${name}`,
  ]);
  const path = volume?.spec?.local?.path ?? "";
  expect(existsSync(path)).toBe(true);
  const status = { phase: "Released" };
  const options = { type: "merge", subresource: "status" } as const;
  await cluster.client.patch(PERSISTENT_VOLUMES, { name }, { status }, options);
  await eventually(() => expect(existsSync(path)).toBe(false));
});

it("pods that start together with a new claim share one volume, without errors", async () => {
  await runPodOnClaim("shared", "one", "echo 1 >> data/file");
  await Promise.all(["two", "three"].map((pod) => start("shared", pod, "echo 1 >> data/file")));
  for (const pod of ["one", "two", "three"]) {
    await waitForSuccess(pod);
    expect((await cluster.events(pod)).filter((one) => one.startsWith("FailedMount"))).toEqual([]);
  }
  await start("shared", "reader", "cat data/file");
  await waitForSuccess("reader");
  expect(await cluster.log("reader", "main")).toBe("1\n1\n1\n");
});

it("creates the volume that kube-scheduler waits for before binding the pod", async () => {
  const metadata = (name: string, node: string) => ({
    namespace: "default",
    name,
    annotations: { [SELECTED_NODE]: node },
  });
  const spec = {
    storageClassName: "standard",
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
  };
  for (const [name, node] of Object.entries({ elsewhere: "node-2", ahead: "node-1" }))
    await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, { metadata: metadata(name, node), spec });
  const claims = async () => {
    const { items } = await cluster.client.list(PERSISTENT_VOLUMES);
    return items.map((volume) => volume.spec?.claimRef?.name);
  };
  await eventually(async () => expect(await claims()).toContain("ahead"));
  expect(await claims()).not.toContain("elsewhere");
  const [volume] = (await cluster.client.list(PERSISTENT_VOLUMES)).items;
  expect(volume?.spec?.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions).toEqual([
    { key: "kubernetes.io/hostname", operator: "In", values: ["node-1"] },
  ]);
});

it("deletes only folders that it created, regardless of the path in the volume's spec", async () => {
  const others = join(cluster.dataDir, "volumes", "precious");
  mkdirSync(others, { recursive: true });
  const onNode = { key: "metadata.name", operator: "In", values: ["node-1"] };
  const metadata = {
    name: "precious",
    annotations: { "pv.kubernetes.io/provisioned-by": LOCAL_PROVISIONER },
  };
  await cluster.client.create(PERSISTENT_VOLUMES, {
    metadata,
    spec: {
      capacity: { storage: "1Gi" },
      accessModes: ["ReadWriteOnce"],
      persistentVolumeReclaimPolicy: "Delete",
      local: { path: others },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields: [onNode] }] } },
    },
  });
  const release = async (name: string) => {
    const options = { type: "merge", subresource: "status" } as const;
    const status = { phase: "Released" };
    await cluster.client.patch(PERSISTENT_VOLUMES, { name }, { status }, options);
  };
  await release("precious");
  // Once this later volume is removed, the node has processed both volumes.
  await runPodOnClaim("later", "last", "true");
  await waitForSuccess("last");
  const { items } = await cluster.client.list(PERSISTENT_VOLUMES);
  const later = items.find(({ spec }) => spec?.claimRef?.name === "later");
  await release(later?.metadata.name ?? "");
  await eventually(() => expect(existsSync(later?.spec?.local?.path ?? "")).toBe(false));
  expect(existsSync(others)).toBe(true);
});

it("a claim gets no pod while an empty folder stands in the place of its files", async () => {
  await runPodOnClaim("disk", "writer", "echo kept > data/file");
  await waitForSuccess("writer");
  await start("disk", "before", "cat data/file");
  await waitForSuccess("before");
  const key = { namespace: "default", name: "disk" };
  const { spec } = await cluster.client.get(PERSISTENT_VOLUME_CLAIMS, key);
  const folder = join(cluster.dataDir, "volumes", spec?.volumeName ?? "");
  renameSync(folder, `${folder}.away`);
  mkdirSync(folder);
  await start("disk", "after", "cat data/file");
  await cluster.until("after", (pod) => {
    const { message } = statusOf(pod, "main").state?.waiting ?? {};
    expect(message).toContain("sagong backup start-empty disk -n default");
  });
  rmdirSync(folder);
  renameSync(`${folder}.away`, folder);
  await waitForSuccess("after");
  expect(await cluster.log("after", "main")).toBe("kept\n");
});

/** Writes a file to a new claim. Then removes the pod and the claim, and returns the volume's name. */
async function writeAndDeleteClaim(name: string): Promise<string> {
  await runPodOnClaim(name, name, "echo kept > data/file");
  await waitForSuccess(name);
  await cluster.remove(name, 0);
  await cluster.waitUntilGone(name);
  const key = { namespace: "default", name };
  const { spec } = await cluster.client.get(PERSISTENT_VOLUME_CLAIMS, key);
  const patch = { metadata: { finalizers: null } };
  const volume = { name: spec?.volumeName ?? "" };
  await cluster.client.patch(PERSISTENT_VOLUMES, volume, patch, { type: "merge" });
  await cluster.client.patch(PERSISTENT_VOLUME_CLAIMS, key, patch, { type: "merge" });
  await cluster.client.delete(PERSISTENT_VOLUME_CLAIMS, key);
  return volume.name;
}

it("a claim that a restore has lost does not start empty beside its files", async () => {
  const name = await writeAndDeleteClaim("lost");
  await cluster.client.delete(PERSISTENT_VOLUMES, { name });
  const published = async () =>
    (await cluster.client.list(NODES)).items[0]?.metadata.annotations?.[LOST_CLAIMS];
  await eventually(async () => expect(await published()).toBe("default/lost"));
  await cluster.restart();
  await runPodOnClaim("lost", "again", "cat data/file");
  const key = { namespace: "default", name: "lost" };
  const { metadata } = await cluster.client.get(PERSISTENT_VOLUME_CLAIMS, key);
  const from = join(cluster.dataDir, "volumes", name);
  const to = join(cluster.dataDir, "volumes", `pvc-${metadata.uid}`);
  await cluster.until("again", (pod) =>
    expect(statusOf(pod, "main").state?.waiting?.message).toContain(`mv ${from} ${to}`),
  );
  renameSync(from, to);
  await waitForSuccess("again");
  expect(await cluster.log("again", "main")).toBe("kept\n");
  await eventually(async () => expect(await published()).toBeUndefined());
});

it("a claim starts empty after its retained volume was released and deleted", async () => {
  const name = await writeAndDeleteClaim("retained");
  const spec = { persistentVolumeReclaimPolicy: "Retain" };
  await cluster.client.patch(PERSISTENT_VOLUMES, { name }, { spec }, { type: "merge" });
  const options = { type: "merge", subresource: "status" } as const;
  const status = { phase: "Released" };
  await cluster.client.patch(PERSISTENT_VOLUMES, { name }, { status }, options);
  await cluster.client.delete(PERSISTENT_VOLUMES, { name });
  await runPodOnClaim("retained", "fresh", "test ! -e data/file");
  await waitForSuccess("fresh");
  expect(existsSync(join(cluster.dataDir, "volumes", name, "file"))).toBe(true);
});

it("a volume with the path of another cluster's folder gets this node's folder", async () => {
  const original = join(cluster.dataDir, "original/volumes/pvc-restored");
  mkdirSync(original, { recursive: true });
  const resources = { requests: { storage: "1Gi" } };
  const claim = await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { namespace: "default", name: "restored" },
    spec: { volumeName: "pvc-restored", accessModes: ["ReadWriteOnce"], resources },
  });
  const place = { name: "pvc-restored", path: original, nodeName: "node-1" };
  const volume = localVolume({ ...place, claim, reclaimPolicy: "Delete" });
  await cluster.client.create(PERSISTENT_VOLUMES, volume);
  await start("restored", "of-copy", "echo copy > data/file");
  const own = join(cluster.dataDir, "volumes/pvc-restored");
  await cluster.until("of-copy", (pod) =>
    expect(statusOf(pod, "main").state?.waiting?.message).toContain(`missing in "${own}"`),
  );
  mkdirSync(own);
  await waitForSuccess("of-copy");
  expect([own, original].map((path) => existsSync(join(path, "file")))).toEqual([true, false]);
});

it("a new volume gets the mount options of its class", async () => {
  const settings = { provisioner: LOCAL_PROVISIONER, mountOptions: ["noexec"] };
  await cluster.client.create(STORAGE_CLASSES, { metadata: { name: "strict" }, ...settings });
  await runPodOnClaim("strict", "restricted", "true", { storageClassName: "strict" });
  await cluster.until("restricted", (pod) =>
    expect(statusOf(pod, "main").state?.waiting?.message).toContain('cannot enforce "noexec"'),
  );
});

it("reports that volume clones are not supported", async () => {
  const dataSource = { kind: "PersistentVolumeClaim", name: "data" };
  await runPodOnClaim("copy", "copier", "true", { dataSource });
  await cluster.until("copier", (pod) => {
    const { message } = statusOf(pod, "main").state?.waiting ?? {};
    expect(message).toContain("snapshots and copies are not supported");
  });
});

it("creates no empty volume for a claim that selects an existing one", async () => {
  await runPodOnClaim("chosen", "chooser", "true", { selector: { matchLabels: { a: "1" } } });
  await cluster.until("chooser", (pod) => {
    const { message } = statusOf(pod, "main").state?.waiting ?? {};
    expect(message).toContain("a claim with a selector gets no new volume");
  });
});
