import { type KubeObject, NODES } from "@sagong/api";
import { expect, it } from "vitest";
import { explainFirstObject } from "../testing/why-of.ts";

function lostNode(timeAdded: string): KubeObject {
  const taint = { key: "node.kubernetes.io/unreachable", effect: "NoExecute", timeAdded };
  const since = "2026-01-01T00:08:50Z";
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "b" },
    spec: { taints: [taint] },
    status: { conditions: [{ type: "Ready", status: "Unknown", lastTransitionTime: since }] },
  } as KubeObject;
}

function podOf(kind: string, tolerationSeconds: number): KubeObject {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { namespace: "shop", name: kind, ownerReferences: [{ kind }] },
    spec: { nodeName: "b", tolerations: [{ operator: "Exists", tolerationSeconds }] },
  } as unknown as KubeObject;
}

const LEASE = {
  apiVersion: "coordination.k8s.io/v1",
  kind: "Lease",
  metadata: { namespace: "kube-node-lease", name: "b" },
  spec: { renewTime: "2026-01-01T00:08:00.123456Z" },
} as KubeObject;

it("suggests removing a lost control plane machine together with its store member", () => {
  const { metadata, ...node } = lostNode("2026-01-01T00:08:50Z");
  const labels = { "node-role.kubernetes.io/control-plane": "" };
  const gone = (annotations: Record<string, string>): string | undefined =>
    explainFirstObject(NODES, {
      objects: [{ ...node, metadata: { ...metadata, labels, annotations } }],
    }).help?.at(-1);
  expect(gone({})).toBe("if the machine is gone for good: kubectl delete node b");
  expect(gone({ "sagong.dev/machine": "1" })).toBe(
    "if the machine is gone for good: sagong node remove b, on another machine of the control plane",
  );
});

it("says how to restart a stopped node", () => {
  const conditions = [{ type: "Ready", status: "False", message: "node is shutting down" }];
  const node = { ...lostNode(""), status: { conditions } } as KubeObject;
  expect(explainFirstObject(NODES, { objects: [node] }).help?.[0]).toMatch(
    /^check that the machine b runs/,
  );
});

it("says since when a node is unreachable, and when its pods are replaced", () => {
  const node = lostNode("2026-01-01T00:08:50Z");
  expect(explainFirstObject(NODES, { objects: [node, LEASE, podOf("ReplicaSet", 300)] }).text).toBe(
    "is not ready: its kubelet has not reported its status for 119s, since 2026-01-01T00:08:00Z; its pods are replaced on other nodes in 3m50s",
  );
  expect(
    explainFirstObject(NODES, {
      objects: [lostNode("2026-01-01T00:04:00Z"), podOf("ReplicaSet", 300)],
    }).text,
  ).toBe(
    "is not ready: its kubelet has not reported its status for over 70s; its pods have been replaced on other nodes, except those of stateful sets",
  );
});

it("uses the pods' own tolerations, and says how to replace a server of sagong deploy", () => {
  const timeout = { "sagong.dev/heartbeat-timeout": "10s" };
  const metadata = { name: "b", annotations: { ...timeout, "sagong.dev/ssh-destination": "b" } };
  const node = { ...lostNode("2026-01-01T00:08:50Z"), metadata };
  const objects = [node, podOf("ReplicaSet", 5), podOf("StatefulSet", 300)];
  const { text, help } = explainFirstObject(NODES, { objects });
  expect(text).toContain("its pods have been replaced");
  expect(help?.[0]).toContain("sagong deploy --replace b USER@HOST");
  const byHand = { ...node, metadata: { name: "b", annotations: timeout } };
  expect(explainFirstObject(NODES, { objects: [byHand] }).help?.join()).not.toContain("deploy");
});
