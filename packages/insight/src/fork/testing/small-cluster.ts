/** A small cluster and its objects, for the tests of predictions. */
import { type KubeObject, NAMESPACES, NODES, type Resource, SERVICE_ACCOUNTS } from "@sagong/api";
import { nodeOf } from "@sagong/scheduler/testing";
import { chainChanges, put } from "../changes.ts";
import { ClusterFork } from "../cluster-fork.ts";
import type { ClusterCopy } from "../copy-cluster.ts";
import { type Change, predictChange, type Outcome } from "../predict-change.ts";

export const DEFAULT: { namespace: string } = { namespace: "default" };
export const place: { name: string; namespace: string } = { name: "web", ...DEFAULT };

export function deployment(
  replicas: number,
  { image = "none:1", cpu = "1", spec = {} }: { image?: string; cpu?: string; spec?: object } = {},
): KubeObject {
  const container = { name: "main", image, resources: { requests: { cpu } } };
  return {
    metadata: place,
    spec: {
      replicas,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: { containers: [container], ...spec },
      },
    },
  } as KubeObject;
}

export function withWaitingReason(pod: KubeObject, reason: string): KubeObject {
  const containerStatuses = [{ name: "main", ready: false, state: { waiting: { reason } } }];
  const status = { phase: "Running", conditions: [], containerStatuses };
  return { ...pod, status } as KubeObject;
}

export const budget = (minAvailable: number): KubeObject =>
  ({
    metadata: place,
    spec: { minAvailable, selector: { matchLabels: { app: "web" } } },
  }) as KubeObject;

/** A copy of a stable cluster that has these objects and two nodes with four CPUs each. */
export async function clusterWith(
  ...objects: readonly (readonly [resource: Resource, object: KubeObject])[]
): Promise<ClusterCopy> {
  const nodes = ["a", "b"].map((name) => {
    const node = nodeOf(name, { labels: { "kubernetes.io/hostname": name } });
    return { ...node, status: { ...node.status, conditions: [{ type: "Ready", status: "True" }] } };
  });
  const empty = [
    { resource: NAMESPACES, items: [{ metadata: { name: "default", uid: "1" } }] },
    {
      resource: SERVICE_ACCOUNTS,
      items: [{ metadata: { name: "default", uid: "2", ...DEFAULT } }],
    },
    { resource: NODES, items: nodes },
  ];
  const wallMs = Date.UTC(2026, 0, 1);
  const fork = await ClusterFork.open({ objects: empty, wallMs, canStart: async () => true });
  for (const [resource, object] of objects) await put(resource, object)(fork);
  return closeAndCopy(fork);
}

/** Waits until the fork is stable. */
export async function closeAndCopy(fork: ClusterFork): Promise<ClusterCopy> {
  await fork.runUntilStable();
  const copied = await Promise.all(
    (await fork.client.resources()).map(async (resource) => ({
      resource,
      items: (await fork.client.list(resource)).items,
    })),
  );
  await fork.close();
  const read = async () => ({ kind: "objects", items: [] }) as const;
  return { objects: copied, wallMs: fork.clock.wallMs(), unseen: [], read };
}

export async function outcomeOf(
  cluster: ClusterCopy,
  ...changes: readonly Change[]
): Promise<Outcome> {
  return predictChange(cluster, chainChanges(changes));
}

export const objectOf = (name: string, fields: object): KubeObject => ({
  metadata: { ...DEFAULT, name },
  ...fields,
});
export const service = (app: string): KubeObject =>
  objectOf("web", { spec: { selector: { app }, ports: [{ port: 80 }] } });
export const settings = (data: object): KubeObject => objectOf("settings", { data });
export const CONTAINERS: readonly { name: string; image: string }[] = [
  { name: "main", image: "none:1" },
];
export const USES_SETTINGS: { spec: object } = {
  spec: {
    volumes: [{ name: "v", configMap: { name: "settings", items: [{ key: "a", path: "a" }] } }],
  },
};
export const namesOf = (answers: Outcome["breaks"]): readonly string[] =>
  answers.map(({ about }) => about);
