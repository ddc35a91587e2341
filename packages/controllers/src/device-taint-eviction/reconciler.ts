/**
 * Deletes pods whose devices have a NoExecute taint that their claim does not tolerate (KEP-5055).
 * Taints come from drivers' slices and from DeviceTaintRules. Reports the progress in each rule.
 */
import {
  DEVICE_TAINT_RULES as RULES,
  ifFound,
  keyOf,
  keyText,
  PODS,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import type {
  DeviceRequestAllocationResult as AllocatedDevice,
  DeviceTaintRule,
  ResourceClaim,
  ResourceSlice,
} from "@sagong/api/gen/resource-v1";
import { claimEntriesOf, noLongerNeedsClaims, taintsFromRules } from "@sagong/api/types";
import {
  type ControllerContext,
  deleteByUid,
  type EventRecorder,
  isBeingDeleted,
  QueueController,
  referenceTo,
} from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";
import { evictionTimeMs, isEvicting, planCondition, taintsFromPool } from "./plan.ts";

const BY_POOL: IndexDefinition<ResourceSlice> = {
  keysOf: ({ spec }) => [`${spec.driver}/${spec.pool.name}`],
};
const BY_CONSUMER: IndexDefinition<ResourceClaim> = {
  keysOf: ({ status }) => (status?.reservedFor ?? []).map(({ uid }) => uid),
};
const STATUS_PATCH = { type: "strategic-merge", subresource: "status" } as const;
/** Changes within this time lead to one write of a rule's status. */
const STATUS_DELAY_MS = 1_000;
/** A toleration can be longer than a timer's range. */
const MAX_WAIT_MS = 3_600_000;

export class DeviceTaintEvictionController extends QueueController {
  readonly name: string = "device-taint-eviction-controller";
  readonly #events: EventRecorder;
  readonly #pods;
  readonly #claims;
  readonly #slices;
  readonly #rules;
  readonly #ruleQueue;
  /** Number of evicted pods by the rule's UID. */
  readonly #evicted = new Map<string, number>();

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("device-taint-eviction-controller");
    super(context, "device-taint-eviction-controller");
    this.#events = events;
    this.#pods = context.informer(PODS);
    this.#claims = context.informer(RESOURCE_CLAIMS);
    this.#slices = context.informer(RESOURCE_SLICES);
    this.#rules = context.informer(RULES);
    this.#ruleQueue = context.workQueue(undefined, (name) => this.#reconcileRule(name));
  }

  start(): void {
    this.#pods.onChange((_now, _before, pod) => {
      if (claimEntriesOf(pod).length > 0) this.#enqueue([keyText(keyOf(pod))]);
    });
    this.#claims.onChange((_now, _before, claim) => this.#enqueue(consumerKeys([claim])));
    this.#slices.onChange((slice) => {
      if (slice?.spec.devices?.some(({ taints }) => taints?.some(isEvicting)))
        this.#enqueue(consumerKeys(this.#claims.list()));
    });
    this.#rules.onChange((now, _before, { metadata }) => {
      if (now) this.#enqueue(consumerKeys(this.#claims.list()));
      else this.#evicted.delete(metadata.uid);
    });
  }

  override async close(): Promise<void> {
    await Promise.all([super.close(), this.#ruleQueue.close()]);
  }

  protected async reconcile(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    const devices = this.#devicesOf(pod);
    const rules = this.#rules.list();
    const times = devices.map((one) => {
      const pool = [...this.#slices.index(BY_POOL).get(`${one.driver}/${one.pool}`)];
      return evictionTimeMs(one, [
        ...taintsFromPool(pool, one.device),
        ...taintsFromRules(rules, one),
      ]);
    });
    const waitMs = Math.min(...times) - this.context.clock.wallMs();
    if (!pod || !Number.isFinite(waitMs)) return;
    if (waitMs > 0) return this.queue.addAfter(key, Math.min(waitMs, MAX_WAIT_MS));
    if (!(await this.#evict(pod))) return;
    for (const { metadata } of rules.filter((rule) => evicts(rule, devices)))
      this.#evicted.set(metadata.uid, (this.#evicted.get(metadata.uid) ?? 0) + 1);
  }

  #enqueue(podKeys: readonly string[]): void {
    for (const key of podKeys) this.queue.add(key);
    for (const { metadata } of this.#rules.list())
      this.#ruleQueue.addAfter(metadata.name, STATUS_DELAY_MS);
  }

  /** The devices of a pod that can still be evicted. */
  #devicesOf(pod: Pod | undefined): readonly AllocatedDevice[] {
    if (!pod?.spec?.nodeName || isBeingDeleted(pod) || noLongerNeedsClaims(pod)) return [];
    return [...this.#claims.index(BY_CONSUMER).get(pod.metadata.uid ?? "")]
      .filter(({ metadata }) => metadata.namespace === pod.metadata.namespace)
      .flatMap(({ status }) => status?.allocation?.devices?.results ?? []);
  }

  /** Resolves with false if the pod was already deleted. */
  async #evict(pod: Pod): Promise<boolean> {
    const { client } = this.context;
    const condition = {
      type: "DisruptionTarget",
      status: "True",
      reason: "DeletionByDeviceTaintManager",
      message: "Device Taint manager: deleting due to NoExecute taint",
      lastTransitionTime: this.context.nowText(),
    };
    const patch = { metadata: { uid: pod.metadata.uid }, status: { conditions: [condition] } };
    const latest = await ifFound(client.patch(PODS, keyOf(pod), patch, STATUS_PATCH));
    if (!latest || isBeingDeleted(latest)) return false;
    this.#events.record({
      about: referenceTo(PODS, pod),
      type: "Normal",
      reason: "DeviceTaintManagerEviction",
      message: "Marking for deletion",
    });
    await deleteByUid(client, PODS, pod);
    return true;
  }

  async #reconcileRule(name: string): Promise<void> {
    const rule = this.#rules.get(name);
    if (!rule) return;
    const { uid } = rule.metadata;
    const spec = { ...rule.spec, taint: { ...rule.spec.taint, effect: "NoExecute" } };
    const pending = consumerKeys(this.#claims.list()).filter((key) =>
      evicts({ ...rule, spec }, this.#devicesOf(this.#pods.get(key))),
    ).length;
    const evicted = this.#evicted.get(uid) ?? 0;
    const condition = planCondition(rule, { pending, evicted }, this.context.nowText());
    if (rule.status?.conditions?.some((one) => equalTrees(one, condition))) return;
    const patch = { metadata: { uid }, status: { conditions: [condition] } };
    await ifFound(this.context.client.patch(RULES, { name }, patch, STATUS_PATCH));
  }
}

function evicts(rule: DeviceTaintRule, devices: readonly AllocatedDevice[]): boolean {
  return devices.some((one) => Number.isFinite(evictionTimeMs(one, taintsFromRules([rule], one))));
}

function consumerKeys(claims: readonly ResourceClaim[]): readonly string[] {
  const keys = claims.flatMap(({ metadata: { namespace }, status }) =>
    (status?.reservedFor ?? []).map(({ name }) => keyText({ namespace, name })),
  );
  return [...new Set(keys)];
}
