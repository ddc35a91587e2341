/** Configurations of the admission webhooks that are called before a write. */
import type {
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
} from "../../gen/admissionregistration-v1.js";
import { withDefaults } from "../../validation/type-definition.js";
import { AGE, integerColumn, NAME } from "../columns.js";
import type { KindDefinition } from "../kind-definition.js";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.js";
import { COLLECTION_VERBS } from "../verbs.js";
import { loadExpressionChecks } from "./load-expression-checks.js";
import { applyWebhookDefaults, validateWebhooks } from "./webhook-rules.js";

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
