/** Finds the services of a pod, without reading all services of its namespace. Pure. */
import type { Pod, Service } from "@sagong/api/gen/core-v1";
import { labelKey } from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";

/** Services by the first label of their selector. Each selected pod has that label. */
export const BY_SELECTOR: IndexDefinition<Service> = {
  keysOf: ({ metadata, spec }) => {
    const [label] = Object.entries(spec?.selector ?? {});
    return label ? [labelKey(metadata.namespace, label)] : [];
  },
};

export function servicesSelecting(
  index: { get(key: string): readonly Service[] },
  { metadata: { namespace, labels = {} } }: Pod,
): readonly Service[] {
  return Object.entries(labels)
    .flatMap((label) => index.get(labelKey(namespace, label)))
    .filter(({ spec }) =>
      Object.entries(spec?.selector ?? {}).every(([key, value]) => labels[key] === value),
    );
}
