/** Validation of resource quotas: total limits for a namespace, or for some of its pods. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { ResourceQuota, ResourceQuotaSpec } from "../../gen/core-v1.ts";
import { checkResourceName } from "../../types/resource-name.ts";
import { checkAmount } from "../../types/resource-requirements.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const SCOPES = [
  "BestEffort",
  "CrossNamespacePodAffinity",
  "NotBestEffort",
  "NotTerminating",
  "PriorityClass",
  "Terminating",
  "VolumeAttributesClass",
];
/** Scopes without values: an object either matches or not. */
const PLAIN_SCOPES = SCOPES.filter((scope) => !scope.endsWith("Class"));
const OPPOSITES = [
  ["BestEffort", "NotBestEffort"],
  ["Terminating", "NotTerminating"],
] as const;
const OF_PODS = [
  "pods",
  ...["cpu", "memory", "ephemeral-storage"].flatMap((name) => [
    name,
    `requests.${name}`,
    `limits.${name}`,
  ]),
];
const OF_CLAIMS = ["persistentvolumeclaims", "requests.storage"];

export function validateQuota({ spec = {} }: ResourceQuota, errors: FieldErrors): void {
  validateAmounts(spec.hard, "spec.hard", errors);
  const { scopes = [], scopeSelector } = spec;
  for (const scope of scopes) {
    if (!SCOPES.includes(scope)) errors.invalid("spec.scopes", scopes, "unsupported scope");
    else validateScope(scope, spec, { at: "spec.scopes", value: scopes, errors });
  }
  validateConflictingScopes(scopes, "spec.scopes", errors);
  const expressions = scopeSelector?.matchExpressions ?? [];
  const at = "spec.scopeSelector.matchExpressions";
  for (const expression of expressions) {
    const { scopeName, operator, values = [] } = expression;
    if (!SCOPES.includes(scopeName))
      errors.invalid(`${at}.scopeName`, scopeName, "unsupported scope");
    else validateScope(scopeName, spec, { at, value: scopeSelector, errors });
    if (PLAIN_SCOPES.includes(scopeName) && operator !== "Exists") {
      const why =
        "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
      errors.invalid(`${at}.operator`, operator, why);
    }
    validateOperator(operator, values, { at, errors });
  }
  validateConflictingScopes(
    expressions.map(({ scopeName }) => scopeName),
    at,
    errors,
  );
}

export function validateQuotaUpdate(
  now: ResourceQuota,
  before: ResourceQuota,
  errors: FieldErrors,
): void {
  const sorted = ({ spec }: ResourceQuota) => [...new Set(spec?.scopes)].toSorted();
  if (!equalTrees(sorted(now), sorted(before)))
    errors.invalid("spec.scopes", now.spec?.scopes ?? [], "field is immutable");
}

export function validateQuotaStatus(
  { status = {} }: ResourceQuota,
  _before: ResourceQuota,
  errors: FieldErrors,
): void {
  validateAmounts(status.hard, "status.hard", errors);
  validateAmounts(status.used, "status.used", errors);
}

function validateAmounts(
  list: Readonly<Record<string, string>> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  for (const [name, text] of Object.entries(list ?? {})) {
    checkResourceName(name, `${at}[${name}]`, errors);
    checkAmount(name, text, { at: `${at}[${name}]`, errors });
  }
}

interface QuotaErrorContext {
  readonly at: string;
  readonly value: unknown;
  readonly errors: FieldErrors;
}

function validateScope(
  scope: string,
  { hard = {} }: ResourceQuotaSpec,
  { at, value, errors }: QuotaErrorContext,
) {
  const known = [...OF_PODS, ...OF_CLAIMS, "services", "secrets", "configmaps"];
  const counted =
    scope === "BestEffort" ? ["pods"] : scope === "VolumeAttributesClass" ? OF_CLAIMS : OF_PODS;
  for (const name of Object.keys(hard)) {
    if (known.includes(name) && !counted.includes(name))
      errors.invalid(at, value, "unsupported scope applied to resource");
  }
}

function validateConflictingScopes(
  scopes: readonly string[],
  at: string,
  errors: FieldErrors,
): void {
  for (const [one, other] of OPPOSITES) {
    if (scopes.includes(one) && scopes.includes(other))
      errors.invalid(at, scopes, "conflicting scopes");
  }
}

function validateOperator(
  operator: string,
  values: readonly string[],
  { at, errors }: Omit<QuotaErrorContext, "value">,
): void {
  if (operator === "In" || operator === "NotIn") {
    const why = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
    if (values.length === 0) errors.required(`${at}.values`, why);
  } else if (operator === "Exists" || operator === "DoesNotExist") {
    const why = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
    if (values.length > 0) errors.invalid(`${at}.values`, values, why);
  } else errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
}
