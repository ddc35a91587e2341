import {
  DEPLOYMENTS,
  ENDPOINTS,
  type KubeObject,
  NODES,
  PODS,
  REPLICA_SETS,
  type Resource,
} from "@sagong/api";
import { expect, it } from "vitest";
import { type ReadinessResource, readinessOf } from "./status-readiness.ts";

const JOBS: Resource = {
  group: "batch",
  version: "v1",
  resource: "jobs",
  kind: "Job",
  namespaced: true,
};
const SITES: ReadinessResource = { ...JOBS, group: "example.com", resource: "sites", kind: "Site" };
const condition = (type: string, status: string, message?: string) => ({
  conditions: [{ type, status, message }],
});

it.each<[string, ReadinessResource, object, string]>([
  ["a ready pod", PODS, { status: { phase: "Running", ...condition("Ready", "True") } }, "ready"],
  [
    "a pod without a node",
    PODS,
    { status: { phase: "Pending", ...condition("PodScheduled", "False", "no room") } },
    "waiting: it is Pending: no room",
  ],
  ["a new pod", PODS, {}, "waiting: it is Pending: no scheduler has looked at it yet"],
  ["a terminated pod", PODS, { status: { phase: "Failed" } }, "failed: it has ended (Failed)"],
  [
    "a pod without a command, on a node without images",
    PODS,
    { status: { containerStatuses: [{ state: { waiting: { reason: "CommandRequired" } } }] } },
    "failed: it can never start",
  ],
  [
    "a deployment that its controller has not observed",
    DEPLOYMENTS,
    { metadata: { generation: 2 }, status: { observedGeneration: 1 } },
    "waiting: Waiting for deployment spec update to be observed",
  ],
  [
    "a deployment that is rolling out",
    DEPLOYMENTS,
    { spec: { replicas: 2 }, status: { replicas: 2, updatedReplicas: 2, availableReplicas: 1 } },
    "waiting: 1 of 2 updated replicas are available",
  ],
  [
    "a deployment past its progress deadline",
    DEPLOYMENTS,
    {
      metadata: { name: "web" },
      status: { conditions: [{ type: "Progressing", reason: "ProgressDeadlineExceeded" }] },
    },
    'failed: deployment "web" exceeded its progress deadline',
  ],
  [
    "a replica set with too few replicas",
    REPLICA_SETS,
    { spec: { replicas: 3 }, status: { replicas: 3, readyReplicas: 1 } },
    "waiting: 1 of 3 pods are ready",
  ],
  ["a service without pods", ENDPOINTS, {}, "waiting: it has no pods"],
  [
    "a service whose pods are not ready",
    ENDPOINTS,
    { subsets: [{ notReadyAddresses: [{ ip: "127.1.0.1" }] }] },
    "waiting: none of its 1 pods is ready",
  ],
  [
    "a job that has only begun",
    JOBS,
    { status: {} },
    "waiting: its condition Complete is not True",
  ],
  [
    "a job that failed",
    JOBS,
    { status: condition("Failed", "True", "why") },
    "failed: it has failed: why",
  ],
  [
    "a node that is not ready",
    NODES,
    { status: condition("Ready", "False", "no disk") },
    "waiting: its condition Ready is not True: no disk",
  ],
  ["an object without a status", { ...NODES, resource: "settings" }, {}, "ready"],
  ["a custom resource of a kind without a status", SITES, {}, "ready"],
  [
    "a custom resource that its controller has not seen",
    { ...SITES, subresources: ["status"] },
    {},
    "waiting: it has no status: its controller has not seen it yet, or is not running",
  ],
  ["a custom resource with a status", SITES, { status: { url: "x" } }, "ready"],
  [
    "a custom resource that was changed since",
    SITES,
    {
      metadata: { generation: 2 },
      status: { observedGeneration: 1, ...condition("Ready", "True") },
    },
    "waiting: its controller has not seen its last change yet",
  ],
  [
    "a custom resource that is being reconciled",
    SITES,
    { status: condition("Reconciling", "True", "copying") },
    "waiting: its controller is working on it: copying",
  ],
  [
    "a stalled custom resource",
    SITES,
    { status: condition("Stalled", "True", "no such host") },
    "failed: it is stalled: no such host",
  ],
])("readinessOf() reports the readiness of %s", (_, resource, fields, expected) => {
  const object: KubeObject = { metadata: {}, ...fields };
  const readiness = readinessOf(resource, object);
  const text = "why" in readiness ? `${readiness.state}: ${readiness.why}` : readiness.state;
  expect(text).toBe(expected);
});
