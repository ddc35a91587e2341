import { BACKUP } from "@sagong/addons/annotations";
import type { AccessAttributes } from "@sagong/api";
import type { Decision } from "@sagong/api/access";
import { SELECTED_NODE } from "@sagong/api/types";
import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { CLUSTER_ROLES } from "../defaults/cluster-roles.ts";
import { NodeAuthorizer } from "./node-access.ts";
import { NodeGraph } from "./node-graph.ts";

const graph = new NodeGraph(BACKUP);
const access = new NodeAuthorizer({ graph, rules: CLUSTER_ROLES["system:node"] ?? [] });
const NODE = { name: "system:node:one", groups: ["system:nodes"] };
const NAMESPACE = "shop";

const pod = (name: string, nodeName: string, spec: object = {}): Pod => ({
  metadata: { namespace: NAMESPACE, name, uid: name },
  spec: { nodeName, containers: [], ...spec },
});
const put = (one: Pod): void =>
  graph.setPod({ namespace: NAMESPACE, name: one.metadata.name ?? "" }, one);

put(
  pod("web", "one", {
    serviceAccountName: "web",
    volumes: [
      { name: "a", secret: { secretName: "tls" } },
      { name: "b", persistentVolumeClaim: { claimName: "data" } },
    ],
    containers: [{ name: "main", envFrom: [{ configMapRef: { name: "settings" } }] }],
  }),
);
put(pod("db", "two", { volumes: [{ name: "a", secret: { secretName: "password" } }] }));
graph.setVolume(
  { name: "disk" },
  {
    metadata: { name: "disk" },
    spec: {
      claimRef: { namespace: NAMESPACE, name: "data" },
      csi: { driver: "d", volumeHandle: "h", nodeStageSecretRef: { name: "mount" } },
    },
  },
);

async function decide(
  verb: string,
  resource: string,
  more: Partial<AccessAttributes> = {},
): Promise<Decision> {
  return access.decide(NODE, { verb, group: "", resource, namespace: NAMESPACE, ...more });
}
const isAllowed = async (...question: Parameters<typeof decide>): Promise<boolean> =>
  (await decide(...question)).verdict === "allow";

describe("a node", () => {
  it("can read only the objects that its own pods use", async () => {
    for (const [resource, name] of [
      ["secrets", "tls"],
      ["secrets", "mount"],
      ["configmaps", "settings"],
      ["persistentvolumeclaims", "data"],
      ["pods", "web"],
    ] as const)
      expect([name, await isAllowed("get", resource, { name })]).toEqual([name, true]);
    expect(await isAllowed("get", "persistentvolumes", { name: "disk", namespace: "" })).toBe(true);
    expect(await decide("get", "secrets", { name: "password" })).toEqual({
      verdict: "none",
      reason: "no relationship found between node 'one' and this object",
    });
    expect(await isAllowed("get", "secrets", { name: "tls", namespace: "other" })).toBe(false);
    expect(await decide("list", "secrets")).toMatchObject({ reason: "No Object name found" });
    expect(await decide("update", "secrets", { name: "tls" })).toMatchObject({
      reason: "can only get/list/watch this type",
    });
  });

  it("can read the backup Secret of a claim only while it has that claim", async () => {
    const key = { namespace: NAMESPACE, name: "idle" };
    for (const node of ["one", "two"]) {
      graph.setClaim(key, {
        metadata: { annotations: { [BACKUP]: "keys", [SELECTED_NODE]: node } },
      });
      expect(await isAllowed("get", "secrets", { name: "keys" })).toBe(node === "one");
    }
  });

  it("gets tokens for accounts of its own pods only", async () => {
    expect(await isAllowed("create", "serviceaccounts/token", { name: "web" })).toBe(true);
    expect(await isAllowed("create", "serviceaccounts/token", { name: "default" })).toBe(false);
  });

  it("can update only its own lease, and read only its own Node and pods", async () => {
    const lease = { group: "coordination.k8s.io", namespace: "kube-node-lease" };
    expect(await isAllowed("update", "leases", { ...lease, name: "one" })).toBe(true);
    expect(await isAllowed("update", "leases", { ...lease, name: "two" })).toBe(false);
    expect(await isAllowed("get", "nodes", { name: "one", namespace: "" })).toBe(true);
    expect(await isAllowed("get", "nodes", { name: "two", namespace: "" })).toBe(false);
    expect(await isAllowed("list", "pods", { fieldSelector: "spec.nodeName=one" })).toBe(true);
    expect(await isAllowed("list", "pods", { fieldSelector: "spec.nodeName=two" })).toBe(false);
  });

  it("loses access to the objects of a deleted pod", async () => {
    put(pod("job", "one", { volumes: [{ name: "a", secret: { secretName: "once" } }] }));
    expect(await isAllowed("get", "secrets", { name: "once" })).toBe(true);
    graph.setPod({ namespace: NAMESPACE, name: "job" }, undefined);
    expect(await isAllowed("get", "secrets", { name: "once" })).toBe(false);
  });

  it("needs both a node's user name and the nodes group", async () => {
    const asked = { verb: "get", group: "", resource: "secrets", name: "tls" };
    const eve = { name: "system:node:one", groups: ["developers"] };
    expect(await access.decide(eve, asked)).toEqual({ verdict: "none", reason: "" });
    const nameless = { name: "one", groups: ["system:nodes"] };
    expect(await access.decide(nameless, asked)).toEqual({
      verdict: "none",
      reason: 'unknown node for user "one"',
    });
  });
});

it("a node can read the Secret for backups while its pod names it", async () => {
  const plain = pod("saved", "one");
  put(plain);
  put({ ...plain, metadata: { ...plain.metadata, annotations: { "sagong.dev/backup": "keys" } } });
  expect(await isAllowed("get", "secrets", { name: "keys" })).toBe(true);
  put(plain);
  expect(await isAllowed("get", "secrets", { name: "keys" })).toBe(false);
});

it("NodeAuthorizer lets a node create pod certificate requests, and read only its own", async () => {
  const resource = "podcertificaterequests";
  graph.setOwner(resource, { namespace: NAMESPACE, name: "own" }, "one");
  const common = { group: "certificates.k8s.io", resource, namespace: NAMESPACE };
  for (const [attributes, verdict] of [
    [{ verb: "create" }, "allow"],
    [{ verb: "get", name: "own" }, "allow"],
    [{ verb: "watch", fieldSelector: "spec.nodeName=one" }, "allow"],
    [{ verb: "get", name: "other" }, "none"],
    [{ verb: "list" }, "none"],
    [{ verb: "patch", name: "own", resource: `${resource}/status` }, "none"],
  ] as const)
    expect(await access.decide(NODE, { ...common, ...attributes })).toMatchObject({ verdict });
});
