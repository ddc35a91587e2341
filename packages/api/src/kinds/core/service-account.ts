import type { ServiceAccount } from "../../gen/core-v1.ts";
import { SERVICE_ACCOUNTS } from "../../resources.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";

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
  warnings: (now, before) =>
    limitsSecrets(now) && !(before && limitsSecrets(before))
      ? [
          `metadata.annotations[${MOUNTABLE_SECRETS}]: deprecated in v1.32+; prefer separate namespaces to isolate access to mounted secrets`,
        ]
      : [],
  columns: [NAME, column("Secrets", ({ secrets = [] }) => secrets.length), AGE],
  selectableFields: [],
};

const MOUNTABLE_SECRETS = "kubernetes.io/enforce-mountable-secrets";

function limitsSecrets({ metadata }: ServiceAccount): boolean {
  return metadata.annotations?.[MOUNTABLE_SECRETS] !== undefined;
}
