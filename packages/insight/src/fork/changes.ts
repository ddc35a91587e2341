/** Changes that can be applied to a fork, in the same way as a user would change the cluster. */
import {
  ifFound,
  isApiError,
  JOBS,
  keyOf,
  type KubeObject,
  NODES,
  type ObjectKey,
  PODS,
  type Resource,
  SERVICES,
  type Stored,
} from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Node, Pod, Service } from "@sagong/api/gen/core-v1";
import { restoreJob } from "@sagong/client/objects";
import { type Answer, nameOf, problemAnswer } from "../why/answer.js";
import type { ClusterFork } from "./cluster-fork.js";
import type { Change } from "./predict-change.js";
import { advanceUntilSettled } from "./virtual-time.js";

export interface NewNode {
  readonly name: string;
  /** Amounts by resource name: `cpu`, `memory` and others. */
  readonly allocatable: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
}

/** Applies several changes one after the other. */
export function chainChanges(changes: readonly Change[]): Change {
  return async (fork) => {
    const blocked: Answer[] = [];
    for (const change of changes) blocked.push(...(await change(fork)));
    return blocked;
  };
}

export function addNode({ name, allocatable, labels }: NewNode): Change {
  return async ({ client, clock }) => {
    const resources = { pods: "110", "ephemeral-storage": "100Gi", ...allocatable };
    const time = new Date(clock.wallMs()).toISOString();
    await client.create(NODES, {
      metadata: {
        name,
        labels: {
          "kubernetes.io/hostname": name,
          "kubernetes.io/os": "linux",
          ...labels,
        },
      },
      status: {
        allocatable: resources,
        capacity: resources,
        conditions: [{ type: "Ready", status: "True", lastTransitionTime: time }],
      },
    } as Node);
    // A new node has a taint until it is ready.
    await client.patch(NODES, { name }, { spec: { taints: null } }, { type: "merge" });
    return [];
  };
}

export function scale(resource: Resource, key: ObjectKey, replicas: number): Change {
  return async ({ client }) => {
    await client.patch(resource, key, { spec: { replicas } }, { type: "merge" });
    return [];
  };
}

/**
 * Creates or updates an object in the fork. `object` is the complete object that another server
 * returned, with all defaults. If the fork does not support the object, for example because only an
 * operator knows its kind, this is reported and the other changes continue.
 */
export function put(resource: Resource, object: KubeObject): Change {
  return async (fork) => {
    try {
      await write(fork, resource, object);
      return [];
    } catch (error) {
      if (!isApiError(error)) throw error;
      const about = `${resource.kind.toLowerCase()}/${keyOf(object).name}`;
      return [
        problemAnswer(
          about,
          `cannot be simulated, so its effects are not predicted: ${error.message}`,
        ),
      ];
    }
  };
}

async function write(
  { client }: ClusterFork,
  resource: Resource,
  object: KubeObject,
): Promise<void> {
  const { resourceVersion: _version, managedFields: _fields, ...metadata } = object.metadata;
  const wanted = { ...object, metadata };
  const known = await ifFound(client.get(resource, keyOf(object)));
  if (!known) {
    await client.create(resource, await withoutGeneratedValues(resource, wanted));
    return;
  }
  const { resourceVersion, uid } = known.metadata;
  await client.update(resource, { ...wanted, metadata: { ...metadata, resourceVersion, uid } });
}

/**
 * Removes values that the fork must generate itself. A job's selector and labels contain the other
 * server's uid, but the fork assigns a new one. A service's address is removed too, because the
 * fork may not know its range.
 */
async function withoutGeneratedValues(resource: Resource, object: KubeObject): Promise<KubeObject> {
  const { spec } = object as Service; // Only used if the resource is Service.
  if (
    resource.group === "" &&
    resource.resource === SERVICES.resource &&
    spec?.clusterIP !== "None"
  ) {
    const service: Service = {
      ...object,
      spec: { ...spec, clusterIP: undefined, clusterIPs: undefined },
    };
    return service;
  }
  const isJob = resource.group === JOBS.group && resource.resource === JOBS.resource;
  return isJob ? (await restoreJob(object as Job)).object : object; // The resource is Job.
}

/**
 * Drains a node like `kubectl drain`: cordons it, and then evicts each pod when its disruption
 * budget allows this.
 */
export function drain(name: string): Change {
  return async (fork) => {
    const { client, clock } = fork;
    await client.patch(NODES, { name }, { spec: { unschedulable: true } }, { type: "merge" });
    for (let before = Number.POSITIVE_INFINITY; ;) {
      const refused: Answer[] = [];
      for (const pod of podsToEvict(fork, name)) {
        const why = await advanceUntilSettled(clock, evict(fork, pod));
        if (why !== undefined) refused.push(why);
      }
      if (refused.length === 0) return [];
      if (refused.length >= before) return refused;
      before = refused.length;
      await fork.runUntilStable();
    }
  };
}

/** Removes a node together with its pods. */
export function removeNode(name: string): Change {
  return async (fork) => {
    const { client } = fork;
    await client.delete(NODES, { name });
    for (const pod of fork.pods.list()) {
      if (pod.spec?.nodeName !== name) continue;
      await client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
    }
    return [];
  };
}

function podsToEvict({ pods }: ClusterFork, name: string): readonly Stored<Pod>[] {
  return pods.list().filter(({ metadata, spec, status }) => {
    const isDaemon = metadata.ownerReferences?.some(({ kind }) => kind === "DaemonSet");
    const isOver = status?.phase === "Succeeded" || status?.phase === "Failed";
    const isLeaving = metadata.deletionTimestamp !== undefined;
    return spec?.nodeName === name && !isDaemon && !isOver && !isLeaving;
  });
}

/** Evicts a pod. Resolves with the reason if the eviction is refused. */
async function evict({ client }: ClusterFork, pod: Stored<Pod>): Promise<Answer | undefined> {
  const { name, namespace } = pod.metadata;
  const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
  try {
    await client.createSubresource(PODS, keyOf(pod), "eviction", body);
    return undefined;
  } catch (error) {
    if (isApiError(error, "NotFound")) return undefined;
    if (!isApiError(error, "TooManyRequests")) throw error;
    const why = error.details?.causes?.[0]?.message ?? error.message;
    return problemAnswer(
      nameOf("pod", pod),
      `does not leave node/${pod.spec?.nodeName ?? ""}: ${why}`,
      {
        help: ["one more replica, or a budget that lets one go"],
      },
    );
  }
}
