/** Changes that can be applied to a fork, in the same way as a user would change the cluster. */
import {
  ADDED_GROUPS,
  apiVersionOf,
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
} from "@sagong/api";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { Node, Service } from "@sagong/api/gen/core-v1";
import { withoutMatchedLabels } from "@sagong/api/kinds";
import { restoreJob } from "@sagong/client/objects";
import { type Answer, problemAnswer } from "../why/answer.ts";
import type { ClusterFork } from "./cluster-fork.ts";
import { isSameResource } from "./copy-cluster.ts";
import { toForkVersion } from "./copy-resources.ts";
import type { Change, ChangeTarget } from "./predict-change.ts";
import { settle } from "./virtual-time.ts";

/** API groups whose controllers need a network or a storage driver. */
const UNSIMULATED_GROUPS = /^(?:gateway\.networking|snapshot\.storage|apiregistration)\.k8s\.io$/;

export interface NewNode {
  readonly name: string;
  /** Amounts by resource name: `cpu`, `memory` and others. */
  readonly allocatable: Readonly<Record<string, string>>;
  readonly labels: Readonly<Record<string, string>>;
}

export function changeOf(
  targets: readonly ChangeTarget[],
  apply: (fork: ClusterFork) => Promise<readonly Answer[]>,
): Change {
  return Object.assign(apply, { targets });
}

/** Applies several changes one after the other. */
export function chainChanges(changes: readonly Change[]): Change {
  const targets = changes.flatMap((change) => change.targets);
  return changeOf(targets, async (fork) => {
    const blocked: Answer[] = [];
    for (const change of changes) blocked.push(...(await change(fork)));
    return blocked;
  });
}

export function addNode({ name, allocatable, labels }: NewNode): Change {
  return changeOf([{ resource: NODES, key: { name } }], async ({ client, clock }) => {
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
  });
}

export function scale(resource: Resource, key: ObjectKey, replicas: number): Change {
  return changeOf([{ resource, key }], async (fork) => {
    if (isSimulated(fork, resource, key))
      await fork.client.patch(resource, key, { spec: { replicas } }, { type: "merge" });
    return [];
  });
}

/**
 * Creates or updates an object in the fork. `object` is the complete object that another server
 * returned, with all defaults. The fork may still refuse it, for example if it does not fit a quota
 * together with earlier objects. This is reported, and the other changes continue.
 */
export function put(served: Resource, object: KubeObject): Change {
  const resource = toForkVersion(served);
  const key = keyOf(object);
  return changeOf([{ resource: served, key, object }], async (fork) => {
    if (!isSimulated(fork, resource, key)) return [];
    try {
      await write(fork, resource, object);
      // Controllers work between the requests of an apply: a new namespace gets its service account.
      await settle();
      return [];
    } catch (error) {
      if (!isApiError(error)) throw error;
      const about = `${resource.kind.toLowerCase()}/${key.name}`;
      // The server has accepted the object under an installed definition, which the fork lacks.
      if (ADDED_GROUPS.has(resource.group) && error.reason === "Invalid") {
        fork.unpredicted.add(`the effects of ${about}`);
        return [];
      }
      return [problemAnswer(about, `would be refused: ${error.message}`)];
    }
  });
}

async function write(
  { client }: ClusterFork,
  resource: Resource,
  object: KubeObject,
): Promise<void> {
  const { resourceVersion: _version, managedFields: _fields, ...metadata } = object.metadata;
  const wanted = { ...object, apiVersion: apiVersionOf(resource), metadata };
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
 * fork may not know its range. A pod's selectors get its label keys again.
 */
async function withoutGeneratedValues(resource: Resource, object: KubeObject): Promise<KubeObject> {
  if (isSameResource(resource, PODS)) return withoutMatchedLabels(object);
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

/** Deletes an object, and with it the objects that it owns. */
export function remove(served: Resource, key: ObjectKey): Change {
  const resource = toForkVersion(served);
  return changeOf([{ resource: served, key, deletes: true }], async (fork) => {
    if (isSimulated(fork, resource, key))
      await ifFound(fork.client.delete(resource, key, { propagationPolicy: "Background" }));
    return [];
  });
}

/** Deletes an object, waits until it is gone, and creates it again. */
export function recreate(resource: Resource, object: KubeObject): Change {
  return changeOf([{ resource, key: keyOf(object), object, deletes: true }], async (fork) => {
    await remove(resource, keyOf(object))(fork);
    await settle();
    return put(resource, object)(fork);
  });
}

/** Whether the fork can store the object. Notes it if the object's controller does not run there. */
function isSimulated(fork: ClusterFork, resource: Resource, { name }: ObjectKey): boolean {
  const about = `${resource.kind.toLowerCase()}/${name}`;
  const isServed = fork.serves(resource);
  if (!isServed) fork.unpredicted.add(`what the operator of ${about} does`);
  else if (UNSIMULATED_GROUPS.test(resource.group) || resource.kind.includes("Webhook"))
    fork.unpredicted.add(`the effects of ${about}`);
  return isServed;
}

/** Removes a node together with its pods. */
export function removeNode(name: string): Change {
  return changeOf([{ resource: NODES, key: { name }, deletes: true }], async (fork) => {
    const { client } = fork;
    await client.delete(NODES, { name });
    for (const pod of fork.pods.list()) {
      if (pod.spec?.nodeName !== name) continue;
      await client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
    }
    return [];
  });
}
