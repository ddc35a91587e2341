import type { KubeObject } from "@sagong/api";
import type { ResourceQuota, ResourceQuotaSpec } from "@sagong/api/gen/core-v1";
import {
  type KindDefinition,
  PERSISTENT_VOLUME_CLAIM,
  POD,
  RESOURCE_CLAIM,
  SERVICE,
} from "@sagong/api/kinds";
import { describe, expect, it } from "vitest";
import { chargeQuotas } from "./resource-quota.ts";
import { SERVER_CONTEXT } from "./write-context.ts";

type List = Readonly<Record<string, string>>;

/** A quota. By default nothing is used. */
function quotaOf(hard: List, used: List = {}, spec: ResourceQuotaSpec = {}): ResourceQuota {
  const none = Object.fromEntries(Object.keys(hard).map((name) => [name, "0"]));
  return {
    metadata: { name: "team" },
    spec: { hard, ...spec },
    status: { hard, used: { ...none, ...used } },
  };
}

interface Write {
  readonly quota: ResourceQuota;
  readonly before?: KubeObject;
  readonly subresource?: string;
}

/** Returns the quota usage after the write, or the error. */
function chargeFor(kind: unknown, object: object, { quota, before, subresource }: Write): unknown {
  const named = (one: object): KubeObject => ({ metadata: { name: "web" }, ...one });
  const request = {
    operation: before ? ("update" as const) : ("create" as const),
    kind: kind as KindDefinition,
    context: { ...SERVER_CONTEXT, subresource },
    object: named(object),
    before: before && named(before),
  };
  try {
    return chargeQuotas(request, [quota], 0)[0]?.status?.used;
  } catch (error) {
    return (error as Error).message.replace(/^.* is forbidden: /, "");
  }
}

const podWithResources = (requests: List, limits: List = {}): object => ({
  spec: { containers: [{ name: "main", image: "i", resources: { requests, limits } }] },
});

describe("chargeQuotas()", () => {
  it.each<readonly [string, unknown, object, ResourceQuota, unknown]>([
    [
      "adds a pod's requests to the usage",
      POD,
      podWithResources({ cpu: "500m", memory: "1Gi" }, { memory: "2Gi" }),
      quotaOf({ pods: "5", cpu: "2", "limits.memory": "4Gi" }, { cpu: "1", pods: "2" }),
      { pods: "3", cpu: "1500m", "limits.memory": "2Gi" },
    ],
    [
      "names exactly the exceeded resources",
      POD,
      podWithResources({ cpu: "1500m", memory: "1Gi" }),
      quotaOf(
        { pods: "5", "requests.cpu": "2", "requests.memory": "1Gi" },
        {
          "requests.cpu": "1",
          "requests.memory": "512Mi",
        },
      ),
      "exceeded quota: team, requested: requests.cpu=1500m,requests.memory=1Gi, used: requests.cpu=1,requests.memory=512Mi, limited: requests.cpu=2,requests.memory=1Gi",
    ],
    [
      "requires each container to specify the counted resources",
      POD,
      {
        spec: {
          containers: [
            { name: "b", image: "i" },
            { name: "a", image: "i", resources: { requests: { cpu: "1" } } },
          ],
        },
      },
      quotaOf({ "requests.cpu": "5", "limits.memory": "5Gi" }),
      "failed quota: team: must specify limits.memory for: a,b; requests.cpu for: b",
    ],
    [
      "rejects while the quota's usage is unknown",
      POD,
      podWithResources({}),
      { ...quotaOf({ pods: "5" }), status: { hard: { pods: "5" } } },
      "status unknown for quota: team, resources: pods",
    ],
    [
      "counts devices by their requests",
      POD,
      podWithResources({ "example.com/gpu": "2" }, { "example.com/gpu": "2" }),
      quotaOf({ "requests.example.com/gpu": "3" }),
      { "requests.example.com/gpu": "2" },
    ],
    [
      "skips pods outside its scopes",
      POD,
      podWithResources({ cpu: "1" }),
      quotaOf({ pods: "0" }, {}, { scopes: ["BestEffort"] }),
      undefined,
    ],
    [
      "counts pods of the priority classes that it selects",
      POD,
      { spec: { priorityClassName: "high", containers: [] } },
      quotaOf(
        { pods: "0" },
        {},
        {
          scopeSelector: {
            matchExpressions: [{ scopeName: "PriorityClass", operator: "In", values: ["high"] }],
          },
        },
      ),
      "exceeded quota: team, requested: pods=1, used: pods=0, limited: pods=0",
    ],
    [
      "counts the node ports that a service will get",
      SERVICE,
      { spec: { type: "LoadBalancer", ports: [{ port: 80 }, { port: 81 }] } },
      quotaOf({ "services.nodeports": "2", "services.loadbalancers": "1", services: "3" }),
      { "services.nodeports": "2", "services.loadbalancers": "1", services: "1" },
    ],
    [
      "counts storage by class",
      PERSISTENT_VOLUME_CLAIM,
      { spec: { storageClassName: "gold", resources: { requests: { storage: "2Gi" } } } },
      quotaOf({
        "requests.storage": "9Gi",
        "gold.storageclass.storage.k8s.io/requests.storage": "1Gi",
      }),
      "exceeded quota: team, requested: gold.storageclass.storage.k8s.io/requests.storage=2Gi, used: gold.storageclass.storage.k8s.io/requests.storage=0, limited: gold.storageclass.storage.k8s.io/requests.storage=1Gi",
    ],
    [
      "counts a claim's devices by class, using the maximum of alternatives",
      RESOURCE_CLAIM,
      {
        spec: {
          devices: {
            requests: [
              {
                name: "a",
                exactly: { deviceClassName: "gpu", allocationMode: "ExactCount", count: 2 },
              },
              {
                name: "b",
                firstAvailable: [
                  { name: "x", deviceClassName: "gpu", allocationMode: "ExactCount", count: 1 },
                  { name: "y", deviceClassName: "gpu", allocationMode: "ExactCount", count: 3 },
                  { name: "z", deviceClassName: "fpga", allocationMode: "All" },
                ],
              },
            ],
          },
        },
      },
      quotaOf({
        "gpu.deviceclass.resource.k8s.io/devices": "5",
        "fpga.deviceclass.resource.k8s.io/devices": "40",
        "count/resourceclaims.resource.k8s.io": "2",
      }),
      {
        "gpu.deviceclass.resource.k8s.io/devices": "5",
        "fpga.deviceclass.resource.k8s.io/devices": "32",
        "count/resourceclaims.resource.k8s.io": "1",
      },
    ],
  ])("%s", (_, kind, object, quota, expected) => {
    expect(chargeFor(kind, object, { quota })).toEqual(expected);
  });

  it("charges only the difference for an update", () => {
    const quota = quotaOf({ pods: "1", "requests.cpu": "2" }, { pods: "1", "requests.cpu": "1" });
    const before = { metadata: {}, ...podWithResources({ cpu: "1" }) };
    const resize = { quota, before, subresource: "resize" };
    expect(chargeFor(POD, podWithResources({ cpu: "1500m" }), resize)).toEqual({
      pods: "1",
      "requests.cpu": "1500m",
    });
    expect(chargeFor(POD, podWithResources({ cpu: "500m" }), resize)).toBeUndefined();
    expect(chargeFor(POD, podWithResources({ cpu: "3" }), resize)).toContain(
      "requested: requests.cpu=2,",
    );
  });
});
