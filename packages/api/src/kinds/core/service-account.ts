import type { ServiceAccount } from "../../gen/core-v1.js";
import { SERVICE_ACCOUNTS } from "../../resources.js";
import { AGE, column, NAME } from "../columns.js";
import type { KindDefinition } from "../kind-definition.js";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.js";
import { COLLECTION_VERBS } from "../verbs.js";

export const SERVICE_ACCOUNT: KindDefinition<ServiceAccount> = {
  ...SERVICE_ACCOUNTS,
  singular: "serviceaccount",
  shortNames: ["sa"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [
    {
      name: "token",
      group: "authentication.k8s.io",
      version: "v1",
      kind: "TokenRequest",
      verbs: ["create"],
      access: { type: "token" },
    },
  ],
  storage: { folder: "serviceaccounts" },
  defaults: (account) => account,
  strategy: { ...clientOwnedStrategy<ServiceAccount>(), returnsDeleted: true },
  rules: METADATA_ONLY,
  warnings: NO_WARNINGS,
  columns: [NAME, column("Secrets", ({ secrets = [] }) => secrets.length), AGE],
  selectableFields: [],
};
