/** Owners, node autoscalers and refused reads. The marks and events are those in each tool's source. */
import * as api from "@sagong/api";
import { expect, it } from "vitest";
import { isTransient } from "../state/answer-state.ts";
import { allHelp } from "./answer.ts";
import { explainAll } from "./explain-all.ts";
import { explain } from "./explain.ts";
import type { Reply } from "./questions.ts";
import { managerOf, managerText } from "./owners/manager-of.ts";
import { NODE, object, ownerMetadata } from "./testing/given-objects.ts";
import { shop } from "./testing/given-shop.ts";
import { explainFirstObject, judgeCluster, NOW } from "./testing/why-of.ts";

const tracked = (id: string) => ({ annotations: { "argocd.argoproj.io/tracking-id": id } });
const ofFlux = (group: string) => ({
  labels: {
    [`${group}.toolkit.fluxcd.io/name`]: "a",
    [`${group}.toolkit.fluxcd.io/namespace`]: "b",
  },
});
const ARGO = tracked("shop:apps/Deployment:default/web");
const INSTANCE = { labels: { "app.kubernetes.io/instance": "shop" } };
const HELM = { annotations: { "meta.helm.sh/release-name": "shop" } };

it.each([
  [ARGO, "the Argo CD Application shop"],
  [tracked("team_shop:apps/Deployment:default/web"), "the Argo CD Application team/shop"],
  [tracked("shop:apps/Deployment:other/web"), undefined],
  [
    { ...INSTANCE, managedFields: [{ manager: "argocd-controller" }] },
    "the Argo CD Application shop",
  ],
  [INSTANCE, undefined],
  [ofFlux("kustomize"), "the Flux Kustomization b/a"],
  [{ ...HELM, ...ofFlux("helm") }, "the Flux HelmRelease b/a"],
  [{ ...HELM, ...ownerMetadata("parent") }, undefined],
])("managerOf() reads %j as %s", (metadata, expected) => {
  const manager = managerOf(object(api.DEPLOYMENTS, "web", { metadata }));
  expect(manager && managerText(manager)).toBe(expected);
});

it.each([
  ["argocd-controller", "revert it in the source of the Argo CD Application shop"],
  ["kubectl-edit", "kubectl edit service/web -n default"],
])("advises for a write by %s: %s", (manager, advice) => {
  const managedFields = [{ manager, time: NOW, fieldsV1: { "f:spec": { "f:selector": {} } } }];
  const metadata = { ...ARGO, creationTimestamp: "2026-01-01T00:00:00Z", managedFields };
  const objects = [object(api.SERVICES, "web", { metadata, spec: { selector: { app: "wbe" } } })];
  const answer = explainFirstObject(api.SERVICES, {
    objects,
    resources: [api.SERVICES],
    isForeign: true,
  });
  expect(answer.causes).toMatchObject([{ isGuess: true, change: { source: "managedFields" } }]);
  expect(allHelp(answer)).toContain(`if that change is the cause: ${advice}`);
});

it.each([
  ["default-scheduler", "FailedScheduling", NOW, "Cluster Autoscaler may add a node", false],
  ["cluster-autoscaler", "TriggeredScaleUp", NOW, "has asked for a node", true],
  ["cluster-autoscaler", "NotTriggerScaleUp", NOW, "cannot add a suitable node", false],
  ["karpenter", "Nominated", "2025-12-31T23:00:00Z", "Karpenter has asked for a node", false],
  ["karpenter", "FailedScheduling", NOW, "Karpenter cannot add", false],
])(
  "after %s reports %s for a pod that waits since %s: %s",
  (component, reason, since, text, passes) => {
    const condition = { type: "PodScheduled", reason: "Unschedulable", lastTransitionTime: since };
    const event = { source: { component }, reason, involvedObject: { name: "web" } };
    const objects = [
      object(api.PODS, "web", {
        spec: { containers: [{ name: "main", resources: { requests: { cpu: "9" } } }] },
        status: { phase: "Pending", conditions: [condition] },
      }),
      NODE,
      object(api.CONFIG_MAPS, "cluster-autoscaler-status", {
        metadata: { namespace: "kube-system" },
      }),
      { ...object(api.EVENTS, "event"), ...event },
    ];
    const answer = explainFirstObject(api.PODS, { objects, isForeign: true });
    expect(answer.text).toContain(text);
    expect(isTransient(answer)).toBe(passes);
  },
);

it.each([
  api.CONFIG_MAPS,
  api.DEPLOYMENTS,
  api.INGRESS_CLASSES,
  api.NETWORK_POLICIES,
  api.NODES,
  api.PERSISTENT_VOLUME_CLAIMS,
  api.PODS,
  api.REPLICA_SETS,
  api.SECRETS,
  api.SERVICES,
])("a survey names refused $resource, and raises no alarm", (resource) => {
  const set = object(api.STATEFUL_SETS, "queue", { status: { readyReplicas: 1 } });
  const cluster = shop({ objects: resource === api.PODS ? [set] : [], forbidden: [resource] });
  const { result, unchecked } = judgeCluster(cluster, (facts) =>
    facts.trackUnchecked(() => explainAll(facts, undefined)),
  );
  expect(result.filter(({ isWell }) => !isWell)).toEqual([]);
  expect(unchecked).toContain(`the ${resource.resource}: forbidden`);
});

it.each([
  ["9", 15, false],
  ["1", 60, true],
])("a refused pod with %s CPUs is checked on %i of 60 nodes", (cpu, count, readsAll) => {
  const nodes = Array.from({ length: 60 }, (_, i) => ({
    ...NODE,
    metadata: { name: `n${i}`, labels: { pool: `p${i}` } },
  }));
  const pod = object(api.PODS, "web", {
    spec: {
      nodeSelector: { pool: "p59" },
      containers: [{ name: "main", resources: { requests: { cpu } } }],
    },
    status: { conditions: [{ type: "PodScheduled", reason: "Unschedulable" }] },
  }) as api.Stored;
  const replies = new Map<string, Reply>();
  const cluster = { objects: [pod, ...nodes], samplesNodes: true };
  const answer = judgeCluster(cluster, (facts) => explain(facts, api.PODS, pod), replies);
  expect(answer.nodes).toHaveLength(count);
  expect(answer.nodes?.map(({ node }) => node)).toContain("n59");
  expect(replies.has("pods in all namespaces")).toBe(readsAll);
  expect(answer.unchecked === undefined).toBe(readsAll);
});
