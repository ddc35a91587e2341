import type { Lease, LeaseSpec } from "../../gen/coordination-v1.ts";
import { LEASES } from "../../resources.ts";
import { checkFields, checkPositive } from "../../validation/checks.ts";
import { checkNotNegative } from "../../validation/validate-amount.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

const SPEC = checkFields<LeaseSpec>({
  leaseDurationSeconds: checkPositive,
  leaseTransitions: checkNotNegative,
});

export const LEASE: KindDefinition<Lease> = {
  ...LEASES,
  singular: "lease",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "leases" },
  defaults: (lease) => lease,
  // Updates need a resource version: a client that renews a lease must know that it still holds it.
  strategy: {
    ...clientOwnedStrategy<Lease>(),
    createsOnUpdate: true,
    updatesUnconditionally: false,
  },
  rules: {
    ...METADATA_ONLY,
    anyFinalizer: true,
    always: ({ spec }, errors) => {
      if (spec) SPEC(spec, "spec", errors);
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, column("Holder", ({ spec }) => spec?.holderIdentity ?? ""), AGE],
  selectableFields: [],
};
