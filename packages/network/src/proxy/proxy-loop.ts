/**
 * Updates a `ServiceProxy` after changes of services, EndpointSlices and the node. Changes are
 * collected for a short time, and while the previous update is running. A thousand changes
 * therefore need only a few transactions.
 *
 *   change ──▶ mark service ──GATHER──▶ plan ──▶ differences ──▶ proxy, health check ports
 */
import { ENDPOINT_SLICES, SERVICES } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import { allPortsError } from "@sagong/api/extensions";
import type { Service } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { TRIGGER_TIME } from "@sagong/api/types";
import { Backoff, type BackoffPolicy, errorText, TaskGroup, type Timer } from "@sagong/base";
import {
  BY_SERVICE,
  type ControllerContext,
  EventRecorder,
  referenceTo,
  ROUTED_SLICES,
  serviceKeyOf,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { HealthCheck } from "./health/health-check-ports.ts";
import type { ProxyHealth } from "./health/proxy-health.ts";
import type { OnDemandTraffic } from "./on-demand-traffic.ts";
import { UsageReporter } from "./on-demand/use-reports.ts";
import type { LocalNodes } from "./own-nodes.ts";
import { planService } from "./plan/plan-service.ts";
import type { ProxyMetrics } from "./proxy-metrics.ts";
import type { ServiceProxy } from "./service-proxy.ts";
import { ruleKey, type ServiceRule } from "./service-rule.ts";

export interface ProxyLoopParts {
  readonly nodeName: string;
  readonly nodes: LocalNodes;
  readonly proxy: ServiceProxy;
  readonly traffic: OnDemandTraffic;
  readonly health: ProxyHealth;
  readonly metrics: ProxyMetrics;
  readonly setHealthCheck: (service: string, check: HealthCheck | undefined) => Promise<void>;
}

/**
 * Time window for batching changes. Too short for users to notice, but long enough to group the
 * changes of a rollout.
 */
const GATHER_MS = 50;
const RETRY: BackoffPolicy = { firstMs: 1_000, maxMs: 30_000 };
/** Interval at which to check that the rules still exist. */
const RESTORE_MS = 30_000;
/** Time after which a lasting problem is reported again. */
const REMINDER_MS = 30 * 60_000;

export class ProxyLoop {
  readonly #parts: ProxyLoopParts;
  readonly #context: ControllerContext;
  readonly #services: Informer<Service>;
  readonly #slices: Informer<EndpointSlice>;
  readonly #slicesOf: Pick<ReturnType<Informer<EndpointSlice>["index"]>, "get">;
  readonly #events: EventRecorder;
  readonly #uses: UsageReporter;
  readonly #tasks: TaskGroup;
  readonly #changes = new ServiceChangeTracker();
  /** Reported problems by rule key, so that each is reported only once in a while. */
  readonly #refused = new Map<string, string>();
  #waiting = new Set<string>();
  #triggersMs: number[] = [];
  readonly #startedMs: number;
  readonly #backoff = new Backoff(RETRY);
  #timer: Timer | undefined;
  #restoring: Timer | undefined;
  #reminder: Timer | undefined;
  #isBusy = true;
  readonly #closing = new AbortController();
  /** Resolves when all existing services work for the first time. */
  readonly synced: Promise<void>;
  #resolveSynced: () => void = () => {};

  constructor(context: ControllerContext, parts: ProxyLoopParts) {
    const { logger } = context;
    this.#context = context;
    this.#parts = parts;
    this.#startedMs = context.clock.wallMs();
    this.#services = context.informer(SERVICES);
    this.#slices = context.informer(ENDPOINT_SLICES, ROUTED_SLICES);
    this.#slicesOf = this.#slices.index(BY_SERVICE);
    this.#events = new EventRecorder({ component: "sagong-proxy", host: parts.nodeName }, context);
    const { nodeName, traffic } = parts;
    const serviceOf = (key: string): Service | undefined => this.#services.get(key);
    this.#uses = new UsageReporter(context, { nodeName, traffic, serviceOf });
    this.#tasks = new TaskGroup((error, name) =>
      logger.error("the service proxy stopped unexpectedly", {
        task: name,
        error: errorText(error),
      }),
    );
    this.synced = new Promise((resolve) => {
      this.#resolveSynced = resolve;
    });
    this.#addEventHandlers();
  }

  start(): void {
    this.#tasks.run("start", async () => {
      await this.#context.waitForSync(this.#closing.signal).catch(() => {}); // Closed before the informers have synced.
      if (!this.#closing.signal.aborted) await this.#sync();
      this.#scheduleRestore();
      this.#scheduleRepeatWarning();
    });
  }

  /** Records a warning event when part of a service does not work on this node. */
  warn(service: string, reason: string, message: string): void {
    const object = this.#services.get(service);
    this.#context.logger.warn("a service is not fully served", { service, message });
    if (!object) return;
    const about = referenceTo(SERVICES, object);
    this.#events.record({ about, type: "Warning", reason, message });
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    this.#timer?.cancel();
    this.#restoring?.cancel();
    this.#reminder?.cancel();
    await this.#tasks.settled();
    await this.#uses.close();
    await this.#events.close();
  }

  #addEventHandlers(): void {
    const { metrics } = this.#parts;
    this.#services.onChange((now, before) => {
      metrics.serviceChanges.increment();
      const { namespace = "", name = "" } = (now ?? before)?.metadata ?? {};
      const error = now && allPortsError(now);
      if (error !== undefined) this.warn(`${namespace}/${name}`, "FailedToProxy", error);
      this.#requestSync(`${namespace}/${name}`);
    });
    this.#slices.onChange((now, before) => {
      metrics.endpointChanges.increment();
      for (const slice of [now, before]) if (slice) this.#requestSync(serviceKeyOf(slice));
      const [time, known] = [now, before].map((one) => one?.metadata.annotations?.[TRIGGER_TIME]);
      const triggerMs = time === known ? Number.NaN : Date.parse(time ?? "");
      // Only changes after the start count. Earlier ones would distort the latency of this proxy.
      if (triggerMs >= this.#startedMs) this.#triggersMs.push(triggerMs);
    });
    this.#parts.nodes.onTopologyChange(() => {
      for (const { metadata } of this.#services.list()) {
        this.#waiting.add(`${metadata.namespace}/${metadata.name}`);
      }
      this.#requestSync();
    });
  }

  #requestSync(service?: string): void {
    if (service !== undefined) this.#waiting.add(service);
    this.#parts.metrics.recordQueued();
    this.#parts.health.recordPending();
    if (!this.#isBusy) this.#schedule(this.#gatherMs());
  }

  #gatherMs(): number {
    return Math.max(GATHER_MS, this.#parts.proxy.restMs ?? 0);
  }

  #schedule(delayMs: number): void {
    if (this.#closing.signal.aborted) return;
    this.#isBusy = true;
    this.#timer = this.#context.clock.schedule(delayMs, () =>
      this.#tasks.run("change", () => this.#sync()),
    );
  }

  async #sync(): Promise<void> {
    const { clock, logger } = this.#context;
    const { nodes, proxy, health, metrics } = this.#parts;
    const [services, triggersMs] = [this.#waiting, this.#triggersMs];
    [this.#waiting, this.#triggersMs] = [new Set(), []];
    const sinceMs = clock.monotonicMs();
    try {
      await this.#plan(services);
      const change = this.#changes.take();
      const refused = await proxy.apply({ ...change, node: nodes.network() });
      for (const key of [...change.removed, ...change.set.keys()]) {
        if (!refused.has(key)) this.#refused.delete(key);
      }
      for (const [key, message] of refused) {
        if (this.#refused.get(key) === message) continue;
        this.#refused.set(key, message);
        this.#reportRefused(key, message);
      }
      metrics.recordSync(sinceMs, triggersMs);
      this.#backoff.reset();
      this.#isBusy = false;
      this.#resolveSynced();
      if (this.#waiting.size > 0) this.#schedule(this.#gatherMs());
      else health.recordUpdate();
    } catch (error) {
      metrics.recordFailure();
      logger.warn("service rules could not be changed: retrying", { error: errorText(error) });
      this.#schedule(this.#backoff.nextMs());
    }
  }

  async #plan(services: ReadonlySet<string>): Promise<void> {
    const node = this.#parts.nodes.proxyNode();
    for (const key of services) {
      const service = this.#services.get(key);
      const plan = service && planService(service, this.#slicesOf.get(key), node);
      this.#changes.write(key, plan?.rules ?? []);
      await this.#parts.setHealthCheck(key, plan?.healthCheck);
    }
  }

  /** Events expire after an hour, so a fault that lasts is reported again. */
  #scheduleRepeatWarning(): void {
    if (this.#closing.signal.aborted) return;
    this.#reminder = this.#context.clock.schedule(REMINDER_MS, () => {
      for (const [key, message] of this.#refused) this.#reportRefused(key, message);
      this.#scheduleRepeatWarning();
    });
  }

  #reportRefused(key: string, message: string): void {
    this.warn(key.slice(0, key.indexOf(":")), "FailedToProxy", message);
  }

  #scheduleRestore(): void {
    const { proxy } = this.#parts;
    if (this.#closing.signal.aborted || !proxy.restore) return;
    this.#restoring = this.#context.clock.schedule(RESTORE_MS, () =>
      this.#tasks.run("restore", async () => {
        try {
          await proxy.restore?.();
        } finally {
          this.#scheduleRestore();
        }
      }),
    );
  }
}

