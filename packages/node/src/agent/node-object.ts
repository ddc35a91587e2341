/** Builds the Node object that this agent registers and updates. Pure. */
import { NODE_TUNNEL } from "@sagong/api/extensions";
import type { Node, NodeCondition } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { isExtendedResource } from "@sagong/api/types";
import { KUBERNETES_VERSION } from "@sagong/base";
import { type NodePressure, PRESSURE_CONDITIONS } from "./pressure/node-pressure.ts";

export interface NodeFacts {
  readonly name: string;
  /** Addresses of the node. The first one is its main address. */
  readonly addresses: readonly string[];
  /** Port of the agent's HTTPS server. */
  readonly port: number;
  /** Undefined if the cluster assigns it. */
  readonly podCidr: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly cpus: number;
  readonly memoryBytes: number;
  /** Size of the disk that holds pods' volumes and logs. */
  readonly ephemeralStorageBytes: number;
  readonly maxPods: number;
  readonly system: {
    readonly machineId: string;
    readonly systemUuid: string;
    readonly bootId: string;
    readonly kernelVersion: string;
    readonly osImage: string;
    readonly operatingSystem: string;
    readonly architecture: string;
    readonly runtimeVersion: string;
    readonly agentVersion: string;
  };
}

export function nodeObject(facts: NodeFacts): Node {
  const { name, system } = facts;
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: {
        "beta.kubernetes.io/arch": system.architecture,
        "beta.kubernetes.io/os": system.operatingSystem,
        "kubernetes.io/arch": system.architecture,
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": system.operatingSystem,
        ...facts.labels,
      },
      // Only new Nodes ask for the tunnel. Firewalls between existing ones may block its port.
      ...(facts.podCidr === undefined ? { annotations: { [NODE_TUNNEL]: "always" } } : {}),
    },
    ...(facts.podCidr === undefined
      ? {}
      : { spec: { podCIDR: facts.podCidr, podCIDRs: [facts.podCidr] } }),
  };
}

/** Resources that are available to all pods together. */
export function nodeResources(facts: NodeFacts): Readonly<Record<string, string>> {
  return {
    cpu: Number.isInteger(facts.cpus) ? String(facts.cpus) : `${Math.round(facts.cpus * 1_000)}m`,
    "ephemeral-storage": String(facts.ephemeralStorageBytes),
    memory: `${Math.floor(facts.memoryBytes / 1024)}Ki`,
    pods: String(facts.maxPods),
  };
}

/**
 * Returns the changes that the node's allocatable extended resources need. Other programs advertise
 * such resources in the node's capacity, and these changes make them allocatable. Null removes a
 * resource that is no longer advertised.
 */
export function diffExtendedResources({
  capacity = {},
  allocatable = {},
}: NonNullable<Node["status"]>): Readonly<Record<string, string | null>> {
  const names = Object.keys({ ...capacity, ...allocatable }).filter(isExtendedResource);
  const changed = names.filter((name) => capacity[name] !== allocatable[name]);
  return Object.fromEntries(changed.map((name) => [name, capacity[name] ?? null]));
}

/** Returns the device plug-in resources that differ from the node's status. */
export function diffPluginResources(
  { capacity = {}, allocatable = {} }: NonNullable<Node["status"]>,
  plugged: PluginResources,
): PluginResources {
  return Object.fromEntries(
    Object.entries(plugged).filter(
      ([name, one]) => capacity[name] !== one.capacity || allocatable[name] !== one.allocatable,
    ),
  );
}

/** Keyed by resource. */
export type PluginResources = Readonly<
  Record<string, { readonly capacity: string; readonly allocatable: string }>
>;

export interface NodeStatusInput {
  readonly pressure: NodePressure;
  /** Explains why the pod network is not ready yet. */
  readonly networkNotReadyReason?: string | undefined;
  readonly isShuttingDown?: boolean;
  /** The current conditions in the API. */
  readonly before: readonly NodeCondition[];
  readonly nowMs: number;
}

/** Features that older agents lack, named after Kubernetes' feature gates. Sorted. */
const FEATURES = [
  "InPlacePodLevelResourcesVerticalScaling",
  "InPlacePodVerticalScalingInitContainers",
  "RestartAllContainersOnContainerExits",
];

