/**
 * Creates, updates and deletes EndpointSlices of a service. A label separates the slices of
 * different controllers.
 */
import { ENDPOINT_SLICES, type ObjectKey } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { MANAGED_BY_LABEL, SERVICE_LABEL } from "@sagong/api/kinds";
import type { Informer } from "../informer/informer.ts";
import type { ObjectClient } from "../object-client.ts";
import type { ControllerContext } from "./controller-context.ts";
import { createIfMissing, deleteByUid } from "./create-and-delete.ts";
import { BY_LABEL, labelKey } from "./informer-indexes.ts";

export class SliceControl {
  readonly #client: ObjectClient;
  readonly #slices: Informer<EndpointSlice>;
  readonly #managedBy: string;

  /** `namespace` defaults to all namespaces. */
  constructor(context: ControllerContext, managedBy: string, namespace?: string) {
    this.#client = context.client;
    this.#slices = context.informer(ENDPOINT_SLICES, { namespace });
    this.#managedBy = managedBy;
  }

  /** The controller's slices of a service, as the informer shows them. */
  of({ namespace, name }: ObjectKey): readonly EndpointSlice[] {
    return this.#slices
      .index(BY_LABEL)
      .get(labelKey(namespace, [SERVICE_LABEL, name]))
      .filter(({ metadata }) => metadata.labels?.[MANAGED_BY_LABEL] === this.#managedBy);
  }

  /** Creates, updates and deletes slices until the service has exactly the wanted ones. */
  async sync(service: ObjectKey, wanted: readonly EndpointSlice[]): Promise<void> {
    const there = this.of(service);
    for (const slice of wanted) {
      const old = there.find(({ metadata }) => metadata.name === slice.metadata.name);
      if (!old) await createIfMissing(this.#client, ENDPOINT_SLICES, slice);
      else if (!isSame(old, slice)) {
        const metadata = { ...old.metadata, ...slice.metadata };
        await this.#client.update(ENDPOINT_SLICES, { ...slice, metadata });
      }
    }
    for (const old of there) {
      if (wanted.some(({ metadata }) => metadata.name === old.metadata.name)) continue;
      await deleteByUid(this.#client, ENDPOINT_SLICES, old);
    }
  }
}

/**
 * Compares only the fields that the plan sets. If the plan has no annotations, existing annotations
 * are kept.
 */
function isSame(old: EndpointSlice, wanted: EndpointSlice): boolean {
  const { annotations } = wanted.metadata;
  return (
    equalTrees(comparedFields(old), comparedFields(wanted)) &&
    (annotations === undefined || equalTrees(old.metadata.annotations ?? {}, annotations))
  );
}

function comparedFields({ endpoints, ports, metadata }: EndpointSlice): unknown {
  return [endpoints, ports, metadata.labels, metadata.ownerReferences];
}
