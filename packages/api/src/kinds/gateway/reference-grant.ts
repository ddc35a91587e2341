/** A reference grant lets objects in other namespaces refer to objects in the grant's namespace. */
import type { ReferenceGrant } from "../../gen/gateway-v1.ts";
import type { Given } from "../../resource.ts";
import { REFERENCE_GRANTS } from "../../resources.ts";
import { AGE, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

export const REFERENCE_GRANT: KindDefinition<ReferenceGrant> = {
  ...REFERENCE_GRANTS,
  singular: "referencegrant",
  shortNames: ["refgrant"],
  categories: ["gateway-api"],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "gateway.networking.k8s.io/referencegrants" },
  defaults: (grant) => grant,
  strategy: { ...clientOwnedStrategy<ReferenceGrant>(), generationOf: ({ spec }) => spec },
  rules: {
    ...METADATA_ONLY,
    anyFinalizer: true,
    always: ({ spec }: Given<ReferenceGrant>, errors) => {
      const { from = [], to = [] } = spec ?? {};
      if (from.length === 0) errors.required("spec.from", "at least one kind");
      if (to.length === 0) errors.required("spec.to", "at least one kind");
      for (const [i, { kind, namespace }] of from.entries()) {
        if (!kind) errors.required(`spec.from[${i}].kind`);
        if (!namespace) errors.required(`spec.from[${i}].namespace`);
      }
      for (const [i, { kind }] of to.entries()) {
        if (!kind) errors.required(`spec.to[${i}].kind`);
      }
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, AGE],
  selectableFields: [],
};
