/** Rules that select the writes for a webhook or a policy (k8s.io/kubernetes pkg/apis/admissionregistration). */
import type {
  MatchCondition,
  MatchResources,
  NamedRuleWithOperations,
  RuleWithOperations,
} from "../../gen/admissionregistration-v1.ts";
import { indexIn } from "../../list-search.ts";
import { pathSegmentErrors, qualifiedNameErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { validateSelector } from "../../validation/validate-selector.ts";

export const FAILURE_POLICIES: readonly string[] = ["Fail", "Ignore"];
export const MATCH_POLICIES: readonly string[] = ["Equivalent", "Exact"];
const OPERATIONS = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
const SCOPES = ["*", "Cluster", "Namespaced"];

/** Sets the default scope `*`: the rule applies to namespaced and cluster-scoped objects. */
export function withDefaultScopes<Rule extends { readonly scope?: string | undefined }>(
  rules: readonly Rule[] | undefined,
): readonly Rule[] | undefined {
  return rules?.map((rule) => ({ ...rule, scope: rule.scope ?? "*" }));
}

function applyMatchDefaults(match: MatchResources): MatchResources {
  const { resourceRules, excludeResourceRules } = match;
  return {
    ...withDefaults(match, {
      matchPolicy: "Equivalent",
      namespaceSelector: {},
      objectSelector: {},
    }),
    ...(resourceRules ? { resourceRules: withDefaultScopes(resourceRules) } : {}),
    ...(excludeResourceRules
      ? { excludeResourceRules: withDefaultScopes(excludeResourceRules) }
      : {}),
  };
}

interface PolicySpec {
  readonly matchConstraints?: MatchResources | undefined;
  readonly failurePolicy?: string | undefined;
}

export function applyPolicyDefaults<T extends { readonly spec?: PolicySpec | undefined }>(
  policy: T,
): T {
  const { spec = {} } = policy;
  const { matchConstraints: match, failurePolicy = "Fail" } = spec;
  const matched = match ? { matchConstraints: applyMatchDefaults(match) } : {};
  return { ...policy, spec: { ...spec, ...matched, failurePolicy } };
}

interface BindingSpec {
  readonly matchResources?: MatchResources | undefined;
}

export function applyBindingDefaults<T extends { readonly spec?: BindingSpec | undefined }>(
  binding: T,
): T {
  const { spec } = binding;
  if (!spec?.matchResources) return binding;
  return { ...binding, spec: { ...spec, matchResources: applyMatchDefaults(spec.matchResources) } };
}

export function validateMatch(match: Given<MatchResources>, at: string, errors: FieldErrors): void {
  const { matchPolicy = "", resourceRules = [], excludeResourceRules = [] } = match;
  if (!MATCH_POLICIES.includes(matchPolicy))
    errors.notSupported(`${at}.matchPolicy`, matchPolicy, MATCH_POLICIES);
  validateSelector(match.namespaceSelector, `${at}.namespaceSelector`, errors);
  validateSelector(match.objectSelector, `${at}.objectSelector`, errors);
  for (const [i, rule] of resourceRules.entries())
    validateNamedRule(rule, `${at}.resourceRules[${i}]`, errors);
  for (const [i, rule] of excludeResourceRules.entries())
    validateNamedRule(rule, `${at}.excludeResourceRules[${i}]`, errors);
}

const MUTATED_OPERATIONS = ["*", "CONNECT", "CREATE", "UPDATE"];

/** Only writes that send an object can be changed. */
export function validateMutatedOperations(
  match: Given<MatchResources> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  for (const { operations = [] } of match?.resourceRules ?? [])
    for (const one of operations)
      if (!MUTATED_OPERATIONS.includes(one))
        errors.notSupported(`${at}.resourceRules.operations`, one, MUTATED_OPERATIONS);
}

function validateNamedRule(
  rule: Given<NamedRuleWithOperations>,
  at: string,
  errors: FieldErrors,
): void {
  const { resourceNames = [] } = rule;
  for (const [i, name] of resourceNames.entries()) {
    for (const why of pathSegmentErrors(name))
      errors.invalid(`${at}.resourceNames[${i}]`, name, why);
    if (indexIn(resourceNames, name) < i) errors.duplicate(`${at}.resourceNames[${i}]`, name);
  }
  validateOperationRule(rule, at, errors);
}

export function validateOperationRule(
  rule: Given<RuleWithOperations>,
  at: string,
  errors: FieldErrors,
): void {
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], scope = "*" } = rule;
  for (const [field, values, what] of [
    ["operations", operations, "operations"],
    ["apiGroups", apiGroups, "API groups"],
    ["apiVersions", apiVersions, "API versions"],
  ] as const) {
    if (values.length === 0) errors.required(`${at}.${field}`);
    if (values.length > 1 && values.includes("*"))
      errors.invalid(`${at}.${field}`, values, `if '*' is present, must not specify other ${what}`);
  }
  for (const [i, operation] of operations.entries())
    if (!OPERATIONS.includes(operation))
      errors.notSupported(`${at}.operations[${i}]`, operation, OPERATIONS);
  for (const [i, version] of apiVersions.entries())
    if (version === "") errors.required(`${at}.apiVersions[${i}]`);
  validateResources(resources, `${at}.resources`, errors);
  if (!SCOPES.includes(scope)) errors.notSupported(`${at}.scope`, scope, SCOPES);
}

/**
 * Checks entries such as `pods`, `pods/*` and `*\/scale`. Refuses an entry that another entry
 * already covers.
 */
function validateResources(resources: readonly string[], field: string, errors: FieldErrors): void {
  if (resources.length === 0) errors.required(field);
  const seen = new Set<string>();
  for (const [i, text] of resources.entries()) {
    const at = `${field}[${i}]`;
    if (text === "") errors.required(at);
    const slash = text.indexOf("/");
    if (slash < 0) continue;
    const wider = [`${text.slice(0, slash)}/*`, `*/${text.slice(slash + 1)}`];
    for (const one of wider)
      if (seen.has(one))
        errors.invalid(at, text, `if '${one}' is present, must not specify ${text}`);
    seen.add(text);
  }
  const error = (why: string): void => errors.invalid(field, resources, why);
  if (resources.length > 1 && resources.includes("*/*"))
    error("if '*/*' is present, must not specify other resources");
  if (resources.includes("*") && resources.some((text) => text !== "*" && !text.includes("/")))
    error("if '*' is present, must not specify other resources without subresources");
}

const MAX_CONDITIONS = 64;

export function validateMatchConditions(
  conditions: readonly Given<MatchCondition>[] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const names = new Set<string>();
  const list = conditions ?? [];
  if (list.length > MAX_CONDITIONS) errors.tooMany(field, list.length, MAX_CONDITIONS);
  for (const [i, { name = "", expression = "" }] of list.entries()) {
    const at = `${field}[${i}]`;
    if (expression.trim() === "") errors.required(`${at}.expression`);
    if (name === "") errors.required(`${at}.name`);
    else for (const why of qualifiedNameErrors(name)) errors.invalid(`${at}.name`, name, why);
    if (name !== "" && names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
  }
}
