/**
 * Reports that this node is alive: registers the Node, renews its Lease every 10 s, and posts the
 * node's status when it changes or every 5 min (KEP-589; the kubelet's defaults). The Node is
 * registered only once per start: if somebody deletes it while the agent runs, it stays deleted
 * until the agent starts again. A Node with `sagong.dev/heartbeat-timeout` gets more heartbeats.
 */
import { isApiError, LEASES, NODES, type Stored } from "@sagong/api";
import { writeJson } from "@sagong/api/codec";
import { heartbeatTimeoutError, heartbeatTimeoutMs } from "@sagong/api/extensions";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { ContainerImage, Node } from "@sagong/api/gen/core-v1";
import { microTimeText } from "@sagong/api/meta";
import { type Clock, errorText, type Logger, TaskGroup, type Timer } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import {
  diffExtendedResources,
  conditionEvents,
  type NodeFacts,
  nodeObject,
  nodeStatus,
  diffPluginResources,
  type PluginResources,
} from "../node-object.ts";
import { reportedFailure, withPodCheck } from "../pod-check/pod-check-condition.ts";
import { NO_PRESSURE, type NodePressure } from "../pressure/node-pressure.ts";

export interface HeartbeatDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Resources that the machine is short of. Default: none. */
  readonly readPressure?: () => NodePressure;
  /** Returns why the pod network is not ready yet. Default: no reason. */
  readonly readNetworkNotReadyReason?: () => string | undefined;
  /** Resources of device plug-ins. Default: none. */
  readonly readPlugged?: () => PluginResources;
  /** Message of a failed pod check. Default: none. */
  readonly readCheckFailure?: () => string | undefined;
  /** Images on the node. Default: none. */
  readonly readImages?: () => readonly ContainerImage[];
  /** Called with the reason of each event about the Node: NodeReady, NodeHasDiskPressure, … */
  readonly onCondition?: (reason: string) => void;
}

export const LEASE_NAMESPACE = "kube-node-lease";
const LEASE_DURATION_SECONDS = 40;
const RENEW_MS = 10_000;
/** Heartbeats within the timeout of the Node's annotation. Several of them may be lost. */
const HEARTBEATS_PER_TIMEOUT = 5;
/** Delay after a failure. Short enough for several retries before the lease expires. */
const RETRY_MS = 1_000;
const STATUS_REPORT_MS = 300_000;

export class Heartbeat {
  readonly #facts: NodeFacts;
  readonly #dependencies: HeartbeatDependencies;
  readonly #tasks: TaskGroup;
  #timer: Timer | undefined;
  #reportedAtMs = Number.NEGATIVE_INFINITY;
  #state: "new" | "registered" | "deleted" = "new";
  #failing = false;
  /** Aborted if reporting a shutdown takes too long. */
  readonly #requests = new AbortController();
  #closed = false;
  #isShuttingDown = false;
  #isWoken = false;
  /** Interval that the Node's annotation asks for. */
  #shortIntervalMs: number | undefined;
  #annotationError: string | undefined;

