/** Pods (k8s.io/kubernetes pkg/registry/core/pod). */
import type { Container, Pod } from "../../gen/core-v1.ts";
import { dnsLabelError } from "../../meta/names.ts";
import { qosClass } from "../../pod-qos.ts";
import { PODS } from "../../resources.ts";
import { ipWarnings } from "../../types/address-warnings.ts";
import { withAppArmorFields } from "../../types/app-armor-annotations.ts";
import { podWarnings } from "../../types/pod-warnings.ts";
import { syncSingularAndPlural } from "../../types/singular-and-plural-fields.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { AGE, column, NAME, wideColumn } from "../columns.ts";
import type { KindDefinition, WriteStrategy, Subresource } from "../kind-definition.ts";
import { METADATA_ONLY, workloadStrategy } from "../strategies.ts";
import { proxySubresource, statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { withMatchedLabels } from "./match-label-keys.ts";
import { BINDING } from "./pod-binding.ts";
import { gatesText, podReason, readyText, restartsText } from "./pod-cells.ts";
import { withCondition } from "./pod-condition.ts";
import { EPHEMERAL_CONTAINERS } from "./pod-ephemeral-containers.ts";
import { RESIZE } from "./pod-resize.ts";
import { validateNewPod, validatePod } from "./pod-rules.ts";
import { validatePodStatus } from "./pod-status-rules.ts";
import { checkPodUpdate } from "./pod-update.ts";

const GATED = {
  type: "PodScheduled",
  status: "False",
  reason: "SchedulingGated",
  message: "Scheduling is blocked due to non-empty scheduling gates",
};

const STRATEGY: WriteStrategy<Pod> = {
  ...workloadStrategy<Pod>(),
  returnsDeleted: true,
  prepareCreate: (pod) => {
    const created: Pod = {
      ...withAppArmorFields(withMatchedLabels(pod)),
      status: { phase: "Pending", qosClass: qosClass(pod) },
    };
    const isGated = (pod.spec?.schedulingGates ?? []).length > 0;
    return isGated ? withCondition(created, GATED, pod.metadata.creationTimestamp ?? "") : created;
  },
  // Old node agents damaged the owner references and omitted the QoS class, so the stored values are kept.
  prepareStatus: (now, before) => ({
    ...now,
    metadata: { ...now.metadata, ownerReferences: before.metadata.ownerReferences },
    status: { ...now.status, qosClass: now.status?.qosClass ?? before.status?.qosClass },
  }),
  graceSeconds: ({ spec, status: { phase } = {} }, asked) => {
    // The pod is removed at once if it has no running containers to stop.
    if (!spec?.nodeName || phase === "Succeeded" || phase === "Failed") return 0;
    const seconds = asked ?? spec.terminationGracePeriodSeconds ?? 30;
    // A negative grace period is treated as one second.
    return seconds < 0 ? 1 : seconds;
  },
};

export const POD: KindDefinition<Pod> = {
  ...PODS,
  singular: "pod",
  shortNames: ["po"],
  categories: ["all"],
  verbs: COLLECTION_VERBS,
  subresources: [
    streamSubresource("attach", "PodAttachOptions"),
    BINDING,
    EPHEMERAL_CONTAINERS,
    {
      name: "eviction",
      group: "policy",
      version: "v1",
      kind: "Eviction",
      verbs: ["create"],
      access: { type: "eviction" },
    },
    streamSubresource("exec", "PodExecOptions"),
    { name: "log", group: "", version: "v1", kind: "Pod", verbs: ["get"], access: { type: "log" } },
    streamSubresource("portforward", "PodPortForwardOptions"),
    proxySubresource(PODS),
    RESIZE,
    statusSubresource(PODS),
  ],
  storage: { folder: "pods" },
  defaults: (pod) => syncPodIps(withValidGracePeriod(applyPodDefaults(pod))),
  strategy: STRATEGY,
  rules: {
    ...METADATA_ONLY,
    always: validatePod,
    create: validateNewPod,
    update: checkPodUpdate,
    status: validatePodStatus,
  },
  // Warnings appear only when a pod is created, which a person usually does. Programs that update
  // the pod do not need the warnings again.
  warnings: (pod, before) => (before ? [] : [...nameWarnings(pod), ...podWarnings(pod)]),
  statusWarnings: ({ status }) =>
    (["podIPs", "hostIPs"] as const).flatMap((list) =>
      (status?.[list] ?? []).flatMap(({ ip }, i) => ipWarnings(ip, `status.${list}[${i}].ip`)),
    ),
  columns: [
    NAME,
    column("Ready", readyText),
    column("Status", podReason),
    column("Restarts", restartsText),
    AGE,
    wideColumn("IP", (pod) => pod.status?.podIP ?? "<none>"),
    wideColumn("Node", ({ spec }) => spec?.nodeName ?? "<none>"),
    wideColumn("Nominated Node", (pod) => pod.status?.nominatedNodeName ?? "<none>"),
    wideColumn("Readiness Gates", gatesText),
  ],
  selectableFields: [
    { name: "spec.nodeName", read: ({ spec }) => spec?.nodeName ?? "" },
    // Before v1, `spec.nodeName` was called `spec.host`. Old clients still send the old name.
    { name: "spec.host", read: ({ spec }) => spec?.nodeName ?? "" },
    { name: "spec.restartPolicy", read: ({ spec }) => spec?.restartPolicy ?? "" },
    { name: "spec.schedulerName", read: ({ spec }) => spec?.schedulerName ?? "" },
    { name: "spec.serviceAccountName", read: ({ spec }) => spec?.serviceAccountName ?? "" },
    { name: "spec.hostNetwork", read: ({ spec }) => String(spec?.hostNetwork ?? false) },
    { name: "status.phase", read: (pod) => pod.status?.phase ?? "" },
    { name: "status.podIP", read: (pod) => pod.status?.podIP ?? "" },
    // kube-apiserver accepts this field, but its value is always empty.
    { name: "status.podIPs", read: () => "" },
    { name: "status.nominatedNodeName", read: (pod) => pod.status?.nominatedNodeName ?? "" },
  ],
};

/**
 * A subresource that connects to a pod's containers or ports. The connection stays open until the
 * client closes it.
 */
function streamSubresource(name: string, kind: string): Subresource<Pod> {
  const verbs = ["create", "get"] as const;
  return { name, group: "", version: "v1", kind, verbs, access: { type: "streams" } };
}

/**
 * Defaults that apply to pods but not to templates (SetDefaults_Pod). Applying them to templates
 * would make every controller's template differ from its manifest.
 */
export function applyPodDefaults<T extends Pick<Pod, "spec">>(pod: T): T {
  const { spec } = pod;
  if (!spec) return pod;
  const { hostNetwork = false } = spec;
  const completed = (containers: readonly Container[]): readonly Container[] => {
    const complete = containers.map((one) => applyContainerDefaults(one, hostNetwork));
    return complete.some((one, i) => one !== containers[i]) ? complete : containers;
  };
  const defaults = withDefaults(spec, { enableServiceLinks: true, containers: [] });
  const containers = completed(defaults.containers);
  const initContainers = defaults.initContainers && completed(defaults.initContainers);
  const isWhole =
    defaults === spec && containers === spec.containers && initContainers === spec.initContainers;
  if (isWhole) return pod;
  return {
    ...pod,
    spec: { ...defaults, containers, ...(initContainers ? { initContainers } : {}) },
  };
}

/** A negative grace period becomes one second. Templates keep their value, as in Kubernetes. */
function withValidGracePeriod(pod: Pod): Pod {
  const { spec } = pod;
  if (!spec || (spec.terminationGracePeriodSeconds ?? 0) >= 0) return pod;
  return { ...pod, spec: { ...spec, terminationGracePeriodSeconds: 1 } };
}

function syncPodIps(pod: Pod): Pod {
  const { podIP, podIPs } = pod.status ?? {};
  if (podIP === podIPs?.[0]?.ip) return pod;
  const addresses = podIPs?.map(({ ip }) => ip);
  const { first, all = [] } = syncSingularAndPlural(podIP, addresses);
  return { ...pod, status: { ...pod.status, podIP: first, podIPs: all.map((ip) => ({ ip })) } };
}

function applyContainerDefaults(container: Container, hostNetwork: boolean): Container {
  const { ports = [], resources } = container;
  const { limits = {}, requests = {} } = resources ?? {};
  const isSized = Object.keys(limits).every((name) => requests[name] !== undefined);
  const sized = isSized
    ? container
    : { ...container, resources: { ...resources, requests: { ...limits, ...requests } } };
  // On the host network, a container port is also a port of the host.
  if (!hostNetwork || ports.every(({ hostPort }) => hostPort)) return sized;
  const hostPorts = ports.map((port) => ({
    ...port,
    hostPort: port.hostPort || port.containerPort,
  }));
  return { ...sized, ports: hostPorts };
}

function nameWarnings({ metadata: { name = "" } }: Pod): string[] {
  const error = dnsLabelError(name);
  if (error === undefined) return [];
  return [
    `metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label is recommended: [${error}]`,
  ];
}
