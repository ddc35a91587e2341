/** Creates the parts of an agent and connects them. The agent (agent.ts) starts and closes them. */
import { NODES, PODS, SERVICES } from "@sagong/api";
import type { Node, Pod, Service } from "@sagong/api/gen/core-v1";
import type { MetricsRegistry } from "@sagong/base";
import type { NodeClient } from "@sagong/client/agent";
import { EventRecorder } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import type { AgentContext, NodeService, NamespacedImageSource } from "./add-ons.ts";
import type { NodeAgentDependencies, NodeAgentOptions } from "./agent-options.ts";
import { NodeDevices } from "./devices/node-devices.ts";
import { KeptLogs } from "./logs/kept-logs.ts";
import { NodeNetwork } from "./network/node-network.ts";
import { NodeEvents } from "./node-status/node-events.ts";
import { ImageAccess } from "./pod/images/image-access.ts";
import { NodeImages } from "./pod/images/node-images.ts";
import { isNamedByPod } from "./pod/images/namespaced-images.ts";
import { ProbeMetrics } from "./pod/probes/probe-metrics.ts";
import type { NodePods } from "./pods/node-pods.ts";
import { StatusManager } from "./pods/status-manager.ts";
import { TokenManager } from "./pods/token-manager.ts";
import { TrustBundles } from "./pods/trust-bundles.ts";
import { EVICTION_DEFAULTS, EvictionManager } from "./pressure/eviction-manager.ts";
import { readSignals } from "./pressure/node-pressure.ts";
import { AgentMetrics } from "./stats/agent-metrics.ts";
import { NodeStats } from "./stats/node-stats.ts";
import { NodeStorage } from "./storage/node-storage.ts";

export interface AgentParts {
  readonly events: EventRecorder;
  readonly nodeEvents: NodeEvents;
  readonly assignedPods: Informer<Pod>;
  readonly services: Informer<Service>;
  /** Contains only this agent's Node. */
  readonly nodes: Informer<Node>;
  readonly statuses: StatusManager;
  readonly tokens: TokenManager;
  readonly trustBundles: TrustBundles;
  readonly imageAccess: ImageAccess;
  readonly images: NodeImages;
  readonly namespacedImages: NamespacedImageSource | undefined;
  readonly storage: NodeStorage;
  /** By route. */
  readonly addedServices: ReadonlyMap<string, NodeService>;
  readonly devices: NodeDevices;
  readonly evictions: EvictionManager;
  /** Undefined if pods share the machine's network. */
  readonly network: NodeNetwork | undefined;
  readonly keptLogs: KeptLogs;
  readonly stats: NodeStats;
  readonly metrics: AgentMetrics;
  readonly probeCounts: ProbeMetrics;
}

export interface PartsDependencies extends NodeAgentDependencies {
  readonly metrics: MetricsRegistry;
  /** Returns undefined until the agent's server listens. */
  readonly pods: () => NodePods | undefined;
  /** Returns the certificate for requests to other nodes. */
  readonly readNodeClient: () => NodeClient;
  /** Aborted when the agent closes. */
  readonly signal: AbortSignal;
  /** Called when the status of the node has changed. */
  readonly onNodeChange: () => void;
}

export function openParts(options: NodeAgentOptions, dependencies: PartsDependencies): AgentParts {
  const { nodeName, network } = options;
  const { clock, pods, onNodeChange } = dependencies;
  const look = dependencies.readSignals ?? (() => readSignals(options.dataDir));
  const events = new EventRecorder({ component: "kubelet", host: nodeName }, dependencies);
  const metrics = new AgentMetrics(nodeName, dependencies);
  const imageAccess = new ImageAccess(clock, options.imageVerification);
  const storage = new NodeStorage(options, { ...dependencies, events, imageAccess });
  const ofNode = { resource: PODS, fieldSelector: `spec.nodeName=${nodeName}` };
  const self = { resource: NODES, fieldSelector: `metadata.name=${nodeName}` };
  const assignedPods = new Informer(ofNode, dependencies);
  const nodes = new Informer(self, dependencies);
  const readUid = (): string | undefined => nodes.get(nodeName)?.metadata.uid;
  const nodeEvents = new NodeEvents(nodeName, { ...dependencies, events, readUid });
  const images: NodeImages = new NodeImages({
    ...dependencies,
    imageAccess,
    volumeImages: storage.images,
    isKept: async (name) =>
      isNamedByPod(name, assignedPods.list()) || (namespacedImages?.isKept(name) ?? false),
    isExpired: async (name) => namespacedImages?.isExpired(name) ?? false,
  });
  const context: AgentContext = {
    ...options,
    ...dependencies,
    events,
    node: () => nodes.get(nodeName),
    assignedPods: () => assignedPods.list(),
    claims: storage.local.claims,
    wakePod: ({ metadata }) => pods()?.wake(metadata.uid ?? ""),
    onImageWanted: (name) => images.noteWanted(name),
  };
  const addedServices = new Map(
    Object.entries(dependencies.addOns?.services ?? {}).map(([route, open]) => [
      route,
      open(context),
    ]),
  );
  const namespacedImages = addedServices
    .values()
    .find((one) => one.namespacedImages)?.namespacedImages;
  return {
    events,
    nodeEvents,
    assignedPods,
    services: new Informer({ resource: SERVICES }, dependencies),
    nodes,
    statuses: new StatusManager(dependencies),
    tokens: new TokenManager(dependencies),
    trustBundles: new TrustBundles(dependencies),
    imageAccess,
    images,
    namespacedImages,
    storage,
    addedServices,
    devices: new NodeDevices(options, {
      ...dependencies,
      onChange: onNodeChange,
      others: { CSIPlugin: storage.drivers },
    }),
    evictions: new EvictionManager(options.eviction ?? EVICTION_DEFAULTS, {
      ...dependencies,
      readSignals: look,
      pods: () => pods()?.active() ?? [],
      evict: (pod, end) => pods()?.evict(pod, end),
      onStarved: (message) => nodeEvents.record("EvictionThresholdMet", message, "Warning"),
      onEvicted: (signal) => metrics.countEviction(signal),
    }),
    network:
      network &&
      new NodeNetwork(
        { ...options, ...network },
        {
          ...dependencies,
          onReady: onNodeChange,
          onUnenforced: (why) => nodeEvents.reportUnenforcedPolicies(why),
          onBlocked: (sentence) => nodeEvents.reportBlockedPodTraffic(sentence),
        },
      ),
    keptLogs: new KeptLogs(options, dependencies),
    stats: new NodeStats({
      ...dependencies,
      nodeName,
      pods: () => pods()?.list() ?? [],
      places: () => pods()?.active() ?? [],
      readSignals: look,
      driverUsage: (target) => storage.usageOf(target),
    }),
    metrics,
    probeCounts: new ProbeMetrics(),
  };
}