  constructor(facts: NodeFacts, dependencies: HeartbeatDependencies) {
    this.#facts = facts;
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("heartbeat stopped unexpectedly", { error: errorText(error) }),
    );
  }

  start(): void {
    this.#tasks.run("heartbeat", () => this.#runLoop());
  }

  /**
   * Called when the reported state has changed. Sends the next heartbeat at once, or right after
   * the current one.
   */
  wake(): void {
    if (this.#timer) {
      this.#timer.cancel();
      this.#timer = undefined;
      this.start();
    } else this.#isWoken = true;
  }

  /**
   * Stops the heartbeats and reports that the node is shutting down, so that it gets no new pods.
   * Rejects if the API server cannot store the report. `signal` also aborts a heartbeat that is
   * waiting for the server.
   */
  async reportShutdown(signal: AbortSignal): Promise<void> {
    if (this.#failing) throw new Error("the last heartbeat failed");
    this.#isShuttingDown = true;
    signal.addEventListener("abort", () => this.#requests.abort(signal.reason), { once: true });
    // A running heartbeat could otherwise report the node as ready afterwards.
    await this.close();
    await this.#syncNode(this.#requests.signal);
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#timer?.cancel();
    this.#timer = undefined; // A later `wake` must not start another heartbeat.
    await this.#tasks.settled();
  }

  async #runLoop(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    let delayMs: number;
    try {
      await this.#sendHeartbeat();
      delayMs = this.#shortIntervalMs ?? RENEW_MS;
      if (this.#failing) logger.info("heartbeat works again");
      this.#failing = false;
    } catch (error) {
      if (!this.#failing) logger.warn("heartbeat failed", { error: errorText(error) });
      this.#failing = true;
      delayMs = RETRY_MS;
    }
    if (this.#closed) return;
    if (this.#isWoken) delayMs = 0;
    this.#isWoken = false;
    this.#timer = clock.schedule(delayMs, () => {
      this.#timer = undefined;
      this.start();
    });
  }

  /**
   * With a short timeout, a slow heartbeat is given up and sent again. A write can hang for seconds
   * when the store loses its leader, and this node would count as lost, too.
   */
  async #sendHeartbeat(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    // After a failure the limit is off, so that a slow server still gets heartbeats.
    const limitMs = this.#failing ? undefined : this.#shortIntervalMs;
    const late = new AbortController();
    const giveUp = (): void => late.abort(new Error(`no answer within ${limitMs} ms`));
    const timer = limitMs === undefined ? undefined : clock.schedule(limitMs, giveUp);
    const signal = timer
      ? AbortSignal.any([this.#requests.signal, late.signal])
      : this.#requests.signal;
    try {
      const node = await this.#syncNode(signal);
      if (!node) return;
      const timeoutMs = heartbeatTimeoutMs(node);
      this.#shortIntervalMs = timeoutMs && timeoutMs / HEARTBEATS_PER_TIMEOUT;
      const error = heartbeatTimeoutError(node);
      if (error !== undefined && error !== this.#annotationError) logger.warn(error);
      this.#annotationError = error;
      await this.#renewLease(node, signal);
    } finally {
      timer?.cancel();
    }
  }

  /** Registers the node on the first call. Later, posts its status if it has changed or a report is due. */
  async #syncNode(signal: AbortSignal): Promise<Stored<Node> | undefined> {
    const { client, clock, readPressure, readNetworkNotReadyReason, onCondition } =
      this.#dependencies;
    const node = await this.#getOrCreate(signal);
    if (!node) return undefined;
    const before = node.status?.conditions ?? [];
    const pressure = readPressure?.() ?? NO_PRESSURE;
    const networkNotReadyReason = readNetworkNotReadyReason?.();
    const status = nodeStatus(this.#facts, {
      pressure,
      networkNotReadyReason,
      isShuttingDown: this.#isShuttingDown,
      before,
      nowMs: clock.wallMs(),
    });
    const events = conditionEvents(before, status.conditions ?? []);
    const nowMs = clock.monotonicMs();
    const isDue = nowMs - this.#reportedAtMs >= STATUS_REPORT_MS;
    const plugged = this.#dependencies.readPlugged?.() ?? {};
    const changed = diffPluginResources(node.status ?? {}, plugged);
    const advertised = Object.entries(diffExtendedResources(node.status ?? {})).filter(
      ([resource]) => !(resource in plugged),
    );
    const images = this.#dependencies.readImages?.() ?? [];
    const haveImagesChanged = writeJson(images) !== writeJson(node.status?.images ?? []);
    const count =
      events.length + advertised.length + Object.keys(changed).length + Number(haveImagesChanged);
    const failure = this.#dependencies.readCheckFailure?.();
    if (!isDue && count === 0 && failure === reportedFailure(before)) return node;
    const { name } = this.#facts;
    const amounts = (what: "capacity" | "allocatable"): object =>
      Object.fromEntries(Object.entries(changed).map(([resource, one]) => [resource, one[what]]));
    const options = { type: "merge", subresource: "status", signal } as const;
    const saved = await client.patch(
      NODES,
      { name },
      {
        status: {
          ...status,
          conditions: withPodCheck(status.conditions ?? [], { failure, nowMs: clock.wallMs() }),
          ...(haveImagesChanged ? { images } : {}),
          capacity: { ...status.capacity, ...amounts("capacity") },
          allocatable: {
            ...status.allocatable,
            ...Object.fromEntries(advertised),
            ...amounts("allocatable"),
          },
        },
      },
      options,
    );
    this.#reportedAtMs = nowMs;
    for (const reason of events) onCondition?.(reason);
    return saved;
  }

  /** Returns undefined if the Node was deleted after its registration. */
  async #getOrCreate(signal: AbortSignal): Promise<Stored<Node> | undefined> {
    const { client, logger } = this.#dependencies;
    const { name } = this.#facts;
    try {
      const node = await client.get(NODES, { name }, { signal });
      this.#state = "registered";
      return node;
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
    }
    if (this.#state === "new") {
      const node = await client.create(NODES, nodeObject(this.#facts), { signal });
      logger.info("registered node", { node: name });
      this.#state = "registered";
      return node;
    }
    if (this.#state === "registered") {
      logger.warn("node was deleted; the next start of its agent registers it", { node: name });
    }
    this.#state = "deleted";
    return undefined;
  }

  async #renewLease(node: Stored<Node>, signal: AbortSignal): Promise<void> {
    const { client, clock } = this.#dependencies;
    const { name } = this.#facts;
    const renewTime = microTimeText(clock.wallMs());
    const lease: Lease = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: {
        name,
        namespace: LEASE_NAMESPACE,
        ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid: node.metadata.uid }],
      },
      spec: { holderIdentity: name, leaseDurationSeconds: LEASE_DURATION_SECONDS, renewTime },
    };
    const key = { name, namespace: LEASE_NAMESPACE };
    try {
      await client.patch(LEASES, key, { spec: lease.spec }, { type: "merge", signal });
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
      await client.create(LEASES, lease, { signal });
    }
  }
}
