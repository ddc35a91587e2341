/**
 * Watches heartbeats and handles silent nodes: their conditions become Unknown, they get taints,
 * and their pods become unready. Pods that do not tolerate the taints are evicted at the rate that
 * eviction-rate-limiter.ts allows. plan.ts contains the decisions.
 */
import { LEASES, NODES, PODS, type Stored } from "@sagong/api";
import { heartbeatTimeoutMs, SERVICE_RESTART } from "@sagong/api/extensions";
import type { Node, ObjectReference } from "@sagong/api/gen/core-v1";
import type { Timer } from "@sagong/base";
import {
  BY_NODE,
  type Controller,
  type ControllerContext,
  type EventRecorder,
  patchIfUnchanged,
  type WorkQueue,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import {
  EVICTION_RATE_DEFAULTS,
  EvictionRateLimiter,
  type EvictionRates,
  type NodeHealth,
} from "./eviction-rate-limiter.ts";
import { NodeHeartbeats } from "./node-heartbeats.ts";
import { NodePods } from "./node-pods.ts";
import { isReadyNode, type NodePlan, planNode } from "./plan.ts";
import { ShortTimeouts, type TimedNode } from "./short-timeouts.ts";
import { type ObservedNode, registerZoneMetrics } from "./zone-metrics.ts";

export interface NodeLifecycleOptions {
  /** Whether the nodes that exist at the start have had their event `RegisteredNode`. Default: false. */
  readonly areNodesAnnounced?: boolean;
  readonly monitorMs: number;
  readonly graceMs: number;
  /** Rates at which unready nodes lose their pods. Default: the rates of Kubernetes. */
  readonly evictionRates?: EvictionRates;
  /** Whether no node counts as silent. For copies of a cluster, whose nodes send no heartbeats. */
  readonly assumesHeartbeats?: boolean;
}

/** Defaults of kube-controller-manager since 1.32. */
export const NODE_LIFECYCLE_DEFAULTS: Required<NodeLifecycleOptions> = {
  areNodesAnnounced: false,
  assumesHeartbeats: false,
  monitorMs: 5_000,
  graceMs: 50_000,
  evictionRates: EVICTION_RATE_DEFAULTS,
};

/** Time between two checks of the nodes that have `sagong.dev/heartbeat-timeout`. */
const SHORT_MONITOR_MS = 1_000;
const LEASE_NAMESPACE = "kube-node-lease";
const EXCLUDED_LABEL = "node.kubernetes.io/exclude-disruption";
const WITH_TIMEOUT: IndexDefinition<Node> = {
  keysOf: (node) => (heartbeatTimeoutMs(node) === undefined ? [] : [""]),
};

export class NodeLifecycleController implements Controller {
  readonly name: string = "nodelifecycle";
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #options: NodeLifecycleOptions;
  readonly #queue: WorkQueue;
  readonly #nodes;
  readonly #leases;
  readonly #pods;
  readonly #heartbeats: NodeHeartbeats;
  readonly #pace: EvictionRateLimiter;
  readonly #nodePods: NodePods;
  /** Versions of nodes that need nothing as long as their heartbeats arrive. */
  readonly #settled = new WeakSet<Node>();
  #timer: Timer | undefined;
  readonly #shortTimeouts = new ShortTimeouts();
  #shortTimer: Timer | undefined;
  #closed = false;

  constructor(
    shared: ControllerContext,
    events: EventRecorder,
    options: NodeLifecycleOptions = NODE_LIFECYCLE_DEFAULTS,
  ) {
    const context = shared.as("node-controller");
    this.#context = context;
    this.#events = events;
    this.#options = options;
    this.#heartbeats = new NodeHeartbeats(options.monitorMs);
    this.#pace = new EvictionRateLimiter(options.evictionRates ?? EVICTION_RATE_DEFAULTS);
    this.#nodes = context.informer(NODES);
    this.#leases = context.informer(LEASES);
    this.#pods = context.informer(PODS);
    this.#nodePods = new NodePods(context, events);
    this.#queue = context.workQueue("node_lifecycle_controller", (name) => this.#check(name));
  }

  start(): void {
    const { metrics } = this.#context;
    if (metrics) registerZoneMetrics(metrics, () => this.#observedNodes());
    let isAnnounced = this.#options.areNodesAnnounced ?? false;
    this.#nodes.onChange((now, before) => {
      if (now) this.#queue.add(now.metadata.name);
      if (now && !before && !isAnnounced) {
        const { name } = now.metadata;
        this.#recordNodeEvent(now, "RegisteredNode", `Registered Node ${name} in Controller`);
      } else if (!now && before) this.#forget(before);
    });
    isAnnounced = false; // The handler has seen the existing nodes.
    this.#monitor();
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#timer?.cancel();
    this.#shortTimer?.cancel();
    await this.#queue.close();
  }

  #observedNodes(): readonly ObservedNode[] {
    const nodes = this.#closed ? [] : this.#nodes.list();
    return nodes.map((node) => ({ node, isReady: isReadyNode(this.#silenceOf(node)) }));
  }

  #forget(node: Stored<Node>): void {
    const { name, uid } = node.metadata;
    this.#heartbeats.forget(uid);
    this.#nodePods.forget(uid);
    this.#recordNodeEvent(node, "RemovingNode", `Removing Node ${name} from Controller`);
  }

  #monitor(): void {
    const nodes = this.#nodes.list();
    const { monitorMs } = this.#options;
    const nowMs = this.#context.clock.monotonicMs();
    this.#heartbeats.startCheck(nowMs);
    const wasNoneReady = this.#pace.isNoneReady;
    const healths = nodes.map((node) => this.#healthOf(node));
    this.#pace.observe(healths, nowMs);
    this.#logDisruption(wasNoneReady, nowMs);
    for (const [i, node] of nodes.entries()) {
      if (healths[i]?.isReady && this.#settled.has(node)) continue;
      const plan = this.#plan(node);
      if (plan.taints || affectsPods(node, plan)) this.#queue.add(node.metadata.name);
      else if (healths[i]?.isReady) this.#settled.add(node);
    }
    if (this.#closed) return;
    this.#timer = this.#context.clock.schedule(monitorMs, () => this.#monitor());
    if (!this.#shortTimer) this.#monitorShortTimeouts();
  }

  /** Repeats itself as long as a node has a short timeout. */
  #monitorShortTimeouts(): void {
    const { clock } = this.#context;
    const nowMs = clock.monotonicMs();
    const timed = new Map<string, TimedNode>();
    for (const node of this.#nodes.index(WITH_TIMEOUT).get("")) {
      const timeoutMs = heartbeatTimeoutMs(node);
      if (timeoutMs === undefined) continue;
      timed.set(node.metadata.name, { timeoutMs, silentMs: this.#silenceOf(node).silentMs });
    }
    this.#shortTimer = undefined;
    if (timed.size === 0) return;
    this.#shortTimeouts.observe([...timed.values()], nowMs);
    for (const [name, one] of timed)
      if (this.#shortTimeouts.isExceeded(one, nowMs)) this.#queue.add(name);
    this.#shortTimer = clock.schedule(SHORT_MONITOR_MS, () => this.#monitorShortTimeouts());
  }

  #logDisruption(wasNoneReady: boolean, nowMs: number): void {
    const { logger } = this.#context;
    const { isNoneReady } = this.#pace;
    if (isNoneReady && !wasNoneReady) {
      logger.warn("no node is ready: no pods are evicted until one is");
    } else if (wasNoneReady && !isNoneReady) {
      logger.info("a node is ready again: others have a new grace period");
      this.#heartbeats.restart(nowMs);
    }
  }

  #healthOf(node: Stored<Node>): NodeHealth {
    const { uid, labels = {} } = node.metadata;
    const region = labels["topology.kubernetes.io/region"] ?? "";
    const zone = labels["topology.kubernetes.io/zone"] ?? "";
    return {
      uid,
      zone: `${region}/${zone}`,
      isReady: isReadyNode(this.#silenceOf(node)),
      isExcluded: labels[EXCLUDED_LABEL] !== undefined,
    };
  }

  #silenceOf(node: Stored<Node>): { node: Node; silentMs: number; graceMs: number } {
    if (this.#options.assumesHeartbeats)
      return { node, silentMs: 0, graceMs: this.#options.graceMs };
    const lease = this.#leases.get(`${LEASE_NAMESPACE}/${node.metadata.name}`);
    const nowMs = this.#context.clock.monotonicMs();
    const silentMs = this.#heartbeats.silentMs(node, lease, nowMs);
    const isRestarting = node.metadata.annotations?.[SERVICE_RESTART] !== undefined;
    const timeoutMs = isRestarting ? undefined : heartbeatTimeoutMs(node);
    const isLate =
      timeoutMs !== undefined && this.#shortTimeouts.isExceeded({ silentMs, timeoutMs }, nowMs);
    return { node, silentMs, graceMs: isLate ? timeoutMs : this.#options.graceMs };
  }

  #plan(node: Stored<Node>): NodePlan {
    const { silentMs, graceMs } = this.#silenceOf(node);
    return planNode({
      node,
      silentMs,
      graceMs,
      nowMs: this.#context.clock.wallMs(),
      mayEvict: this.#pace.isAdmitted(node.metadata.uid),
    });
  }

  async #check(name: string): Promise<void> {
    const node = this.#nodes.get(name);
    if (!node) return;
    const plan = this.#plan(node);
    await this.#updateNode(node, plan);
    const taints = plan.taints ?? node.spec?.taints ?? [];
    const pods = affectsPods(node, plan) ? this.#pods.index(BY_NODE).get(name) : [];
    if (plan.isSilent) await this.#nodePods.markNotReady(pods);
    const waitMs = await this.#nodePods.evict(node, { taints, pods });
    if (waitMs !== undefined) this.#queue.addAfter(name, waitMs);
  }

  /**
   * Updates only the version that the plan was made for, because the node may have reported in the
   * meantime.
   */
  async #updateNode(node: Stored<Node>, { conditions, taints }: NodePlan): Promise<void> {
    const { client, logger } = this.#context;
    const { uid, name, resourceVersion } = node.metadata;
    const metadata = { uid, resourceVersion };
    let present = node;
    if (conditions) {
      logger.warn("node is silent", { node: name });
      present = await client.patch(
        NODES,
        { name },
        { metadata, status: { conditions } },
        { type: "merge", subresource: "status" },
      );
      const message = `Node ${name} status is now: NodeNotReady`;
      this.#events.record({
        about: nodeReference(node),
        type: "Normal",
        reason: "NodeNotReady",
        message,
      });
    }
    if (taints) await patchIfUnchanged(client, NODES, present, { spec: { taints } });
  }

  #recordNodeEvent(node: Node, reason: string, text: string): void {
    const message = `Node ${node.metadata.name} event: ${text}`;
    this.#events.record({ about: nodeReference(node), type: "Normal", reason, message });
  }
}

/** The pods of a healthy node need nothing. */
function affectsPods(node: Node, { isSilent, taints = node.spec?.taints }: NodePlan): boolean {
  return isSilent || (taints ?? []).some(({ effect }) => effect === "NoExecute");
}

function nodeReference({ metadata }: Node): ObjectReference {
  const { name, uid } = metadata;
  return { apiVersion: "v1", kind: "Node", name, uid };
}
