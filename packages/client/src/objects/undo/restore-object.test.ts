import {
  JOBS,
  type KubeObject,
  notFound,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  PODS,
  type Resource,
  SECRETS,
  SERVICE_ACCOUNTS,
  SERVICES,
} from "@sagong/api";
import { describe, expect, it } from "vitest";
import { CurrentObjects } from "./current-objects.ts";
import { restoreObject } from "./restore-object.ts";

const place = { namespace: "shop" };

/** Restores `then` in a cluster that contains `now`. */
function runRestore(resource: Resource, then: object, now: readonly object[] = []) {
  const objects = now as readonly KubeObject[];
  const calls = {
    get: async ({ kind }: Resource, { name }: { name: string }) => {
      const found = objects.find((one) => one.kind === kind && one.metadata.name === name);
      if (!found) throw notFound(resource, name);
      return found;
    },
    list: async ({ kind }: Resource) => ({ items: objects.filter((one) => one.kind === kind) }),
  };
  const resources = { byKind: (_version: string, kind: string) => ({ kind, namespaced: true }) };
  const session = { calls, resources } as never;
  return restoreObject(resource, then as KubeObject, new CurrentObjects(session));
}

describe("restoreObject() for a claim", () => {
  const annotations = { "pv.kubernetes.io/bind-completed": "yes", note: "kept" };
  const claim = {
    metadata: { ...place, name: "orders", uid: "1", annotations },
    spec: { volumeName: "disk", storageClassName: "local" },
    status: { phase: "Bound" },
  };
  const claimRef = { ...place, name: "orders", uid: "1" };
  const disk = (spec: object) => ({
    kind: "PersistentVolume",
    metadata: { name: "disk" },
    spec: { persistentVolumeReclaimPolicy: "Retain", ...spec },
  });

  it("lets the claim bind to another volume if its original volume is gone", async () => {
    const { object, notes } = await runRestore(PERSISTENT_VOLUME_CLAIMS, claim);
    expect(object).toEqual({
      metadata: { ...place, name: "orders", annotations: { note: "kept" } },
      spec: { storageClassName: "local" },
    });
    expect(notes).toEqual([
      "its volume disk is gone: the claim gets another volume, without the former data",
    ]);
  });

  it("rebinds a volume that was retained with its data", async () => {
    const { object, releasedVolume } = await runRestore(PERSISTENT_VOLUME_CLAIMS, claim, [
      disk({ claimRef }),
    ]);
    expect(object).toMatchObject({ spec: { volumeName: "disk" } });
    expect(releasedVolume?.spec?.claimRef).toEqual({ ...place, name: "orders" });
  });

  it.each([
    [{ claimRef: { ...claimRef, name: "other" } }, "belongs to the claim shop/other"],
    [{ claimRef, persistentVolumeReclaimPolicy: "Delete" }, "is deleted with its former claim"],
  ])("does not rebind a volume with %j", async (spec, why) => {
    const { object, notes } = await runRestore(PERSISTENT_VOLUME_CLAIMS, claim, [disk(spec)]);
    expect(object).not.toHaveProperty("spec.volumeName");
    expect(notes[0]).toContain(`its volume disk ${why}`);
  });
});

it("restoreObject() reserves a volume by claim name if the claim was recreated", async () => {
  const claimRef = { ...place, name: "orders", uid: "1" };
  const then = { metadata: { name: "disk" }, spec: { claimRef } };
  const claim = (uid: string) => ({
    kind: "PersistentVolumeClaim",
    metadata: { name: "orders", uid },
  });
  const same = await runRestore(PERSISTENT_VOLUMES, then, [claim("1")]);
  expect(same.object).toMatchObject({ spec: { claimRef: { uid: "1" } } });
  const other = await runRestore(PERSISTENT_VOLUMES, then, [claim("2")]);
  expect(other.object).toHaveProperty("spec.claimRef", { ...place, name: "orders" });
});

