import { isDeepStrictEqual } from "node:util";
import {
  ApiError,
  CONTROLLER_REVISIONS,
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STATEFUL_SETS,
} from "@sagong/api";
import type { StatefulSet, StatefulSetSpec } from "@sagong/api/gen/apps-v1";
import type { PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { StatefulSetController } from "./reconciler.ts";

let cluster: ControllerCluster;
let link: UnreliableClient;
afterEach(() => cluster.close());

const KEY = { namespace: "default", name: "db" };

async function openCluster(): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new StatefulSetController(context, events)],
    through: (client: ObjectClient) => (link = createUnreliableClient(client)),
  });
}

const template = (image: string) => ({
  metadata: { labels: { app: "db" } },
  spec: { containers: [{ name: "c", image }] },
});

function createStatefulSet(spec: Partial<StatefulSetSpec> = {}): Promise<StatefulSet> {
  const selector = { matchLabels: { app: "db" } };
  const whole = { replicas: 2, selector, template: template("i:1"), ...spec };
  return cluster.client.create(STATEFUL_SETS, { metadata: KEY, spec: whole });
}

const CLAIMS: Partial<StatefulSetSpec> = {
  volumeClaimTemplates: [
    {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
  ],
};

const getStatefulSet = (): Promise<StatefulSet> => cluster.client.get(STATEFUL_SETS, KEY);
const change = (spec: object): Promise<StatefulSet> =>
  cluster.client.patch(STATEFUL_SETS, KEY, { spec }, { type: "merge" });
const claims = async (): Promise<readonly PersistentVolumeClaim[]> =>
  (await cluster.client.list(PERSISTENT_VOLUME_CLAIMS, { namespace: "default" })).items;
const listActivePods = async (): Promise<Pod[]> =>
  (await cluster.pods()).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
/** Pods that are not terminating, in the form `db-0 i:1`. */
const describeActivePods = async (): Promise<readonly string[]> =>
  (await listActivePods()).map((pod) => `${pod.metadata.name} ${pod.spec?.containers[0]?.image}`);

/** Simulates the nodes until exactly these pods exist and are ready. */
async function runNodesUntil(expected: readonly string[]): Promise<void> {
  const wanted = { pods: expected, ready: expected.length, isSeen: true };
  let found: typeof wanted | undefined;
  for (let step = 0; step < 50 && !isDeepStrictEqual(found, wanted); step++) {
    await cluster.finish();
    await cluster.markPodsReady();
    await cluster.elapse(100);
    const { status, metadata } = await getStatefulSet();
    const isSeen = status?.observedGeneration === metadata.generation;
    found = { pods: await describeActivePods(), ready: status?.readyReplicas ?? 0, isSeen };
  }
  expect(found).toEqual(wanted);
}

describe("StatefulSetController", () => {
  it("creates pods in order, updates them, and rolls back", async () => {
    await openCluster();
    await createStatefulSet();
    await cluster.elapse(1_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1"]);
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    await change({ template: template("i:2") });
    await cluster.elapse(100);
    expect(await describeActivePods()).toEqual(["db-0 i:1"]);
    await runNodesUntil(["db-0 i:2", "db-1 i:2"]);
    await cluster.until(async () => {
      const { currentRevision, updateRevision } = (await getStatefulSet()).status ?? {};
      return currentRevision === updateRevision;
    });
    const { items } = await cluster.client.list(CONTROLLER_REVISIONS, { namespace: "default" });
    const first = items.find(({ revision }) => revision === 1);
    await cluster.client.patch(STATEFUL_SETS, KEY, first?.data, { type: "strategic-merge" });
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    expect((await getStatefulSet()).status?.updateRevision).toBe(first?.metadata.name);
  });

  it("blocks the update on a pod that never becomes ready, until that pod is deleted", async () => {
    await openCluster();
    await createStatefulSet();
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    await cluster.elapse(100);
    await change({ template: template("bad") });
    await cluster.elapse(100);
    await cluster.finish();
    await cluster.elapse(1_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1", "db-1 bad"]);
    await change({ template: template("i:1") });
    await cluster.elapse(600_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1", "db-1 bad"]);
    await cluster.client.delete(PODS, { ...KEY, name: "db-1" }, { gracePeriodSeconds: 0 });
    await cluster.elapse(1_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1", "db-1 i:1"]);
  });

  it.each([
    ["OrderedReady", null],
    ["Parallel", "db-0"],
  ])(
    "with %s, restores the labels of a pod whose name label becomes %s",
    async (podManagementPolicy, name) => {
      await openCluster();
      await createStatefulSet({ podManagementPolicy });
      await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
      const key = { ...KEY, name: "db-1" };
      const { uid, labels } = (await cluster.client.get(PODS, key)).metadata;
      const edit = {
        "statefulset.kubernetes.io/pod-name": name,
        "apps.kubernetes.io/pod-index": null,
        own: "x",
      };
      await cluster.client.patch(PODS, key, { metadata: { labels: edit } }, { type: "merge" });
      await cluster.elapse(1_000);
      expect((await cluster.client.get(PODS, key)).metadata).toMatchObject({
        uid,
        labels: { ...labels, own: "x" },
      });
    },
  );

  it("creates the claim of a pending pod again", async () => {
    await openCluster();
    await createStatefulSet(CLAIMS);
    await cluster.elapse(1_000);
    const key = { ...KEY, name: "data-db-0" };
    await cluster.client.patch(
      PERSISTENT_VOLUME_CLAIMS,
      key,
      { metadata: { finalizers: null } },
      { type: "merge" },
    );
    await cluster.client.delete(PERSISTENT_VOLUME_CLAIMS, key);
    await cluster.elapse(1_000);
    await change({ minReadySeconds: 1 });
    await cluster.elapse(1_000);
    expect((await claims()).map(({ metadata }) => metadata.name)).toEqual([key.name]);
  });

  it("creates a claim for each pod, and keeps it when the pod is deleted", async () => {
    await openCluster();
    await createStatefulSet(CLAIMS);
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    await change({ replicas: 0 });
    await runNodesUntil([]);
    expect((await claims()).map(({ metadata }) => metadata.name)).toEqual([
      "data-db-0",
      "data-db-1",
    ]);
    expect((await claims()).flatMap(({ metadata }) => metadata.ownerReferences ?? [])).toEqual([]);
  });

  it("sets claim owners by retention policy, and waits for a terminating claim", async () => {
    await openCluster();
    const policy = { whenDeleted: "Delete", whenScaled: "Delete" };
    await createStatefulSet({ ...CLAIMS, persistentVolumeClaimRetentionPolicy: policy });
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    const owners = async (): Promise<(string | undefined)[]> =>
      (await claims()).map(({ metadata }) =>
        metadata.ownerReferences?.map(({ kind }) => kind).join(),
      );
    expect(await owners()).toEqual(["StatefulSet", "StatefulSet"]);
    await change({ replicas: 1 });
    await runNodesUntil(["db-0 i:1"]);
    expect(await owners()).toEqual(["StatefulSet", "Pod"]);
    await change({ replicas: 2 });
    await cluster.elapse(5_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1"]);
    const second = { ...KEY, name: "data-db-1" };
    await cluster.client.delete(PERSISTENT_VOLUME_CLAIMS, second);
    // Removes the finalizer, as the volume controller does when no pod uses the claim.
    const released = { metadata: { finalizers: null } };
    await cluster.client.patch(PERSISTENT_VOLUME_CLAIMS, second, released, { type: "merge" });
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    expect(await owners()).toEqual(["StatefulSet", "StatefulSet"]);
  });

  it("creates nothing for a set that is being deleted", async () => {
    await openCluster();
    await createStatefulSet();
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    const hold = { metadata: { finalizers: ["example.com/hold"] } };
    await cluster.client.patch(STATEFUL_SETS, KEY, hold, { type: "merge" });
    await cluster.client.delete(STATEFUL_SETS, KEY);
    const { items } = await cluster.client.list(CONTROLLER_REVISIONS, { namespace: "default" });
    for (const one of items) await cluster.client.delete(CONTROLLER_REVISIONS, keyOf(one));
    await cluster.client.delete(PODS, { ...KEY, name: "db-1" }, { gracePeriodSeconds: 0 });
    await cluster.elapse(10_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1"]);
    const left = await cluster.client.list(CONTROLLER_REVISIONS, { namespace: "default" });
    expect(left.items).toEqual([]);
  });

  it("adopts the orphaned pods of a deleted set", async () => {
    await openCluster();
    await createStatefulSet();
    await runNodesUntil(["db-0 i:1", "db-1 i:1"]);
    const before = (await listActivePods()).map(({ metadata }) => metadata.uid);
    await cluster.client.delete(STATEFUL_SETS, KEY);
    const revisions = await cluster.client.list(CONTROLLER_REVISIONS, { namespace: "default" });
    const patch = { metadata: { ownerReferences: null } };
    for (const one of await listActivePods()) {
      await cluster.client.patch(PODS, keyOf(one), patch, { type: "merge" });
    }
    for (const one of revisions.items) {
      await cluster.client.patch(CONTROLLER_REVISIONS, keyOf(one), patch, { type: "merge" });
    }
    await createStatefulSet();
    await cluster.elapse(100);
    const after = await listActivePods();
    expect(after.map(({ metadata }) => metadata.uid)).toEqual(before);
    const uid = (await getStatefulSet()).metadata.uid;
    expect(after.map(({ metadata }) => metadata.ownerReferences?.[0]?.uid)).toEqual([uid, uid]);
  });

  it("does not delete a second pod for an update while the informer lags", async () => {
    await openCluster();
    await createStatefulSet({ replicas: 3, podManagementPolicy: "Parallel" });
    await runNodesUntil(["db-0 i:1", "db-1 i:1", "db-2 i:1"]);
    await cluster.elapse(100);
    link.hold(PODS);
    link.loseAnswer("delete", PODS);
    await change({ template: template("i:2") });
    await cluster.elapse(10_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1", "db-1 i:1"]);
    link.release();
    await runNodesUntil(["db-0 i:2", "db-1 i:2", "db-2 i:2"]);
  });

  it("reports a rejected pod or claim, and retries", async () => {
    await openCluster();
    link.refuse("create", PERSISTENT_VOLUME_CLAIMS, new ApiError("Forbidden", "no storage"));
    link.refuse("create", PODS, new ApiError("Forbidden", "exceeded quota"));
    await createStatefulSet(CLAIMS);
    await cluster.elapse(1_000);
    expect(await describeActivePods()).toEqual(["db-0 i:1"]);
    expect(await cluster.events()).toEqual(
      expect.arrayContaining([
        "FailedCreate: Error creating claim data-db-0: no storage",
        "FailedCreate: Error creating: exceeded quota",
        "SuccessfulCreate: Created claim: data-db-0",
        "SuccessfulCreate: Created pod: db-0",
      ]),
    );
  });
});
