/**
 * Selects the nodes for a daemon set, and builds the pods for them. Each pod is pinned to its node
 * by a node affinity for the node's name; the scheduler binds it. Pure.
 */
import { tolerates } from "@sagong/api";
import type { DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Node, Pod, PodSpec, PodTemplateSpec, Toleration } from "@sagong/api/gen/core-v1";
import { hasBlockingTaint, requiredNodeAffinity } from "@sagong/scheduler/plugins";

/** Pod label: the hash of the revision from which the pod was created. */
export const HASH_LABEL = "controller-revision-hash";
const GENERATION_LABEL = "pod-template-generation";
const GENERATION_ANNOTATION = "deprecated.daemonset.template.generation";

/**
 * Taints that all daemon pods tolerate. Daemon pods stay on a node with problems, and also start on
 * a node that accepts no other pods.
 */
const TOLERATED: readonly (readonly [condition: string, effect: string])[] = [
  ["not-ready", "NoExecute"],
  ["unreachable", "NoExecute"],
  ["disk-pressure", "NoSchedule"],
  ["memory-pressure", "NoSchedule"],
  ["pid-pressure", "NoSchedule"],
  ["unschedulable", "NoSchedule"],
];
const TOLERATED_ON_HOST_NETWORK = ["network-unavailable", "NoSchedule"] as const;

export interface NodePlacement {
  /** Whether a pod should be created on the node if the node has none. */
  readonly shouldRun: boolean;
  /** Whether an existing pod may stay, even if no new pod would be created on this node. */
  readonly mayStay: boolean;
}

/** The daemon set's pod template with the labels and tolerations that every daemon pod has. */
export function daemonTemplate({ metadata, spec }: DaemonSet, hash: string): PodTemplateSpec {
  const template = spec?.template;
  const generation = metadata.annotations?.[GENERATION_ANNOTATION];
  return {
    metadata: {
      ...template?.metadata,
      labels: {
        ...template?.metadata?.labels,
        ...(generation === undefined ? {} : { [GENERATION_LABEL]: generation }),
        [HASH_LABEL]: hash,
      },
    },
    spec: withTolerations(template?.spec ?? { containers: [] }),
  };
}

/**
 * Pins the template to a node. This replaces the template's required node affinity, which was
 * already checked when the node was selected.
 */
export function pinToNode(template: PodTemplateSpec, nodeName: string): PodTemplateSpec {
  const { affinity, ...spec } = template.spec ?? { containers: [] };
  const names = { key: "metadata.name", operator: "In", values: [nodeName] };
  const nodeAffinity = {
    ...affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchFields: [names] }],
    },
  };
  return { ...template, spec: { ...spec, affinity: { ...affinity, nodeAffinity } } };
}

/** The node that a pod runs on or is pinned to. */
export function nodeNameOf({ spec }: Pod): string | undefined {
  if (spec?.nodeName) return spec.nodeName;
  const { requiredDuringSchedulingIgnoredDuringExecution: required } =
    spec?.affinity?.nodeAffinity ?? {};
  const fields = (required?.nodeSelectorTerms ?? []).flatMap(({ matchFields = [] }) => matchFields);
  return fields.find(({ key, operator }) => key === "metadata.name" && operator === "In")
    ?.values?.[0];
}

export function placementOf({ spec }: DaemonSet): (node: Node) => NodePlacement {
  const pod: Pod = {
    metadata: {},
    spec: withTolerations(spec?.template.spec ?? { containers: [] }),
  };
  const isWanted = requiredNodeAffinity(pod);
  const nodeName = pod.spec?.nodeName ?? "";
  return (node) => {
    const isNamed = nodeName === "" || nodeName === node.metadata.name;
    if (!isNamed || isWanted?.(node) === false) return { shouldRun: false, mayStay: false };
    const isEvicted = (node.spec?.taints ?? []).some(
      (taint) => taint.effect === "NoExecute" && !tolerates(pod, taint),
    );
    return { shouldRun: !hasBlockingTaint(pod, node), mayStay: !isEvicted };
  };
}

function withTolerations(spec: PodSpec): PodSpec {
  const wanted = spec.hostNetwork ? [...TOLERATED, TOLERATED_ON_HOST_NETWORK] : TOLERATED;
  const added = wanted.map(([condition, effect]): Toleration => {
    return { key: `node.kubernetes.io/${condition}`, operator: "Exists", effect };
  });
  // The template may contain a toleration for the same taint with `tolerationSeconds`. Ours has no
  // time limit and replaces it.
  const own = (spec.tolerations ?? []).filter(
    ({ key, operator, effect }) =>
      !added.some((one) => one.key === key && one.operator === operator && one.effect === effect),
  );
  return { ...spec, tolerations: [...own, ...added] };
}