it("restoreObject() drops a service's addresses and ports if they are now in use", async () => {
  const service = (name: string, clusterIP: string, nodePort: number) => ({
    kind: "Service",
    metadata: { ...place, name },
    spec: { clusterIP, clusterIPs: [clusterIP], ports: [{ port: 80, protocol: "TCP", nodePort }] },
  });
  const web = service("web", "10.0.0.1", 30_001);
  const free = await runRestore(SERVICES, web, [service("b", "10.0.0.2", 30_002)]);
  expect(free).toEqual({ object: web, notes: [] });
  const taken = await runRestore(SERVICES, web, [service("b", "10.0.0.1", 30_001)]);
  expect(taken.object).toHaveProperty("spec", { ports: [{ port: 80, protocol: "TCP" }] });
  expect(taken.notes).toEqual([
    "another service has its address 10.0.0.1: it gets a new one",
    "another service has its node port 30001: it gets a new one",
  ]);
});

it("restoreObject() lets the scheduler choose a pod's node, unless a user had chosen the node", async () => {
  const then = { metadata: { ...place, name: "a" }, spec: { containers: [], nodeName: "n" } };
  const managedFields = [{ fieldsV1: { "f:spec": { "f:nodeName": {} } } }];
  const chosen = { ...then, metadata: { ...then.metadata, managedFields } };
  const node = { kind: "Node", metadata: { name: "n" } };
  expect((await runRestore(PODS, then, [node])).object).not.toHaveProperty("spec.nodeName");
  expect((await runRestore(PODS, chosen, [node])).object).toHaveProperty("spec.nodeName", "n");
  expect((await runRestore(PODS, chosen)).notes).toEqual([
    "its node n no longer exists: the scheduler chooses another",
  ]);
});

it("restoreObject() drops stale owners, finalizers and secrets", async () => {
  const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name: "j", uid: "1" }];
  const finalizers = ["batch.kubernetes.io/job-tracking", "foregroundDeletion"];
  const pod = { metadata: { ...place, name: "a", ownerReferences, finalizers } };
  const remade = await runRestore(PODS, pod);
  expect(remade.object.metadata).toEqual({ ...place, name: "a" });
  expect(remade.notes).toEqual(["its owner, Job j, no longer exists: created without an owner"]);
  const account = { metadata: { ...place, name: "a" }, secrets: [{ name: "a-token" }] };
  expect((await runRestore(SERVICE_ACCOUNTS, account)).object).not.toHaveProperty("secrets");
});

it("restoreObject() requests a new token if the service account was recreated", async () => {
  const annotations = {
    "kubernetes.io/service-account.name": "ci",
    "kubernetes.io/service-account.uid": "1",
  };
  const type = "kubernetes.io/service-account-token";
  const then = { metadata: { ...place, name: "t", annotations }, type, data: { token: "x" } };
  const account = (uid: string) => ({ kind: "ServiceAccount", metadata: { name: "ci", uid } });
  expect((await runRestore(SECRETS, then, [account("1")])).object).toHaveProperty(
    "data.token",
    "x",
  );
  const other = await runRestore(SECRETS, then, [account("2")]);
  expect(other.object).toHaveProperty("data", {});
  expect(other.object.metadata.annotations).toEqual({ "kubernetes.io/service-account.name": "ci" });
});

it("restoreObject() removes a job's generated selector and labels", async () => {
  const labels = { "controller-uid": "1", app: "a" };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels } } };
  const { object } = await runRestore(JOBS, { metadata: { ...place, name: "j", labels }, spec });
  expect(object).toEqual({
    metadata: { ...place, name: "j", labels: { app: "a" } },
    spec: { template: { metadata: { labels: { app: "a" } } } },
  });
});

it("restoreObject() removes what the server has added to a pod's selectors", async () => {
  const own = { key: "tier", operator: "Exists" };
  const matchExpressions = [own, { key: "app", operator: "In", values: ["a"] }];
  const topologySpreadConstraints = [
    { matchLabelKeys: ["app"], labelSelector: { matchExpressions } },
  ];
  const then = {
    metadata: { ...place, name: "a", labels: { app: "a" } },
    spec: { topologySpreadConstraints },
  };
  const { object } = await runRestore(PODS, then);
  expect(object).toHaveProperty("spec.topologySpreadConstraints.0.labelSelector.matchExpressions", [
    own,
  ]);
});