/** Remembers the planned rules of each service, so that a proxy only gets the differences. */
class ServiceChangeTracker {
  /** Rules by the `namespace/name` of the service, and then by `ruleKey`. */
  readonly #services = new Map<string, ReadonlyMap<string, ServiceRule>>();
  #set = new Map<string, ServiceRule>();
  #removed = new Set<string>();

  /** Replaces the rules of a service. An empty list removes them. */
  write(service: string, rules: readonly ServiceRule[]): void {
    const before = this.#services.get(service);
    const now = new Map(rules.map((rule) => [ruleKey(rule), rule]));
    for (const [key, rule] of now) {
      const old = before?.get(key);
      if (old && equalTrees(old, rule)) continue;
      this.#set.set(key, rule);
      this.#removed.delete(key);
    }
    for (const key of before?.keys() ?? []) {
      if (now.has(key)) continue;
      this.#set.delete(key);
      this.#removed.add(key);
    }
    if (now.size > 0) this.#services.set(service, now);
    else this.#services.delete(service);
  }

  /** The changes since the last call. */
  take(): { readonly set: ReadonlyMap<string, ServiceRule>; readonly removed: readonly string[] } {
    const taken = { set: this.#set, removed: [...this.#removed] };
    this.#set = new Map();
    this.#removed = new Set();
    return taken;
  }
}
