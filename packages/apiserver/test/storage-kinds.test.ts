import { expect, it, onTestFinished } from "vitest";
import { openServer, type Tree } from "./fixture.ts";
import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/storage.k8s.io/v1";

testKinds([
  {
    path: `${GROUP}/storageclasses`,
    object: {
      provisioner: "example.com/disk",
      parameters: { type: "ssd" },
      allowedTopologies: [{ matchLabelExpressions: [{ key: "zone", values: ["a"] }] }],
    },
    filled: { reclaimPolicy: "Delete", volumeBindingMode: "Immediate" },
    row: ["example.com/disk", "Delete", "Immediate", false],
    refused: [
      [{ provisioner: null }, "provisioner: Required value"],
      [
        { reclaimPolicy: "Recycle" },
        'reclaimPolicy: Unsupported value: "Recycle": supported values: "Delete", "Retain"',
      ],
    ],
    fixed: [
      [
        { parameters: { type: "hdd" } },
        "parameters: Forbidden: updates to parameters are forbidden.",
      ],
      [
        { volumeBindingMode: "WaitForFirstConsumer" },
        'volumeBindingMode: Invalid value: "WaitForFirstConsumer": field is immutable',
      ],
    ],
  },
  {
    path: `${GROUP}/volumeattributesclasses`,
    object: { driverName: "disk.example.com", parameters: { iops: "4000" } },
    row: ["disk.example.com"],
    refused: [
      [
        { parameters: null },
        "parameters: Required value: must contain at least one key/value pair",
      ],
    ],
    fixed: [
      [{ driverName: "other" }, "driverName: Forbidden: updates to driverName are forbidden."],
    ],
  },
  {
    path: `${GROUP}/volumeattachments`,
    object: {
      spec: {
        attacher: "disk.example.com",
        nodeName: "node-1",
        source: { persistentVolumeName: "pv-1" },
      },
    },
    filled: { status: { attached: false } },
    row: ["disk.example.com", "pv-1", "node-1", false],
    refused: [
      [
        { spec: { source: { persistentVolumeName: null } } },
        "spec.source: Required value: must specify exactly one of inlineVolumeSpec and persistentVolumeName",
      ],
    ],
    fixed: [[{ spec: { nodeName: "node-2" } }, "field is immutable"]],
    status: { attached: true, attachmentMetadata: { device: "/dev/sdb" } },
  },
  {
    path: `${GROUP}/csidrivers`,
    name: "disk.example.com",
    object: { spec: { tokenRequests: [{ audience: "vault", expirationSeconds: 600 }] } },
    filled: {
      metadata: { generation: 1 },
      spec: {
        attachRequired: true,
        fsGroupPolicy: "ReadWriteOnceWithFSType",
        volumeLifecycleModes: ["Persistent"],
      },
    },
    row: [true, false, false, "vault", false, "Persistent"],
    warning: "spec.serviceAccountTokenInSecrets is unset",
    refused: [
      [
        { spec: { tokenRequests: [{ audience: "a", expirationSeconds: 5 }] } },
        "spec.tokenRequests[0].expirationSeconds: Invalid value: 5: may not specify a duration less than 10 minutes",
      ],
      [
        { spec: { volumeLifecycleModes: ["Once"] } },
        'spec.volumeLifecycleModes: Unsupported value: "Once": supported values: "Persistent", "Ephemeral"',
      ],
    ],
    fixed: [
      [
        { spec: { attachRequired: false } },
        "spec.attachedRequired: Invalid value: false: field is immutable",
      ],
    ],
  },
  {
    path: `${GROUP}/csinodes`,
    name: "node-1",
    object: {
      spec: {
        drivers: [
          {
            name: "disk.example.com",
            nodeID: "n1",
            topologyKeys: ["zone"],
            allocatable: { count: 8 },
          },
        ],
      },
    },
    row: [1],
    refused: [
      [{ spec: { drivers: [{ name: "disk" }] } }, "spec.drivers[0].nodeID: Required value"],
    ],
    fixed: [
      [
        { spec: { drivers: [{ name: "disk.example.com", nodeID: "n2" }] } },
        'spec.drivers: Invalid value: {"name":"disk.example.com","nodeID":"n2"}: field is immutable',
      ],
    ],
  },
  {
    path: `${GROUP}/namespaces/default/csistoragecapacities`,
    object: {
      storageClassName: "fast",
      capacity: "10Gi",
      nodeTopology: { matchLabels: { zone: "a" } },
    },
    row: ["fast", "10Gi"],
    refused: [
      [{ capacity: "-1" }, 'capacity: Invalid value: "-1": must be greater than or equal to 0'],
    ],
    fixed: [
      [{ storageClassName: "slow" }, 'storageClassName: Invalid value: "slow": field is immutable'],
    ],
  },
]);

it("a table of storage classes marks only the default that claims get", async () => {
  const server = await openServer();
  onTestFinished(() => server.close());
  const path = `${GROUP}/storageclasses`;
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  for (const name of ["b", "a"]) {
    const body = { metadata: { name, annotations }, provisioner: "example.com/disk" };
    await server.send({ method: "POST", path, body });
  }
  const headers = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
  const rows = (await server.send({ path, headers })).json()["rows"] as Tree[];
  const names = rows.map(({ cells }) => (cells as string[])[0]);
  expect(names).toEqual(expect.arrayContaining(["a (default)", "b"]));
});
