/** Configurations of the admission webhooks that are called before a write. */
import type {
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from "../../gen/admissionregistration-v1.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { AGE, integerColumn, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { loadExpressionChecks } from "./load-expression-checks.ts";
import { applyWebhookDefaults, validateWebhooks } from "./webhook-rules.ts";

type Configuration = MutatingWebhookConfiguration | ValidatingWebhookConfiguration;

/**
 * The part that mutating and validating configurations share. Only their webhooks' fields and
 * defaults differ.
 */
const SHARED = {
  group: "admissionregistration.k8s.io",
  version: "v1",
  namespaced: false,
  shortNames: [],
  categories: ["api-extensions"],
  verbs: COLLECTION_VERBS,
  subresources: [],
  strategy: {
    ...clientOwnedStrategy<never>(),
    updatesUnconditionally: false,
    generationOf: ({ webhooks = [] }: Configuration) => webhooks,
  },
  rules: {
    ...METADATA_ONLY,
    load: loadExpressionChecks,
    always: ({ webhooks }: Configuration, errors) => validateWebhooks(webhooks, errors),
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    integerColumn("Webhooks", ({ webhooks = [] }: Configuration) => webhooks.length),
    AGE,
  ],
  selectableFields: [],
} satisfies Partial<KindDefinition<never>>;

export const MUTATING_WEBHOOK_CONFIGURATION: KindDefinition<MutatingWebhookConfiguration> = {
  ...SHARED,
  resource: "mutatingwebhookconfigurations",
  kind: "MutatingWebhookConfiguration",
  singular: "mutatingwebhookconfiguration",
  storage: { folder: "mutatingwebhookconfigurations" },
  defaults: ({ webhooks, ...configuration }) => ({
    ...configuration,
    ...(webhooks
      ? {
          webhooks: webhooks.map((webhook) =>
            withDefaults(applyWebhookDefaults(webhook), { reinvocationPolicy: "Never" }),
          ),
        }
      : {}),
  }),
};

export const VALIDATING_WEBHOOK_CONFIGURATION: KindDefinition<ValidatingWebhookConfiguration> = {
  ...SHARED,
  resource: "validatingwebhookconfigurations",
  kind: "ValidatingWebhookConfiguration",
  singular: "validatingwebhookconfiguration",
  storage: { folder: "validatingwebhookconfigurations" },
  defaults: ({ webhooks, ...configuration }) => ({
    ...configuration,
    ...(webhooks ? { webhooks: webhooks.map(applyWebhookDefaults) } : {}),
  }),
};
