/**
 * Serves custom resources on one API server. Every API server in the cluster watches the
 * definitions. The server accepts each definition's names and serves its resource. Before a
 * definition is removed, the server deletes the definition's objects.
 *
 * CR1 A definition is served by this server before its condition "Established" is set, so that clients
 *     that wait for it can use the resource. Discovery shows it only afterwards, so that clients that
 *     wait for discovery can update the definition without a conflict.
 * CR2 A definition is only removed after its last object. The exception is a definition of a built-in
 *     resource: its objects stay, and the built-in kind serves them.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { ifUnchanged, isApiError, keyOf, NO_PAUSE, type Pause, type Stored } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import {
  CLEANUP_FINALIZER,
  CUSTOM_RESOURCE_DEFINITIONS,
  type DefinitionCondition,
  isConditionTrue,
  type KindDefinition,
  prepareSchemaChecks,
  withConditions,
  type WithSpecAndStatus,
} from "@sagong/api/kinds";
import { timeText } from "@sagong/api/meta";
import type { ServerSchema } from "@sagong/api/schema";
import { type Clock, errorText, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { WorkQueue } from "@sagong/client/controller";
import { Informer } from "@sagong/client/informer";
import { SERVER_CONTEXT } from "../admission/write-context.ts";
import type { Registry } from "../registry/registry.ts";
import { resourcePrefix } from "../storage/key-path.ts";
import type { Storage } from "../storage/storage.ts";
import type { ConversionWebhookDependencies } from "./conversion-webhook.ts";
import { withComputedStatus } from "./kind/definition-status.ts";
import { ServedDefinitions } from "./served-definitions.ts";

export interface CustomResourcesDependencies extends ConversionWebhookDependencies {
  readonly registry: Registry;
  readonly schema: ServerSchema;
  readonly storage: Storage;
  /** Client with the server's own rights. */
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Lets requests run between the steps for a large schema. Default: no pauses. */
  readonly pause?: Pause;
}

/** Interval of checks while finalizers hold objects. */
const AGAIN_MS = 500;

export class CustomResources {
  readonly #dependencies: CustomResourcesDependencies;
  readonly #definitions: Informer<CustomResourceDefinition>;
  readonly #served: ServedDefinitions;
  /**
   * Processes one definition at a time. If two definitions want the same name, the first one gets
   * the name.
   */
  readonly #queue: WorkQueue;

  constructor(dependencies: CustomResourcesDependencies) {
    const { catalogue } = dependencies.registry;
    this.#dependencies = dependencies;
    this.#served = new ServedDefinitions({ ...dependencies, catalogue });
    this.#queue = new WorkQueue((name) => this.#reconcile(name), dependencies, 1);
    this.#definitions = new Informer({ resource: CUSTOM_RESOURCE_DEFINITIONS }, dependencies);
    this.#definitions.onChange((now, before, { metadata }) =>
      this.#handleDefinitionChange(metadata.name, now, before),
    );
    this.#definitions.start();
    // The API group can be disabled (--runtime-config).
    if (catalogue.find(CUSTOM_RESOURCE_DEFINITIONS)) catalogue.expect(this.#definitions.synced());
  }

  async close(): Promise<void> {
    await this.#definitions.close();
    await this.#queue.close();
  }

