/**
 * Updates the status of disruption budgets. The API server uses this status to allow or refuse
 * evictions.
 */
import {
  apiVersionOf,
  DEPLOYMENTS,
  keyOf,
  keyText,
  type KubeObject,
  POD_DISRUPTION_BUDGETS,
  PODS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  STATEFUL_SETS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import type { PodDisruptionBudget } from "@sagong/api/gen/policy-v1";
import { matchesLabels } from "@sagong/api/selectors";
import {
  BY_NAMESPACE,
  type ControllerContext,
  controllerOf,
  type EventRecorder,
  QueueController,
  referenceTo,
  selectPods,
  writeStatus,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { type OwnerScale, planBudget } from "./plan.ts";

/**
 * Estimated time per pod in microseconds, for looking up the pod's controller and that controller's
 * size.
 */
const US_A_POD = 3;

interface WithReplicas extends KubeObject {
  readonly spec?: { readonly replicas?: number | undefined } | undefined;
}

export class DisruptionController extends QueueController {
  readonly name: string = "disruption";
  readonly #events: EventRecorder;
  readonly #budgets;
  readonly #pods;
  /** Informers of the possible controllers of pods, by `apiVersion/kind`. */
  readonly #owners: ReadonlyMap<string, Informer<WithReplicas>>;

  constructor(shared: ControllerContext, events: EventRecorder) {
    const context = shared.as("disruption-controller");
    super(context, "disruption");
    this.#events = events;
    this.#budgets = context.informer(POD_DISRUPTION_BUDGETS);
    this.#pods = context.informer(PODS);
    this.#owners = new Map(
      [DEPLOYMENTS, REPLICA_SETS, STATEFUL_SETS, REPLICATION_CONTROLLERS].map((resource) => [
        `${apiVersionOf(resource)}/${resource.kind}`,
        context.informer<WithReplicas>(resource),
      ]),
    );
  }

  start(): void {
    this.#budgets.onChange((now) => {
      if (now) this.queue.add(keyText(keyOf(now)));
    });
    this.#pods.onChange((now, before) => {
      for (const pod of [now, before]) if (pod) this.#enqueueBudgetsOf(pod);
    });
    for (const owners of this.#owners.values()) {
      owners.onChange((now, before) => {
        if (now?.spec?.replicas === before?.spec?.replicas) return;
        for (const budget of this.#budgetsInNamespace(now ?? before)) this.#enqueue(budget);
      });
    }
  }

  #enqueue(budget: PodDisruptionBudget): void {
    this.queue.add(keyText(keyOf(budget)));
  }

  #enqueueBudgetsOf(pod: Pod): void {
    for (const budget of this.#budgetsInNamespace(pod)) {
      if (matchesLabels(budget.spec?.selector, pod.metadata.labels)) this.#enqueue(budget);
    }
  }

  #budgetsInNamespace(object: KubeObject | undefined): readonly PodDisruptionBudget[] {
    return this.#budgets.index(BY_NAMESPACE).get(object?.metadata.namespace ?? "");
  }

  protected async reconcile(key: string): Promise<void> {
    const budget = this.#budgets.get(key);
    if (!budget) return;
    const { namespace } = budget.metadata;
    const pods = selectPods(this.#pods, namespace, budget.spec?.selector);
    this.queue.throttle(key, pods.length, US_A_POD);
    const nowMs = this.context.clock.wallMs();
    const scaleOf = (owner: OwnerReference) => this.#scaleOf(owner, namespace);
    const { status, wakeAtMs, unmanaged } = planBudget({ budget, pods, scaleOf, nowMs });
    const about = referenceTo(POD_DISRUPTION_BUDGETS, budget);
    if (pods.length === 0) this.#events.record({ about, ...NO_PODS });
    if (unmanaged.length > 0) this.#events.record({ about, ...UNMANAGED });
    // The write must fail if the API server allowed an eviction meanwhile. Then the budget is
    // calculated again.
    const change = { object: budget, wanted: status, onlyThisVersion: true };
    await writeStatus(this.context.client, POD_DISRUPTION_BUDGETS, change);
    if (wakeAtMs !== undefined) this.queue.addAfter(key, wakeAtMs - nowMs);
  }

  /**
   * The scale of the topmost known controller. If a deployment owns the replica set, the
   * deployment's scale is used.
   */
  #scaleOf(owner: OwnerReference, namespace: string | undefined): OwnerScale | undefined {
    const { apiVersion, kind, name, uid } = owner;
    const found = this.#owners.get(`${apiVersion}/${kind}`)?.get(keyText({ namespace, name }));
    if (found?.metadata.uid !== uid) return undefined;
    const upper = controllerOf(found);
    const scale = upper && this.#scaleOf(upper, namespace);
    return scale ?? { uid, replicas: found.spec?.replicas ?? 1 };
  }
}

const NO_PODS = { type: "Normal", reason: "NoPods", message: "No matching pods found" } as const;
const UNMANAGED = {
  type: "Warning",
  reason: "UnmanagedPods",
  message:
    'Pods selected by this PodDisruptionBudget were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.',
} as const;
