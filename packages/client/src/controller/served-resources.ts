/**
 * Follows the resources that the API server serves. They change when definitions of custom
 * resources are created or deleted. Used by controllers that watch objects of every kind.
 */
import { isServed, type Resource } from "@sagong/api";
import type { CustomResourceDefinition } from "@sagong/api/gen/apiextensions-v1";
import { CUSTOM_RESOURCE_DEFINITIONS, isConditionTrue } from "@sagong/api/kinds";
import type { ControllerContext } from "./controller-context.ts";
import { WorkQueue } from "./work-queue.ts";

export interface ResourcesChange {
  readonly added: readonly Resource[];
  readonly removed: readonly Resource[];
}

export class ServedResources {
  readonly #context: ControllerContext;
  readonly #onChange: (change: ResourcesChange) => Promise<void>;
  readonly #queue: WorkQueue;
  #known: readonly Resource[];

  /**
   * `known` lists the resources that are served initially. Changes are reported after `start()`.
   */
  constructor(
    context: ControllerContext,
    known: readonly Resource[],
    tell: (change: ResourcesChange) => Promise<void>,
  ) {
    this.#context = context;
    this.#known = known;
    this.#onChange = tell;
    const { clock, logger } = context;
    this.#queue = new WorkQueue(() => this.#refresh(), { clock, logger }, 1);
  }

  start(): void {
    // The API group can be disabled (--runtime-config).
    if (!isServed(this.#known, CUSTOM_RESOURCE_DEFINITIONS)) return;
    const definitions = this.#context.informer(CUSTOM_RESOURCE_DEFINITIONS);
    definitions.onChange((now, before) => {
      if (isEstablished(now) !== isEstablished(before) || !now) this.#queue.add("resources");
    });
  }

  close(): Promise<void> {
    return this.#queue.close();
  }

  async #refresh(): Promise<void> {
    const now = await this.#context.client.resources();
    const change = {
      added: subtractResources(now, this.#known),
      removed: subtractResources(this.#known, now),
    };
    this.#known = now;
    if (change.added.length > 0 || change.removed.length > 0) await this.#onChange(change);
    const definitions = this.#context.informer(CUSTOM_RESOURCE_DEFINITIONS).list();
    const late = definitions.filter((one) => isEstablished(one) && !isDefinitionServed(now, one));
    // Each API server watches the definitions on its own, so the one that answered may lag behind.
    if (late.length > 0) throw new Error(`not served yet: ${late[0]?.metadata.name}`);
  }
}

function isEstablished(definition: CustomResourceDefinition | undefined): boolean {
  return definition !== undefined && isConditionTrue(definition, "Established");
}

function isDefinitionServed(
  resources: readonly Resource[],
  { spec: { group, names, versions } }: CustomResourceDefinition,
): boolean {
  return (
    !versions.some(({ served }) => served) ||
    resources.some((one) => one.group === group && one.resource === names.plural)
  );
}

/**
 * Compares resources by group and name. The version in which an object is watched does not matter.
 */
function subtractResources(
  all: readonly Resource[],
  others: readonly Resource[],
): readonly Resource[] {
  const nameOf = ({ group, resource }: Resource): string => `${group}/${resource}`;
  const names = new Set(others.map(nameOf));
  return all.filter((one) => !names.has(nameOf(one)));
}
