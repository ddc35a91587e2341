/** Priority levels: how many requests run at the same time, and how many wait. */
import type {
  ExemptPriorityLevelConfiguration,
  LimitedPriorityLevelConfiguration,
  PriorityLevelConfiguration,
  PriorityLevelConfigurationSpec,
  QueuingConfiguration,
} from "../../gen/flowcontrol-v1.ts";
import type { Given, Resource } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, withMetadataOf, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validateConditionTypes } from "./flow-schema-rules.ts";

const PRIORITY_LEVELS: Resource<PriorityLevelConfiguration> = {
  group: "flowcontrol.apiserver.k8s.io",
  version: "v1",
  resource: "prioritylevelconfigurations",
  kind: "PriorityLevelConfiguration",
  namespaced: false,
};

export const PRIORITY_LEVEL_CONFIGURATION: KindDefinition<PriorityLevelConfiguration> = {
  ...PRIORITY_LEVELS,
  singular: "prioritylevelconfiguration",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(PRIORITY_LEVELS)],
  storage: { folder: "prioritylevelconfigurations" },
  defaults: (level) => (level.spec ? { ...level, spec: applySpecDefaults(level.spec) } : level),
  strategy: { ...workloadStrategy<PriorityLevelConfiguration>(), prepareStatus: withMetadataOf },
  rules: { ...METADATA_ONLY, always: validateLevel, status: validateConditionTypes },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Type", ({ spec }) => spec?.type ?? ""),
    column("NominalConcurrencyShares", ({ spec }) => sharesOf(spec) ?? "<none>"),
    ...(["Queues", "HandSize", "QueueLengthLimit"] as const).map((name) =>
      column<PriorityLevelConfiguration>(name, ({ spec }) => {
        const queuing = spec?.limited?.limitResponse?.queuing;
        return queuing?.[QUEUING_FIELDS[name]] ?? "<none>";
      }),
    ),
    AGE,
  ],
  selectableFields: [],
};

const QUEUING_FIELDS = {
  Queues: "queues",
  HandSize: "handSize",
  QueueLengthLimit: "queueLengthLimit",
} as const;

function sharesOf(spec: PriorityLevelConfigurationSpec | undefined): number | undefined {
  return spec?.limited?.nominalConcurrencyShares;
}

function applySpecDefaults(spec: PriorityLevelConfigurationSpec): PriorityLevelConfigurationSpec {
  const { exempt, limited } = spec;
  return {
    ...spec,
    ...(exempt
      ? { exempt: withDefaults(exempt, { nominalConcurrencyShares: 0, lendablePercent: 0 }) }
      : {}),
    ...(limited ? { limited: applyLimitedDefaults(limited) } : {}),
  };
}

function applyLimitedDefaults(
  limited: LimitedPriorityLevelConfiguration,
): LimitedPriorityLevelConfiguration {
  const complete = withDefaults(limited, { nominalConcurrencyShares: 30, lendablePercent: 0 });
  const { limitResponse: response } = complete;
  if (!response?.queuing) return complete;
  const { handSize, queues, queueLengthLimit } = response.queuing;
  // A value of 0 gets the default, like a missing field.
  const queuing = {
    handSize: handSize || 8,
    queues: queues || 64,
    queueLengthLimit: queueLengthLimit || 50,
  };
  return { ...complete, limitResponse: { ...response, queuing } };
}

const TYPES = ["Exempt", "Limited"];
const RESPONSES = ["Queue", "Reject"];

function validateLevel(
  { metadata, spec = {} }: Given<PriorityLevelConfiguration>,
  errors: FieldErrors,
): void {
  const { type = "", exempt, limited } = spec;
  if ((metadata.name === "exempt") !== (type === "Exempt"))
    errors.invalid("spec.type", type, "must be 'Exempt' if and only if `name` is 'exempt'");
  if (type === "Exempt") {
    if (limited) errors.forbidden("spec.limited", "must be nil if the type is not Limited");
    if (exempt) validateShares(exempt, "spec.exempt", errors);
  } else if (type === "Limited") {
    if (exempt) errors.forbidden("spec.exempt", "must be nil if the type is Limited");
    if (limited) validateLimited(limited, errors);
    else errors.required("spec.limited", "must not be empty when type is Limited");
  } else errors.notSupported("spec.type", type, TYPES);
}

function validateShares(
  { nominalConcurrencyShares: shares = 0, lendablePercent = 0 }: ExemptPriorityLevelConfiguration,
  at: string,
  errors: FieldErrors,
): void {
  if (shares < 0)
    errors.invalid(`${at}.nominalConcurrencyShares`, shares, "must be a non-negative integer");
  if (lendablePercent < 0 || lendablePercent > 100) {
    const why = "must be between 0 and 100, inclusive";
    errors.invalid(`${at}.lendablePercent`, lendablePercent, why);
  }
}

function validateLimited(
  limited: Given<LimitedPriorityLevelConfiguration>,
  errors: FieldErrors,
): void {
  const at = "spec.limited";
  const { limitResponse: { type = "", queuing } = {}, borrowingLimitPercent = 0 } = limited;
  validateShares(limited, at, errors);
  const response = `${at}.limitResponse`;
  if (type === "Queue") {
    const why = "must not be empty if limited.limitResponse.type is Limited";
    if (queuing) validateQueuing(queuing, `${response}.queuing`, errors);
    else errors.required(`${response}.queuing`, why);
  } else if (type === "Reject") {
    const why = "must be nil if limited.limitResponse.type is not Limited";
    if (queuing) errors.forbidden(`${response}.queuing`, why);
  } else errors.notSupported(`${response}.type`, type, RESPONSES);
  if (borrowingLimitPercent < 0) {
    const why = "if specified, must be a non-negative integer";
    errors.invalid(`${at}.borrowingLimitPercent`, borrowingLimitPercent, why);
  }
}

const MAX_QUEUES = 10_000_000;
/** Bits of the hash that selects a request's queues (apiserver: shufflesharding). */
const MAX_HASH_BITS = 60;

function validateQueuing(queuing: QueuingConfiguration, at: string, errors: FieldErrors): void {
  const { queueLengthLimit = 0, queues = 0, handSize = 0 } = queuing;
  for (const [field, value] of Object.entries({ queueLengthLimit, queues, handSize }))
    if (value <= 0) errors.invalid(`${at}.${field}`, value, "must be positive");
  if (queues > MAX_QUEUES)
    errors.invalid(`${at}.queues`, queues, `must not be greater than ${MAX_QUEUES}`);
  if (handSize <= 0) return;
  const error = (why: string): void => errors.invalid(`${at}.handSize`, handSize, why);
  const bits = Math.ceil(Math.log2(queues) * handSize);
  if (handSize > queues) error(`should not be greater than queues (${queues})`);
  else if (bits > MAX_HASH_BITS) {
    const cards = `deckSize ${queues} and handSize ${handSize}`;
    error(`required entropy bits of ${cards} should not be greater than ${MAX_HASH_BITS}`);
  }
}
