/**
 * Updates the rules of cluster roles that have an `aggregationRule`. Any role, even an aggregated
 * one, can contribute to any aggregated role. Each change therefore checks all aggregated roles, of
 * which there are few.
 */
import { CLUSTER_ROLES } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import { aggregateRules } from "@sagong/api/types";
import { type ControllerContext, QueueController } from "@sagong/client/controller";

export class ClusterRoleAggregationController extends QueueController {
  readonly name: string = "clusterrole-aggregation";
  readonly #roles;

  constructor(shared: ControllerContext) {
    const context = shared.as("clusterrole-aggregation-controller");
    super(context);
    this.#roles = context.informer(CLUSTER_ROLES);
  }

  start(): void {
    this.#roles.onChange(() => {
      for (const { aggregationRule, metadata } of this.#roles.list())
        if (aggregationRule) this.queue.add(metadata.name);
    });
  }

  protected async reconcile(name: string): Promise<void> {
    const role = this.#roles.get(name);
    const rules = role && aggregateRules(role, this.#roles.list());
    if (!rules || equalTrees(rules, role.rules ?? [])) return;
    const { uid, resourceVersion } = role.metadata;
    const patch = { metadata: { uid, resourceVersion }, rules };
    const options = { type: "merge", fieldManager: "clusterrole-aggregation-controller" } as const;
    await this.context.client.patch(CLUSTER_ROLES, { name }, patch, options);
  }
}
