import { describe, expect, it } from "vitest";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { testCluster } from "./test-cluster.ts";

const GROUP = "/apis/storage.k8s.io/v1";
const DRIVER = "disks.example.com";

const volume = {
  spec: {
    accessModes: ["ReadWriteOnce"],
    capacity: { storage: "1Gi" },
    persistentVolumeReclaimPolicy: "Retain",
    storageClassName: "by-hand",
    csi: { driver: DRIVER, volumeHandle: "1" },
  },
};
const claim = {
  spec: {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
    storageClassName: "none",
  },
};
const attachment = {
  spec: { attacher: DRIVER, nodeName: "none", source: { persistentVolumeName: "none" } },
};
const condition = {
  type: "Checked",
  status: "True",
  reason: "Test",
  message: "by a test",
  lastTransitionTime: "2026-01-01T00:00:00Z",
};

describe.concurrent("storage", () => {
  const cluster = testCluster();

  // Kubernetes: CSIInlineVolumes should run through the lifecycle of a CSIDriver
  it("CSI drivers support every verb", () =>
    expectLifecycle(cluster.api, {
      path: `${GROUP}/csidrivers`,
      sample: { spec: { attachRequired: false, volumeLifecycleModes: ["Ephemeral"] } },
      change: { spec: { requiresRepublish: true } },
    }));

  // Kubernetes: CSIInlineVolumes should support CSIVolumeSource in Pod API
  it("a pod's spec keeps its inline CSI volume", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    const csi = { driver: DRIVER, readOnly: true, volumeAttributes: { size: "1" } };
    const sample = {
      spec: {
        nodeSelector: { runs: "nowhere" },
        containers: [
          {
            name: "main",
            image: "none",
            command: ["true"],
            volumeMounts: [{ name: "data", mountPath: "/data" }],
          },
        ],
        volumes: [{ name: "data", csi }],
      },
    };
    const pod = await api.create(`${path}/pods`, { metadata: { name: "inline" }, ...sample });
    expect(pod.spec?.["volumes"]).toContainEqual({ name: "data", csi });
    await expectLifecycle(api, { path: `${path}/pods`, sample });
  });

  // Kubernetes: CSINodes CSI Conformance should run through the lifecycle of a csinode
  it("CSI nodes support every verb", () =>
    expectLifecycle(cluster.api, {
      path: `${GROUP}/csinodes`,
      sample: { spec: { drivers: [{ name: DRIVER, nodeID: "a", topologyKeys: ["zone"] }] } },
    }));

  // Kubernetes: CSIStorageCapacity should support CSIStorageCapacities API operations
  it("storage capacities support every verb", async () => {
    const { name } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `${GROUP}/namespaces/${name}/csistoragecapacities`,
      sample: { storageClassName: "fast", nodeTopology: {}, capacity: "1Gi" },
      change: { capacity: "2Gi" },
    });
  });

  // Kubernetes: PersistentVolumes CSI Conformance should run through the lifecycle of a PV and a PVC
  it("volumes and claims support every verb", async () => {
    const { path } = await cluster.api.namespace();
    await Promise.all([
      expectLifecycle(cluster.api, {
        path: "/api/v1/persistentvolumes",
        sample: volume,
        change: { spec: { persistentVolumeReclaimPolicy: "Delete" } },
      }),
      expectLifecycle(cluster.api, { path: `${path}/persistentvolumeclaims`, sample: claim }),
    ]);
  });

  // Kubernetes: PersistentVolumes CSI Conformance should apply changes to a pv/pvc status
  it("the status of a volume and of a claim can be patched and updated", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    await api.create("/api/v1/persistentvolumes", { metadata: { name: "status" }, ...volume });
    await expectStatusEndpoint(api, "/api/v1/persistentvolumes/status", {
      patch: { message: "patched", reason: "Test" },
      update: { message: "updated", reason: "Test" },
    });
    await api.create(`${path}/persistentvolumeclaims`, { metadata: { name: "status" }, ...claim });
    await expectStatusEndpoint(api, `${path}/persistentvolumeclaims/status`, {
      patch: { conditions: [condition] },
      update: { conditions: [{ ...condition, status: "False" }] },
    });
  });

  // Kubernetes: StorageClasses CSI Conformance should run through the lifecycle of a StorageClass
  it("storage classes support every verb", () =>
    expectLifecycle(cluster.api, {
      path: `${GROUP}/storageclasses`,
      sample: { provisioner: DRIVER, reclaimPolicy: "Delete" },
      change: { allowVolumeExpansion: true },
    }));

  // Kubernetes: VolumeAttachment Conformance should run through the lifecycle of a VolumeAttachment
  it("volume attachments support every verb", () =>
    expectLifecycle(cluster.api, { path: `${GROUP}/volumeattachments`, sample: attachment }));

  // Kubernetes: VolumeAttachment Conformance should apply changes to a volumeattachment status
  it("a volume attachment's status can be patched and updated", async () => {
    const path = `${GROUP}/volumeattachments`;
    await cluster.api.create(path, { metadata: { name: "status" }, ...attachment });
    await expectStatusEndpoint(cluster.api, `${path}/status`, {
      patch: { attached: true },
      update: { attached: false },
    });
  });

  // Kubernetes: VolumeAttributesClass [FeatureGate:VolumeAttributesClass] should run through the lifecycle of a VolumeAttributesClass
  it("volume attributes classes support every verb", () =>
    expectLifecycle(cluster.api, {
      path: `${GROUP}/volumeattributesclasses`,
      sample: { driverName: DRIVER, parameters: { iops: "100" } },
    }));
});
