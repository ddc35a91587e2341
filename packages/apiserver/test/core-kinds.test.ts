import { LEASES, NAMESPACES } from "@sagong/api";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture, textAt, type Tree } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";
import { pod, PODS } from "./objects.ts";

const NAMESPACE = "/api/v1/namespaces/default";
const LABELS = { app: "web" };
const TEMPLATE = {
  metadata: { labels: LABELS },
  spec: { containers: [{ name: "main", image: "nginx:1" }] },
};

testKinds([
  {
    path: `${NAMESPACE}/replicationcontrollers`,
    object: { spec: { template: TEMPLATE } },
    filled: {
      metadata: { labels: LABELS, generation: 1 },
      spec: { replicas: 1, selector: LABELS },
      status: { replicas: 0 },
    },
    row: [1, 0, 0, "main", "nginx:1", "app=web"],
    refused: [
      [{ spec: { template: null, selector: LABELS } }, "spec.template: Required value"],
      [
        { spec: { selector: { app: "db" } } },
        'spec.template.metadata.labels: Invalid value: {"app":"web"}: `selector` does not match template `labels`',
      ],
    ],
    status: { replicas: 1, readyReplicas: 1 },
  },
  {
    path: `${NAMESPACE}/podtemplates`,
    object: { template: TEMPLATE },
    filled: { metadata: { generation: 1 }, template: { spec: { restartPolicy: "Always" } } },
    row: ["main", "nginx:1", "app=web"],
    refused: [
      [{ template: { spec: { containers: [] } } }, "template.spec.containers: Required value"],
    ],
  },
  {
    path: "/api/v1/persistentvolumes",
    object: {
      spec: {
        capacity: { storage: "1024Mi" },
        accessModes: ["ReadWriteOnce", "ReadOnlyMany"],
        hostPath: { path: "/data" },
        storageClassName: "manual",
      },
    },
    filled: {
      spec: {
        capacity: { storage: "1Gi" },
        persistentVolumeReclaimPolicy: "Retain",
        volumeMode: "Filesystem",
      },
      status: { phase: "Pending" },
    },
    row: ["1Gi", "RWO,ROX", "Retain", "Pending", "", "manual", "<unset>", "", "Filesystem"],
    refused: [
      [{ spec: { hostPath: null } }, "spec: Required value: must specify a volume type"],
      [
        { spec: { nfs: { server: "a", path: "/" } } },
        "spec.nfs: Forbidden: may not specify more than 1 volume type",
      ],
      [{ spec: { capacity: null } }, "spec.capacity: Required value"],
      [
        { spec: { hostPath: null, local: { path: "/disk" } } },
        "spec.nodeAffinity: Required value: Local volume requires node affinity",
      ],
    ],
    fixed: [
      [
        { spec: { hostPath: { path: "/other" } } },
        "spec.persistentvolumesource: Forbidden: spec.persistentvolumesource is immutable after creation",
      ],
    ],
    status: { phase: "Available" },
  },
  {
    path: `${NAMESPACE}/persistentvolumeclaims`,
    object: {
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    },
    filled: { spec: { volumeMode: "Filesystem" }, status: { phase: "Pending" } },
    row: ["Pending", "", "", "", "", "<unset>", "Filesystem"],
    refused: [
      [
        { spec: { accessModes: null } },
        "spec.accessModes: Required value: at least 1 access mode is required",
      ],
      [{ spec: { resources: null } }, "spec.resources[storage]: Required value"],
    ],
    fixed: [
      [
        { spec: { resources: { requests: { storage: "2Gi" } } } },
        "spec: Forbidden: spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims",
      ],
    ],
    status: { phase: "Bound", capacity: { storage: "1Gi" } },
  },
  {
    path: `${NAMESPACE}/limitranges`,
    object: {
      spec: { limits: [{ type: "Container", max: { cpu: "1" }, min: { memory: "1Mi" } }] },
    },
    filled: {
      spec: {
        limits: [{ default: { cpu: "1" }, defaultRequest: { cpu: "1", memory: "1Mi" } }],
      },
    },
    row: [],
    refused: [
      [
        { spec: { limits: [{ type: "Pod", max: { cpu: "1" }, min: { cpu: "2" } }] } },
        'spec.limits[0].min[cpu]: Invalid value: "2": min value 2 is greater than max value 1',
      ],
      [
        { spec: { limits: [{ type: "Pod", default: { cpu: "1" } }] } },
        "spec.limits[0].default: Forbidden: may not be specified when `type` is 'Pod'",
      ],
    ],
  },
  {
    path: `${NAMESPACE}/resourcequotas`,
    object: { spec: { hard: { pods: "10", "limits.cpu": "4" } } },
    row: ["", ""],
    refused: [
      [
        { spec: { hard: { things: "1" } } },
        'spec.hard[things]: Invalid value: "things": must be a standard resource',
      ],
      [
        { spec: { scopes: ["BestEffort"] } },
        'spec.scopes: Invalid value: ["BestEffort"]: unsupported scope applied to resource',
      ],
    ],
    fixed: [
      [
        { spec: { scopes: ["Terminating"] } },
        'spec.scopes: Invalid value: ["Terminating"]: field is immutable',
      ],
    ],
    status: { hard: { pods: "10" }, used: { pods: "1" } },
  },
]);

