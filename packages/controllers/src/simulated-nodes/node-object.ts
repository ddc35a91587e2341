/** Builds the Node object of a simulated node, and updates it for new settings. Pure. */
import { SIMULATED } from "@sagong/api/extensions";
import type { Node, NodeCondition, Taint } from "@sagong/api/gen/core-v1";
import { KUBERNETES_VERSION, limitJsonDepth } from "@sagong/base";
import { nodeAddressOf, podRangeOf } from "./addresses.ts";

/** The number of simulated nodes, and what each of them looks like. */
export interface SimulatedNodeSettings {
  readonly count: number;
  /** Resources of each node, such as `{ cpu: "4" }`. Default: 32 CPUs, 256Gi of memory, 110 pods. */
  readonly capacity?: Readonly<Record<string, string>> | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly taints?: readonly Taint[] | undefined;
}

type NodeTemplate = Omit<SimulatedNodeSettings, "count">;

/** Annotation with the settings that were last applied to the node, as JSON. */
const APPLIED = "sagong.dev/simulated-settings";
const CAPACITY = { cpu: "32", memory: "256Gi", "ephemeral-storage": "1Ti", pods: "110" };

const CONDITIONS = [
  { type: "MemoryPressure", status: "False", reason: "KubeletHasSufficientMemory" },
  { type: "DiskPressure", status: "False", reason: "KubeletHasNoDiskPressure" },
  { type: "PIDPressure", status: "False", reason: "KubeletHasSufficientPID" },
  { type: "Ready", status: "True", reason: "KubeletReady" },
];

export function nodeNameOf(number: number): string {
  return `simulated-${number}`;
}

/** Undefined if the name does not have the form of a simulated node's name. */
export function nodeNumberOf(name: string | undefined): number | undefined {
  const digits = /^simulated-([1-9]\d*)$/.exec(name ?? "")?.[1];
  return digits === undefined ? undefined : Number(digits);
}

export function newNode(number: number, template: NodeTemplate, now: string): Node {
  const name = nodeNameOf(number);
  const podCIDR = podRangeOf(number);
  const node: Node = {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name },
    spec: { podCIDR, podCIDRs: [podCIDR] },
    status: {
      conditions: healthyConditions(now),
      addresses: [
        { type: "InternalIP", address: nodeAddressOf(number) },
        { type: "Hostname", address: name },
      ],
      nodeInfo: {
        machineID: name,
        systemUUID: name,
        bootID: name,
        kernelVersion: "",
        osImage: "simulated",
        operatingSystem: "linux",
        architecture: "amd64",
        containerRuntimeVersion: "simulated://1",
        kubeletVersion: `v${KUBERNETES_VERSION}+sagong.simulated`,
        kubeProxyVersion: "",
      },
    },
  };
  return withTemplate(node, template);
}

export function hasTemplate({ metadata }: Node, template: NodeTemplate): boolean {
  return metadata.annotations?.[APPLIED] === templateText(template);
}

/** Replaces the earlier settings. Labels and taints that others have added stay. */
export function withTemplate(node: Node, template: NodeTemplate): Node {
  const { metadata, spec, status } = node;
  const before = JSON.parse(
    limitJsonDepth(metadata.annotations?.[APPLIED] ?? "{}"),
  ) as NodeTemplate; // Written below.
  const { taints = [] } = template;
  const replaced = [...(before.taints ?? []), ...taints];
  const otherTaints = (spec?.taints ?? []).filter(
    ({ key, effect }) => !replaced.some((one) => one.key === key && one.effect === effect),
  );
  const otherLabels = Object.entries(metadata.labels ?? {}).filter(
    ([key]) => before.labels?.[key] === undefined,
  );
  const labels = {
    "kubernetes.io/arch": "amd64",
    "kubernetes.io/hostname": metadata.name ?? "",
    "kubernetes.io/os": "linux",
    ...Object.fromEntries(otherLabels),
    ...template.labels,
    [SIMULATED]: "true",
  };
  const annotations = { ...metadata.annotations, [APPLIED]: templateText(template) };
  const capacity = { ...CAPACITY, ...template.capacity };
  return {
    ...node,
    metadata: { ...metadata, labels, annotations },
    spec: { ...spec, taints: [...otherTaints, ...taints] },
    status: { ...status, capacity, allocatable: capacity },
  };
}

export function healthyConditions(now: string): NodeCondition[] {
  return CONDITIONS.map((one) => ({ ...one, lastHeartbeatTime: now, lastTransitionTime: now }));
}

/** Whether the node controller has missed the node's heartbeats, for example at a breakpoint. */
export function isMarkedSilent({ status }: Node): boolean {
  const ready = status?.conditions?.find(({ type }) => type === "Ready");
  return ready?.reason === "NodeStatusUnknown" && ready.status === "Unknown";
}

function templateText({ capacity, labels, taints }: NodeTemplate): string {
  return JSON.stringify({ capacity, labels, taints });
}
