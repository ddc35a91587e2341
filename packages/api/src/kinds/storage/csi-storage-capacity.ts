/** Storage capacity: the space that is left for a storage class in a part of the cluster. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { CSIStorageCapacity } from "../../gen/storage-v1.ts";
import { dnsSubdomainError } from "../../meta/names.ts";
import { parseQuantity } from "../../meta/quantity.ts";
import type { Given } from "../../resource.ts";
import { nodeLabelDeprecation, nodeTermWarnings } from "../../types/deprecated-node-labels.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateSelector } from "../../validation/validate-selector.ts";
import { column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const CSI_STORAGE_CAPACITY: KindDefinition<CSIStorageCapacity> = {
  group: "storage.k8s.io",
  version: "v1",
  resource: "csistoragecapacities",
  kind: "CSIStorageCapacity",
  namespaced: true,
  singular: "csistoragecapacity",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  unattended: true,
  storage: { folder: "csistoragecapacities" },
  defaults: (capacity) => capacity,
  strategy: { ...clientOwnedStrategy<CSIStorageCapacity>(), updatesUnconditionally: false },
  rules: {
    ...METADATA_ONLY,
    always: validateCapacity,
    update: (now, before, errors) => {
      for (const field of ["nodeTopology", "storageClassName"] as const)
        if (!equalTrees(now[field], before[field]))
          errors.invalid(field, now[field], "field is immutable");
    },
  },
  warnings: topologyWarnings,
  columns: [
    NAME,
    column("StorageClassName", ({ storageClassName }) => storageClassName),
    column("Capacity", ({ capacity = "<unset>" }) => capacity),
  ],
  selectableFields: [],
};

function validateCapacity(object: Given<CSIStorageCapacity>, errors: FieldErrors): void {
  const { nodeTopology, storageClassName = "", capacity } = object;
  validateSelector(nodeTopology, "nodeTopology", errors);
  const error = dnsSubdomainError(storageClassName);
  if (error !== undefined) errors.invalid("storageClassName", storageClassName, error);
  if (capacity !== undefined && (parseQuantity(capacity) ?? 0n) < 0n)
    errors.invalid("capacity", capacity, "must be greater than or equal to 0");
}

function topologyWarnings({ nodeTopology }: CSIStorageCapacity): string[] {
  const { matchExpressions = [], matchLabels = {} } = nodeTopology ?? {};
  return [
    ...nodeTermWarnings({ matchExpressions }, "nodeTopology"),
    ...Object.keys(matchLabels).flatMap((key) => {
      const why = nodeLabelDeprecation(key);
      return why === undefined ? [] : `nodeTopology.matchLabels.${key}: ${why}`;
    }),
  ];
}