describe("core kinds that are not stored", () => {
  let server: ServerFixture;
  beforeAll(async () => {
    server = await openServer();
  });
  afterAll(() => server.close());

  it("component statuses report on the store, the scheduler and the controllers", async () => {
    const lease = (name: string, renewTime: string) => ({
      metadata: { name, namespace: "kube-system" },
      spec: { holderIdentity: `${name}-1`, leaseDurationSeconds: 15, renewTime },
    });
    const { client } = server.cluster;
    await client.create(NAMESPACES, { metadata: { name: "kube-system" } });
    await client.create(LEASES, lease("kube-scheduler", new Date().toISOString()));
    await client.create(LEASES, lease("kube-controller-manager", "2026-01-01T00:00:00.000000Z"));
    const headers = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
    const answer = await server.send({ path: "/api/v1/componentstatuses?limit=500", headers });
    expect((answer.json()["rows"] as Tree[]).map(({ cells }) => cells)).toEqual([
      [
        "controller-manager",
        "Unhealthy",
        "kube-controller-manager-1 has not renewed its lease since 2026-01-01T00:00:00.000000Z",
        "",
      ],
      ["etcd-0", "Healthy", "ok", ""],
      ["scheduler", "Healthy", "ok", ""],
    ]);
    const one = await server.send({ path: "/api/v1/componentstatuses/scheduler" });
    expect(one.json()).toMatchObject({ kind: "ComponentStatus", metadata: { name: "scheduler" } });
    const none = await server.send({ path: "/api/v1/componentstatuses/other" });
    expect(none.status).toBe(404);
    const cached = await server.send({ path: "/api/v1/componentstatuses?resourceVersion=0" });
    expect(cached.json()["items"]).toHaveLength(3);
  });

  it("a binding assigns a node to the pod with the same name", async () => {
    await server.send({ method: "POST", path: PODS, body: pod("placed") });
    const body = { metadata: { name: "placed" }, target: { kind: "Node", name: "node-1" } };
    const path = `${NAMESPACE}/bindings`;
    const bound = await server.send({ method: "POST", path, body });
    expect([bound.status, bound.json()["status"]]).toEqual([201, "Success"]);
    const read = await server.send({ path: `${PODS}/placed` });
    expect(at(read.json(), "spec.nodeName")).toBe("node-1");
    const again = await server.send({ method: "POST", path, body });
    expect(textAt(again.json(), "message")).toContain("is already assigned to node");
  });
});