  #handleDefinitionChange(
    name: string,
    now: Stored<CustomResourceDefinition> | undefined,
    before: Stored<CustomResourceDefinition> | undefined,
  ): void {
    if (now && isServed(now) && this.#tryServe(now)) this.#served.setHidden(name, false);
    if (!now) this.#served.remove(name);
    this.#queue.add(name);
    // A change of accepted names may affect the other definitions of the group.
    if (equalTrees(now?.status?.acceptedNames, before?.status?.acceptedNames)) return;
    for (const other of this.#definitions.list())
      if (other.spec.group === (now ?? before)?.spec.group) this.#queue.add(other.metadata.name);
  }

  /**
   * Returns false if the definition is invalid. A server with different validation rules may have
   * stored it.
   */
  #tryServe(definition: Stored<CustomResourceDefinition>): boolean {
    try {
      this.#served.serve(definition);
      return true;
    } catch (error) {
      const { name } = definition.metadata;
      this.#dependencies.logger.error("a custom resource cannot be served", {
        name,
        error: errorText(error),
      });
      return false;
    }
  }

  async #reconcile(name: string): Promise<void> {
    const { pause = NO_PAUSE } = this.#dependencies;
    await pause();
    const given = this.#definitions.get(name);
    if (given) await prepareSchemaChecks(given, nextTurn);
    await pause();
    // A definition that was deleted in the meantime must not be served again.
    const definition = this.#definitions.get(name);
    if (!definition) return;
    const { deletionTimestamp, finalizers = [] } = definition.metadata;
    if (deletionTimestamp !== undefined) {
      if (finalizers.includes(CLEANUP_FINALIZER)) await this.#finalizeDefinition(definition);
      return;
    }
    const others = this.#definitions.list().filter((one) => one.metadata.name !== name);
    const now = {
      ...withComputedStatus(definition, others, this.#nowText()),
      metadata: definition.metadata,
    };
    if (equalTrees(now.status, definition.status)) return;
    if (isServed(now) && !this.#tryServe(now)) return;
    if (!isServed(definition)) this.#served.setHidden(name, true);
    await pause();
    const isStored = await this.#writeStatus(now);
    if (isStored && isServed(now)) this.#served.setHidden(name, false);
  }

  async #finalizeDefinition(definition: CustomResourceDefinition): Promise<void> {
    const { name = "" } = definition.metadata;
    const kind = this.#served.storedKind(name);
    if (kind && this.#served.isBuiltIn(definition))
      return this.#removeFinalizer(definition, OVERLAPPING);
    const left = kind ? await deleteInstances(kind, this.#dependencies) : 0;
    if (left > 0) {
      await this.#writeStatus(this.#withTerminatingCondition(definition, IN_PROGRESS));
      return this.#queue.addAfter(name, AGAIN_MS);
    }
    await this.#removeFinalizer(definition, kind ? COMPLETED : NEVER_ESTABLISHED);
  }

  async #removeFinalizer(
    definition: CustomResourceDefinition,
    condition: Omit<DefinitionCondition, "type">,
  ): Promise<void> {
    const { metadata, ...ended } = this.#withTerminatingCondition(definition, condition);
    const finalizers = metadata.finalizers?.filter((one) => one !== CLEANUP_FINALIZER);
    await this.#writeStatus({ ...ended, metadata: { ...metadata, finalizers } });
  }

  #withTerminatingCondition(
    definition: CustomResourceDefinition,
    condition: Omit<DefinitionCondition, "type">,
  ): CustomResourceDefinition {
    return withConditions(definition, [{ type: "Terminating", ...condition }], this.#nowText());
  }

  /**
   * Writes the status based on this version of the definition. If another server has changed the
   * definition, the result is false, and the informer reports the new version.
   */
  async #writeStatus(definition: CustomResourceDefinition): Promise<boolean> {
    try {
      const options = { subresource: "status" };
      await this.#dependencies.client.update(CUSTOM_RESOURCE_DEFINITIONS, definition, options);
      return true;
    } catch (error) {
      if (!isApiError(error, "Conflict", "NotFound")) throw error;
      return false;
    }
  }

  #nowText(): string {
    return timeText(this.#dependencies.clock.wallMs());
  }
}

const IN_PROGRESS = {
  status: "True",
  reason: "InstanceDeletionInProgress",
  message: "CustomResource deletion is in progress",
} as const;
const COMPLETED = {
  status: "False",
  reason: "InstanceDeletionCompleted",
  message: "removed all instances",
} as const;
const OVERLAPPING = {
  status: "False",
  reason: "OverlappingBuiltInResource",
  message: "instances overlap with built-in resources in storage",
} as const;
const NEVER_ESTABLISHED = {
  status: "False",
  reason: "NeverEstablished",
  message: "resource was never established",
} as const;

function isServed(definition: CustomResourceDefinition): boolean {
  return isConditionTrue(definition, "NamesAccepted") || isConditionTrue(definition, "Established");
}

/**
 * Deletes the objects of a definition that is being deleted.
 *
 * Resolves with the number of objects that still exist. Rejects with `ApiError`.
 */
async function deleteInstances(
  kind: KindDefinition<WithSpecAndStatus>,
  { registry, storage }: { readonly registry: Registry; readonly storage: Storage },
): Promise<number> {
  // Reads the stored versions, because no conversion is needed.
  const prefix = resourcePrefix(kind);
  const { items } = await storage.list(prefix);
  for (const { object } of items) {
    const { deletionTimestamp, uid } = object.metadata;
    if (deletionTimestamp !== undefined) continue;
    await ifUnchanged(registry.delete(kind, keyOf(object), { uid }, SERVER_CONTEXT));
  }
  return items.length === 0 ? 0 : (await storage.list(prefix)).items.length;
}
