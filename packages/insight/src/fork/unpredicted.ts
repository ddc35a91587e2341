/** Names what a fork cannot know about one change. */
import { CONFIG_MAPS, HORIZONTAL_POD_AUTOSCALERS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { addToGroup } from "@sagong/base";
import { formatList } from "../why/answer.ts";
import { managerOf, managerText } from "../why/owners/manager-of.ts";
import { AUTOSCALER_STATUS, findNodeAutoscaler } from "../why/owners/node-autoscaler.ts";
import type { ClusterFork } from "./cluster-fork.ts";
import { copiedPods, readObject } from "./copy-cluster.ts";
import type { NarrowCopy } from "./narrow-copy.ts";
import type { PodChanges } from "./outcome/pod-changes.ts";
import type { WorkloadOutcome } from "./outcome/workload-outcome.ts";
import type { ChangeTarget } from "./predict-change.ts";
import type { ServerAdmission } from "./server-admission.ts";

export interface ChangedFork {
  readonly copy: NarrowCopy;
  readonly admission: ServerAdmission;
  readonly targets: readonly ChangeTarget[];
  readonly fork: ClusterFork;
  readonly log: PodChanges;
  readonly workloads: readonly WorkloadOutcome[];
}

/** Returns phrases such as `whether the image shop:2 can be pulled and starts`. */
export async function findUnpredicted(changed: ChangedFork): Promise<readonly string[]> {
  const { copy, fork, log } = changed;
  const created = [...log.after].flatMap(([uid, pod]) => (log.before.has(uid) ? [] : pod));
  const before = [...log.before.values(), ...copiedPods(copy.aside)];
  const images = [...new Set(created.flatMap(imagesOf))].filter(
    (image) => !before.some((pod) => runsImage(pod, image)),
  );
  const checks = created.length > 0 ? [...changed.admission.unknown] : [];
  return [
    ...(images.length > 0 ? [`whether new images start: ${formatList(images)}`] : []),
    ...checks.map((name) => `what ${name} does with new pods`),
    ...(await autoscalersOf(changed)).map(
      (name) => `how horizontalpodautoscaler/${name} reacts to load`,
    ),
    ...(await findNewNodes(copy, created)),
    ...(await findReverts(changed)),
    ...(copy.incompatible ?? []).map((name) => `the effects of the ${name}`),
    ...fork.unpredicted,
  ];
}

function runsImage(pod: Pod, image: string): boolean {
  const lists = [pod.spec?.containers, pod.spec?.initContainers];
  return lists.some((list) => list?.some((one) => one.image === image)) && isReady(pod);
}

function imagesOf({ spec }: Pod): readonly string[] {
  return [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].flatMap(
    ({ image }) => image ?? [],
  );
}

async function findNewNodes(copy: NarrowCopy, created: readonly Pod[]): Promise<readonly string[]> {
  if (created.every(({ spec }) => spec?.nodeName || spec?.schedulingGates?.length)) return [];
  const status = await readObject(copy, CONFIG_MAPS, AUTOSCALER_STATUS);
  const autoscaler = findNodeAutoscaler({ resources: copy.served ?? [], status });
  return autoscaler ? [`whether ${autoscaler} adds a node for the pods that find none`] : [];
}

async function findReverts({ copy, targets }: ChangedFork): Promise<readonly string[]> {
  const owned = new Map<string, string[]>();
  for (const { resource, key } of targets) {
    const object = await readObject(copy, resource, key);
    const manager = object && managerOf(object);
    // Helm changes nothing by itself.
    if (manager && manager.tool !== "Helm")
      addToGroup(owned, managerText(manager), `${resource.kind.toLowerCase()}/${key.name}`);
  }
  return [...owned].map(
    ([manager, names]) =>
      `whether ${manager}, which manages ${formatList(names)}, reverts the change`,
  );
}

async function autoscalersOf({ fork, workloads }: ChangedFork): Promise<readonly string[]> {
  const { items } = await fork.client.list(HORIZONTAL_POD_AUTOSCALERS);
  return items.flatMap(({ metadata, spec }) => {
    const target = `${spec?.scaleTargetRef.kind.toLowerCase()}/${spec?.scaleTargetRef.name}`;
    const isChanged = workloads.some(
      ({ about, namespace }) => about === target && namespace === metadata.namespace,
    );
    return isChanged ? metadata.name : [];
  });
}
