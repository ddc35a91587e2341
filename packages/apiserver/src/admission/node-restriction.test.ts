import {
  CERTIFICATE_SIGNING_REQUESTS,
  LEASES,
  NAMESPACES,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
} from "@sagong/api";
import { SELECTED_NODE } from "@sagong/api/types";
import { NODE_REQUEST } from "@sagong/fixtures/certificate-requests";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({ controllers: () => [] });
});
afterEach(() => cluster.close());

const clientOf = (node: string) =>
  cluster.clientOf({ name: `system:node:${node}`, groups: ["system:nodes"] });

it("a node writes its own Node and no other", async () => {
  await clientOf("a").create(NODES, { metadata: { name: "a" } });
  const refusal = 'node "b" is not allowed to modify node "a"';
  const b = clientOf("b");
  await expect(b.create(NODES, { metadata: { name: "c" } })).rejects.toThrow('modify node "c"');
  await expect(b.delete(NODES, { name: "a" })).rejects.toThrow(refusal);
  const options = { type: "merge", subresource: "status" } as const;
  await expect(b.patch(NODES, { name: "a" }, { status: {} }, options)).rejects.toThrow(refusal);
});

it("a node can request only its own certificates, and cannot approve any", async () => {
  const signerName = "kubernetes.io/kube-apiserver-client-kubelet";
  const spec = { request: NODE_REQUEST, signerName, usages: ["client auth", "digital signature"] };
  const request = { metadata: { name: "x" }, spec };
  await expect(clientOf("b").create(CERTIFICATE_SIGNING_REQUESTS, request)).rejects.toThrow(
    "can only create a node CSR with CN=system:node:b",
  );
  await clientOf("node-9").create(CERTIFICATE_SIGNING_REQUESTS, request);
  const status = { conditions: [{ type: "Approved", status: "True", reason: "x" }] };
  const approval = { type: "merge", subresource: "approval" } as const;
  await expect(
    clientOf("b").patch(CERTIFICATE_SIGNING_REQUESTS, { name: "x" }, { status }, approval),
  ).rejects.toThrow("nodes do not decide on certificates");
});

it("a node renews its own lease", async () => {
  await cluster.client.create(NAMESPACES, { metadata: { name: "kube-node-lease" } });
  const lease = { metadata: { namespace: "kube-node-lease", name: "a" }, spec: {} };
  await expect(clientOf("b").create(LEASES, lease)).rejects.toThrow("can only access node lease");
});

it("a node cannot set restricted labels, taints or owners on itself", async () => {
  const forbidden = {
    "node-role.kubernetes.io/control-plane": "",
    "a.node-restriction.kubernetes.io/b": "1",
  };
  await expect(
    clientOf("c").create(NODES, { metadata: { name: "c", labels: forbidden } }),
  ).rejects.toThrow(`labels: ${Object.keys(forbidden).toSorted().join(", ")}`);
  const labels = { "topology.kubernetes.io/zone": "z", "example.com/disk": "fast" };
  await clientOf("c").create(NODES, { metadata: { name: "c", labels } });
  const patch = (change: object) =>
    clientOf("c").patch(NODES, { name: "c" }, change, { type: "merge" });
  const taints = [{ key: "a", effect: "NoSchedule" }];
  await expect(patch({ spec: { taints } })).rejects.toThrow("not allowed to modify taints");
  // CVE-2025-5187: the garbage collector would delete the node, which could then register again with other labels.
  const owner = { apiVersion: "v1", kind: "Node", name: "gone", uid: "1" };
  await expect(patch({ metadata: { ownerReferences: [owner] } })).rejects.toThrow(
    "not allowed to modify ownerReferences",
  );
  await patch({ metadata: { labels: { "example.com/disk": "slow" } } });
});

it("a node cannot name a Secret for backups in the status of its pod", async () => {
  const key = { namespace: "default", name: "saved" };
  const spec = { nodeName: "e", containers: [{ name: "main", image: "a" }] };
  await cluster.client.create(PODS, { metadata: key, spec });
  const patch = { metadata: { annotations: { "sagong.dev/backup": "keys" } } };
  await expect(
    clientOf("e").patch(PODS, key, patch, { type: "merge", subresource: "status" }),
  ).rejects.toThrow("cannot update the annotation sagong.dev/backup");
});

it("a node cannot choose which node reads the backup Secret of a bound claim", async () => {
  const key = { namespace: "default", name: "saved" };
  const annotations = { "sagong.dev/backup": "keys", [SELECTED_NODE]: "a" };
  await cluster.client.create(PERSISTENT_VOLUME_CLAIMS, {
    metadata: { ...key, annotations },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
  });
  const patch = (node: string, change: object) =>
    clientOf(node).patch(PERSISTENT_VOLUME_CLAIMS, key, change, { type: "merge" });
  await patch("a", { spec: { volumeName: "one" } });
  for (const node of ["a", "b"])
    await expect(
      patch(node, { metadata: { annotations: { [SELECTED_NODE]: "b" } } }),
    ).rejects.toThrow(`cannot update the annotation ${SELECTED_NODE} of a bound claim`);
});

it("a node can create only mirror pods, and they must not reference other objects", async () => {
  await clientOf("d").create(NODES, { metadata: { name: "d" } });
  const containers = [{ name: "main", image: "a" }];
  const owner = { apiVersion: "v1", kind: "Node", name: "d", uid: "1", controller: true };
  const mirror = { "kubernetes.io/config.mirror": "1" };
  const make = (metadata: object, spec: object) =>
    clientOf("d").create(PODS, {
      metadata: { namespace: "default", generateName: "p-", ...metadata },
      spec: { containers, nodeName: "d", ...spec },
    });
  await expect(make({}, {})).rejects.toThrow("can only create mirror pods");
  const own = { annotations: mirror, ownerReferences: [owner] };
  await expect(make(own, { nodeName: "a" })).rejects.toThrow("spec.nodeName set to itself");
  await expect(make({ annotations: mirror }, {})).rejects.toThrow("owner reference set to itself");
  // CVE-2025-4563: resource claim references must be refused, just like secret references.
  for (const [spec, why] of [
    [
      { volumes: [{ name: "s", secret: { secretName: "s" } }] },
      "a mirror pod may not reference secrets",
    ],
    [
      { volumes: [{ name: "c", configMap: { name: "c" } }] },
      "can not create pods that reference configmaps",
    ],
    [
      { resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] },
      "can not create pods that reference resourceclaims",
    ],
  ] as const)
    await expect(make(own, spec)).rejects.toThrow(why);
});
