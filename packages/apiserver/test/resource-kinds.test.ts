import { expect } from "vitest";
import { testKinds } from "./kind-cases.ts";

const GROUP = "/apis/resource.k8s.io/v1";
const claim = {
  devices: {
    requests: [
      {
        name: "gpu",
        exactly: {
          deviceClassName: "gpu.example.com",
          selectors: [{ cel: { expression: "device.driver == 'gpu.example.com'" } }],
          tolerations: [{ key: "example.com/old", operator: "Exists", effect: "NoSchedule" }],
        },
      },
      {
        name: "nic",
        firstAvailable: [{ name: "fast", deviceClassName: "nic", allocationMode: "All" }],
      },
    ],
    constraints: [{ requests: ["gpu", "nic/fast"], matchAttribute: "example.com/numa" }],
    config: [
      { requests: ["gpu"], opaque: { driver: "gpu.example.com", parameters: { mode: "fast" } } },
    ],
  },
};
const completeClaim = {
  devices: {
    requests: [{ exactly: { allocationMode: "ExactCount", count: 1 } }, { name: "nic" }],
  },
};
const device = { driver: "gpu.example.com", pool: "node-1", device: "gpu-0" };

testKinds([
  {
    path: `${GROUP}/devicetaintrules`,
    object: { spec: { deviceSelector: device, taint: { key: "broken", effect: "NoExecute" } } },
    filled: { metadata: { generation: 1 }, spec: { taint: { timeAdded: expect.any(String) } } },
    row: ["broken", "", "NoExecute", expect.any(String)],
    refused: [
      [{ spec: { taint: { key: "broken", effect: "" } } }, "spec.taint.effect: Required value"],
    ],
    fixed: [
      [{ spec: { deviceSelector: { pool: "" } } }, "spec.deviceSelector.pool: Required value"],
    ],
  },
  {
    path: `${GROUP}/deviceclasses`,
    name: "gpu.example.com",
    object: {
      spec: {
        selectors: [{ cel: { expression: "device.driver == 'gpu.example.com'" } }],
        extendedResourceName: "example.com/gpu",
      },
    },
    filled: { metadata: { generation: 1 } },
    row: [],
    refused: [
      [{ spec: { selectors: [{}] } }, "spec.selectors[0].cel: Required value"],
      [
        { spec: { selectors: [{ cel: { expression: "device.driver" } }] } },
        'spec.selectors[0].cel.expression: Invalid value: "device.driver": must evaluate to bool or the unknown type, not string',
      ],
      [
        { spec: { extendedResourceName: "cpu" } },
        'spec.extendedResourceName: Invalid value: "cpu": must be a valid extended resource name',
      ],
    ],
    fixed: [[{ spec: { config: [{}] } }, "spec.config[0].opaque: Required value"]],
  },
  {
    path: `${GROUP}/namespaces/default/resourceclaims`,
    object: { spec: claim },
    filled: { spec: completeClaim },
    row: ["pending"],
    refused: [
      [
        { spec: { devices: { requests: [{ name: "gpu" }] } } },
        "spec.devices.requests[0]: Required value: exactly one of `exactly` or `firstAvailable` is required",
      ],
      [
        { spec: { devices: { constraints: [{ requests: ["tpu"], matchAttribute: "a.b/c" }] } } },
        `spec.devices.constraints[0].requests[0]: Invalid value: "tpu": must be the name of a request in the claim or the name of a request and a subrequest separated by '/'`,
      ],
    ],
    fixed: [[{ spec: { devices: { config: null } } }, "field is immutable"]],
    status: {
      allocation: { devices: { results: [{ request: "gpu", ...device }] } },
      reservedFor: [{ resource: "pods", name: "trainer", uid: "1" }],
      devices: [device],
    },
  },
  {
    path: `${GROUP}/namespaces/default/resourceclaimtemplates`,
    object: { spec: { metadata: { labels: { app: "trainer" } }, spec: claim } },
    filled: { spec: { spec: completeClaim } },
    row: [],
    refused: [
      [
        { spec: { spec: { devices: { requests: [{ name: "A", exactly: {} }] } } } },
        'spec.spec.devices.requests[0].name: Invalid value: "A"',
      ],
    ],
    fixed: [[{ spec: { metadata: null } }, "field is immutable"]],
  },
  {
    path: `${GROUP}/resourceslices`,
    object: {
      spec: {
        driver: "gpu.example.com",
        nodeName: "node-1",
        pool: { name: "node-1", resourceSliceCount: 1, generation: 1 },
        devices: [
          {
            name: "gpu-0",
            attributes: { model: { string: "a100" }, "example.com/driver": { version: "1.2.3" } },
            capacity: { memory: { value: "80Gi" } },
            taints: [{ key: "example.com/old", effect: "NoSchedule" }],
          },
        ],
      },
    },
    row: ["node-1", "gpu.example.com", "node-1"],
    refused: [
      [
        { spec: { allNodes: true } },
        'spec: Invalid value: "{`nodeName`, `allNodes`}": exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required, but multiple fields are set',
      ],
      [
        { spec: { devices: [{ name: "a", attributes: { v: { version: "1.2" } } }] } },
        'spec.devices[0].attributes[v].version: Invalid value: "1.2": must be a string compatible with semver.org spec 2.0.0',
      ],
    ],
    fixed: [
      [{ spec: { driver: "other" } }, 'spec.driver: Invalid value: "other": field is immutable'],
    ],
  },
]);
