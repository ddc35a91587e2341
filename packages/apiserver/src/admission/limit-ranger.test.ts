import { LIMIT_RANGES, PERSISTENT_VOLUME_CLAIMS, PODS } from "@sagong/api";
import type { LimitRangeItem, Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import {
  type MemoryCluster,
  openMemoryCluster,
  settle,
  advanceUntilSettled,
} from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it } from "vitest";

const KEY = { namespace: "default", name: "web" };

let cluster: MemoryCluster;
beforeEach(async () => {
  const clock = new VirtualClock();
  cluster = await advanceUntilSettled(clock, openMemoryCluster({ clock }));
});
afterEach(() => cluster.close());

async function createLimitRange(...limits: readonly LimitRangeItem[]): Promise<void> {
  const name = `range-${limits[0]?.type.toLowerCase()}`;
  const metadata = { namespace: "default", name };
  await cluster.client.create(LIMIT_RANGES, { metadata, spec: { limits } });
  await settle(); // Waits until the server's cache contains it.
}

function createPod(spec: Partial<PodSpec> = {}): Promise<Pod> {
  const containers = [{ name: "main", image: "i" }];
  return cluster.client.create(PODS, { metadata: KEY, spec: { containers, ...spec } });
}

it("a container without resources gets its namespace's defaults and an annotation", async () => {
  await createLimitRange({
    type: "Container",
    default: { cpu: "1", memory: "1Gi" },
    defaultRequest: { cpu: "100m" },
  });
  const pod = await createPod({
    containers: [{ name: "main", image: "i", resources: { limits: { cpu: "2" } } }],
    initContainers: [{ name: "first", image: "i" }],
  });
  expect(pod.spec?.containers[0]?.resources).toEqual({
    limits: { cpu: "2", memory: "1Gi" },
    requests: { cpu: "2", memory: "1Gi" },
  });
  expect(pod.spec?.initContainers?.[0]?.resources).toEqual({
    limits: { cpu: "1", memory: "1Gi" },
    requests: { cpu: "100m", memory: "1Gi" },
  });
  expect(pod.metadata.annotations).toEqual({
    "kubernetes.io/limit-ranger":
      "LimitRanger plugin set: memory request for container main; memory limit for container main; cpu, memory request for init container first; cpu, memory limit for init container first",
  });
});

it("a pod outside the limits is rejected with all its violations", async () => {
  await createLimitRange({ type: "Container", max: { cpu: "1", memory: "1Gi" } });
  const resources = { limits: { cpu: "2", memory: "2Gi" } };
  await expect(
    createPod({ containers: [{ name: "main", image: "i", resources }] }),
  ).rejects.toThrow(
    'pods "web" is forbidden: [maximum cpu usage per Container is 1, but limit is 2, maximum memory usage per Container is 1Gi, but limit is 2Gi]',
  );
});

it("an existing pod can be updated after limits tighten, but not resized past them", async () => {
  const specWithCpu = (cpu: string): PodSpec => ({
    containers: [{ name: "main", image: "i", resources: { limits: { cpu }, requests: { cpu } } }],
  });
  await createPod(specWithCpu("2"));
  await createLimitRange({ type: "Container", max: { cpu: "1" } });
  const labels = { metadata: { labels: { a: "b" } } };
  await cluster.client.patch(PODS, KEY, labels, { type: "merge" });
  const resize = { type: "merge", subresource: "resize" } as const;
  await expect(cluster.client.patch(PODS, KEY, { spec: specWithCpu("3") }, resize)).rejects.toThrow(
    'pods "web" is forbidden: maximum cpu usage per Container is 1, but limit is 3',
  );
  await cluster.client.patch(PODS, KEY, { spec: specWithCpu("500m") }, resize);
});

it("a claim cannot request more storage than its namespace's limits allow", async () => {
  await createLimitRange({ type: "PersistentVolumeClaim", max: { storage: "5Gi" } });
  const resources = { requests: { storage: "9Gi" } };
  const spec = { accessModes: ["ReadWriteOnce"], resources };
  await expect(
    cluster.client.create(PERSISTENT_VOLUME_CLAIMS, { metadata: KEY, spec }),
  ).rejects.toThrow(
    'persistentvolumeclaims "web" is forbidden: maximum storage usage per PersistentVolumeClaim is 5Gi, but request is 9Gi',
  );
});