export function nodeStatus(facts: NodeFacts, input: NodeStatusInput): NonNullable<Node["status"]> {
  const resources = nodeResources(facts);
  const { system } = facts;
  return {
    capacity: resources,
    allocatable: resources,
    conditions: nodeConditions(input),
    addresses: [
      ...facts.addresses.map((address) => ({ type: "InternalIP", address })),
      { type: "Hostname", address: facts.name },
    ],
    daemonEndpoints: { kubeletEndpoint: { Port: facts.port } },
    declaredFeatures: FEATURES,
    nodeInfo: {
      machineID: system.machineId,
      systemUUID: system.systemUuid,
      bootID: system.bootId,
      kernelVersion: system.kernelVersion,
      osImage: system.osImage,
      operatingSystem: system.operatingSystem,
      architecture: system.architecture,
      containerRuntimeVersion: system.runtimeVersion,
      // Clients parse this as a semantic version, which has only one plus sign.
      kubeletVersion: `v${KUBERNETES_VERSION}+sagong.${system.agentVersion.replace("+", ".")}`,
      // Kubernetes no longer sets this field (KEP-4004), and there is no kube-proxy.
      kubeProxyVersion: "",
    },
  };
}

/** The kubelet's reason and message for each condition and status (nodestatus/setters.go). */
const PRESSURE_TEXTS = {
  memory: {
    True: ["KubeletHasInsufficientMemory", "kubelet has insufficient memory available"],
    False: ["KubeletHasSufficientMemory", "kubelet has sufficient memory available"],
  },
  disk: {
    True: ["KubeletHasDiskPressure", "kubelet has disk pressure"],
    False: ["KubeletHasNoDiskPressure", "kubelet has no disk pressure"],
  },
  pid: {
    True: ["KubeletHasInsufficientPID", "kubelet has insufficient PID available"],
    False: ["KubeletHasSufficientPID", "kubelet has sufficient PID available"],
  },
} as const;

const READY = {
  status: "True",
  reason: "KubeletReady",
  message: "kubelet is posting ready status",
};

function readyCondition({ networkNotReadyReason, isShuttingDown }: NodeStatusInput): typeof READY {
  const obstacles: string[] = [];
  if (networkNotReadyReason !== undefined) {
    const found = `NetworkReady=false reason:NetworkPluginNotReady message:${networkNotReadyReason}`;
    obstacles.push(`container runtime network not ready: ${found}`);
  }
  if (isShuttingDown) obstacles.push("node is shutting down");
  if (obstacles.length === 0) return READY;
  const message = obstacles.length === 1 ? obstacles.join() : `[${obstacles.join(", ")}]`;
  return { status: "False", reason: "KubeletNotReady", message };
}

function nodeConditions(input: NodeStatusInput): NodeCondition[] {
  const { pressure, before, nowMs } = input;
  const findings = PRESSURE_CONDITIONS.map(([name, type]) => {
    const status = pressure[name] ? "True" : "False";
    const [reason, message] = PRESSURE_TEXTS[name][status];
    return { type, status, reason, message };
  });
  const own = [...findings, { type: "Ready", ...readyCondition(input) }];
  const now = timeText(nowMs);
  return [
    ...own.map((condition) => {
      const old = before.find(({ type }) => type === condition.type);
      const isSame = old?.status === condition.status;
      const lastTransitionTime = isSame ? (old.lastTransitionTime ?? now) : now;
      return { ...condition, lastHeartbeatTime: now, lastTransitionTime };
    }),
    ...before.filter(({ type }) => !own.some((condition) => condition.type === type)),
  ];
}

/** Returns the event reason for each condition that changed from `before` to `now`. */
export function conditionEvents(
  before: readonly NodeCondition[],
  now: readonly NodeCondition[],
): string[] {
  return now
    .filter(({ type, status }) => before.find((old) => old.type === type)?.status !== status)
    .map(({ type, status, reason = "" }) => {
      if (type !== "Ready") return reason.replace(/^Kubelet/, "Node");
      return status === "True" ? "NodeReady" : "NodeNotReady";
    });
}
