/**
 * Deletes the content of terminating namespaces, and then removes their finalizer. Pods are deleted
 * first and must have ended before anything else is deleted (KEP-5080), because other objects
 * protect them, for example network policies. The namespace's conditions list the remaining
 * content.
 */
import {
  ifUnchanged,
  isApiError,
  keyOf,
  type KubeObject,
  NAMESPACES,
  PODS,
  type Resource,
  type Stored,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Namespace, NamespaceCondition } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { type ControllerContext, QueueController } from "@sagong/client/controller";
import { type ContentDeletionResult, contentConditions, discoveryFailure } from "./conditions.ts";

/**
 * Time until the next check while content is still terminating, for example pods in their grace
 * period.
 */
const AGAIN_MS = 1_000;
/** The finalizer that this controller removes. */
const FINALIZER = "kubernetes";

export class NamespaceController extends QueueController {
  readonly name: string = "namespace";
  readonly #namespaces;

  constructor(shared: ControllerContext) {
    const context = shared.as("namespace-controller");
    super(context, "namespace");
    this.#namespaces = context.informer(NAMESPACES);
  }

  start(): void {
    this.#namespaces.onChange((now) => {
      if (now?.metadata.deletionTimestamp !== undefined) this.queue.add(now.metadata.name);
    });
  }

  protected async reconcile(name: string): Promise<void> {
    const namespace = this.#namespaces.get(name);
    if (namespace?.metadata.deletionTimestamp === undefined) return;
    if (!namespace.spec?.finalizers?.includes(FINALIZER)) return; // Our finalizer is already removed, others remain.
    const { client } = this.context;
    const content: ContentDeletionResult = { left: [], failures: [], unknown: {} };
    await this.#deleteAllOf(name, PODS, content);
    if (content.left.length === 0 && content.failures.length === 0) {
      const others = await client.otherResources();
      content.unknown = others.failures;
      for (const resource of [...(await client.resources()), ...others.resources]) {
        if (resource.namespaced) await this.#deleteAllOf(name, resource, content);
      }
    }
    await this.#updateConditions(namespace, content);
    const undiscovered = discoveryFailure(content.unknown) ?? [];
    const failures = content.failures.concat(undiscovered);
    if (failures.length > 0) throw new Error(failures.join("; "));
    if (content.left.length > 0) return this.queue.addAfter(name, AGAIN_MS);
    await this.#removeFinalizer(name);
  }

  async #removeFinalizer(name: string): Promise<void> {
    const { client } = this.context;
    try {
      const fresh = await client.get(NAMESPACES, { name });
      const finalizers = (fresh.spec?.finalizers ?? []).filter((one) => one !== FINALIZER);
      await client.update(
        NAMESPACES,
        { ...fresh, spec: { ...fresh.spec, finalizers } },
        { subresource: "finalize" },
      );
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
    }
  }

  /**
   * Deletes all objects of one resource and records what remains. A failure does not stop the
   * deletion of other resources.
   */
  async #deleteAllOf(
    namespace: string,
    resource: Resource,
    content: ContentDeletionResult,
  ): Promise<void> {
    const { client } = this.context;
    try {
      const { items } = await client.list(resource, { namespace });
      for (const item of items) {
        if (item.metadata.deletionTimestamp === undefined) await this.#delete(resource, item);
      }
      if (items.length === 0) return;
      const left = await client.list(resource, { namespace });
      if (left.items.length > 0) content.left.push({ resource, items: left.items });
    } catch (error) {
      content.failures.push(`${resource.resource}: ${errorText(error)}`);
    }
  }

  async #delete(resource: Resource, item: KubeObject): Promise<void> {
    const { uid } = item.metadata;
    await ifUnchanged(
      this.context.client.delete(resource, keyOf(item), {
        propagationPolicy: "Background",
        preconditions: { uid },
      }),
    );
  }

  async #updateConditions(
    namespace: Stored<Namespace>,
    content: ContentDeletionResult,
  ): Promise<void> {
    const nowMs = this.context.clock.wallMs();
    const before = namespace.status?.conditions ?? [];
    const conditions: readonly NamespaceCondition[] = contentConditions(before, content, nowMs);
    if (equalTrees(before, conditions)) return;
    const { name, uid } = namespace.metadata;
    const patch = { metadata: { uid }, status: { conditions } };
    await ifUnchanged(
      this.context.client.patch(NAMESPACES, { name }, patch, {
        type: "merge",
        subresource: "status",
      }),
    );
  }
}
