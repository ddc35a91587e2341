import { describe, it } from "vitest";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { testCluster } from "./test-cluster.ts";

const GROUP = "/apis/resource.k8s.io/v1";
const DRIVER = "gpu.example.com";
const devices = { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] };

describe.concurrent("dynamic resources", () => {
  const cluster = testCluster();

  // Kubernetes: [DRA] CRUD Tests resource.k8s.io/v1 DeviceClass
  it("device classes support every verb", () => {
    const classSelecting = (driver: string): object => ({
      spec: { selectors: [{ cel: { expression: `device.driver == "${driver}"` } }] },
    });
    return expectLifecycle(cluster.api, {
      path: `${GROUP}/deviceclasses`,
      sample: classSelecting(DRIVER),
      change: classSelecting("other.example.com"),
    });
  });

  // Kubernetes: [DRA] CRUD Tests resource.k8s.io/v1 DeviceTaintRule
  it("device taint rules support every verb, and have a status", async () => {
    const path = `${GROUP}/devicetaintrules`;
    const sample = { spec: { taint: { key: "testing", effect: "None" } } };
    const change = { spec: { taint: { key: "testing", effect: "NoExecute" } } };
    await expectLifecycle(cluster.api, { path, sample, change });
    await cluster.api.create(path, { metadata: { name: "status" }, ...sample });
    const condition = {
      type: "Tested",
      reason: "Test",
      message: "A test",
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    await expectStatusEndpoint(cluster.api, `${path}/status`, {
      patch: { conditions: [{ ...condition, status: "False" }] },
      update: { conditions: [{ ...condition, status: "True" }] },
    });
  });

  // Kubernetes: [DRA] CRUD Tests resource.k8s.io/v1 ResourceClaim
  it("resource claims support every verb, and have a status", async () => {
    const { name } = await cluster.api.namespace();
    const path = `${GROUP}/namespaces/${name}/resourceclaims`;
    await expectLifecycle(cluster.api, { path, sample: { spec: { devices } } });
    await cluster.api.create(path, { metadata: { name: "status" }, spec: { devices } });
    const results = [{ request: "gpu", driver: DRIVER, pool: "a", device: "0" }];
    await expectStatusEndpoint(cluster.api, `${path}/status`, {
      patch: { allocation: { devices: { results } } },
      update: { devices: [{ driver: DRIVER, pool: "a", device: "0", data: { ready: true } }] },
    });
  });

  // Kubernetes: [DRA] CRUD Tests resource.k8s.io/v1 ResourceClaimTemplate
  it("templates of resource claims support every verb", async () => {
    const { name } = await cluster.api.namespace();
    await expectLifecycle(cluster.api, {
      path: `${GROUP}/namespaces/${name}/resourceclaimtemplates`,
      sample: { spec: { spec: { devices } } },
    });
  });

  // Kubernetes: [DRA] CRUD Tests resource.k8s.io/v1 ResourceSlice
  it("resource slices support every verb", () =>
    expectLifecycle(cluster.api, {
      path: `${GROUP}/resourceslices`,
      sample: {
        spec: {
          driver: DRIVER,
          pool: { name: "a", generation: 1, resourceSliceCount: 1 },
          allNodes: true,
          devices: [{ name: "0" }],
        },
      },
      change: { spec: { devices: [{ name: "0" }, { name: "1" }] } },
    }));
});
