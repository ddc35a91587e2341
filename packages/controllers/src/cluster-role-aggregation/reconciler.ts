/**
 * Updates the rules of cluster roles that have an `aggregationRule`. Any role, even an aggregated
 * one, can contribute to any aggregated role. Each change therefore checks all aggregated roles, of
 * which there are few.
 */
import { CLUSTER_ROLES } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import { aggregateRules } from "@sagong/api/types";
import { type Controller, type ControllerContext, WorkQueue } from "@sagong/client/controller";

export class ClusterRoleAggregationController implements Controller {
  readonly name: string = "clusterrole-aggregation";
  readonly #context: ControllerContext;
  readonly #queue: WorkQueue;
  readonly #roles;

  constructor(shared: ControllerContext) {
    const context = shared.as("clusterrole-aggregation-controller");
    this.#context = context;
    this.#roles = context.informer(CLUSTER_ROLES);
    this.#queue = new WorkQueue((name) => this.#reconcile(name), context);
  }

  start(): void {
    this.#roles.onChange(() => {
      for (const { aggregationRule, metadata } of this.#roles.list())
        if (aggregationRule) this.#queue.add(metadata.name);
    });
  }

  close(): Promise<void> {
    return this.#queue.close();
  }

  async #reconcile(name: string): Promise<void> {
    const role = this.#roles.get(name);
    const rules = role && aggregateRules(role, this.#roles.list());
    if (!rules || equalTrees(rules, role.rules ?? [])) return;
    const { uid, resourceVersion } = role.metadata;
    const patch = { metadata: { uid, resourceVersion }, rules };
    const options = { type: "merge", fieldManager: "clusterrole-aggregation-controller" } as const;
    await this.#context.client.patch(CLUSTER_ROLES, { name }, patch, options);
  }
}
