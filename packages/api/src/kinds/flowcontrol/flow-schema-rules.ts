/** Validation of a flow schema (k8s.io/kubernetes pkg/apis/flowcontrol/validation). */
import type {
  FlowSchema,
  NonResourcePolicyRule,
  PolicyRulesWithSubjects,
  ResourcePolicyRule,
  Subject,
} from "../../gen/flowcontrol-v1.ts";
import { indexIn } from "../../list-search.ts";
import { dnsLabelError, dnsSubdomainError } from "../../meta/names.ts";
import type { Given, KubeObject } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const MAX_PRECEDENCE = 10_000;
const DISTINGUISHERS = ["ByNamespace", "ByUser"];

export function validateFlowSchema(
  { metadata, spec }: Given<FlowSchema>,
  errors: FieldErrors,
): void {
  const { matchingPrecedence = 0, distinguisherMethod, rules = [] } = spec ?? {};
  const error = (why: string): void =>
    errors.invalid("spec.matchingPrecedence", matchingPrecedence, why);
  if (matchingPrecedence <= 0) error("must be a positive value");
  if (matchingPrecedence > MAX_PRECEDENCE) error(`must not be greater than ${MAX_PRECEDENCE}`);
  if (matchingPrecedence === 1 && metadata.name !== "exempt")
    error("only the schema named 'exempt' may have matchingPrecedence 1");
  if (distinguisherMethod && !DISTINGUISHERS.includes(distinguisherMethod.type ?? "")) {
    const at = "spec.distinguisherMethod.type";
    errors.notSupported(at, distinguisherMethod.type ?? "", DISTINGUISHERS);
  }
  const level = spec?.priorityLevelConfiguration?.name ?? "";
  const at = "spec.priorityLevelConfiguration.name";
  const levelError = dnsSubdomainError(level);
  if (level === "") errors.required(at, "must reference a priority level");
  else if (levelError !== undefined) errors.invalid(at, level, levelError);
  for (const [i, rule] of rules.entries()) validateRule(rule, `spec.rules[${i}]`, errors);
}

function validateRule(rule: Given<PolicyRulesWithSubjects>, at: string, errors: FieldErrors): void {
  const { subjects = [], resourceRules = [], nonResourceRules = [] } = rule;
  if (subjects.length === 0)
    errors.required(`${at}.subjects`, "subjects must contain at least one value");
  for (const [i, one] of subjects.entries()) validateSubject(one, `${at}.subjects[${i}]`, errors);
  if (resourceRules.length + nonResourceRules.length === 0) {
    const why = "at least one of resourceRules and nonResourceRules has to be non-empty";
    errors.required(at, why);
  }
  for (const [i, one] of resourceRules.entries())
    validateResourceRule(one, `${at}.resourceRules[${i}]`, errors);
  for (const [i, one] of nonResourceRules.entries())
    validateNonResourceRule(one, `${at}.nonResourceRules[${i}]`, errors);
}

/** Maps each kind of subject to the field that holds its details. */
const SUBJECT_FIELDS = { Group: "group", ServiceAccount: "serviceAccount", User: "user" } as const;

function validateSubject(subject: Given<Subject>, at: string, errors: FieldErrors): void {
  const { kind = "" } = subject;
  const kinds = Object.keys(SUBJECT_FIELDS) as (keyof typeof SUBJECT_FIELDS)[]; // The constant above has exactly these keys.
  const known = kinds.find((one) => one === kind);
  if (!known) return errors.notSupported(`${at}.kind`, kind, kinds);
  for (const other of kinds) {
    const field = SUBJECT_FIELDS[other];
    const why = `${field} is forbidden when subject kind is not '${other}'`;
    if (other !== known && subject[field]) errors.forbidden(`${at}.${field}`, why);
  }
  const field = SUBJECT_FIELDS[known];
  const details = subject[field];
  if (!details)
    return errors.required(`${at}.${field}`, `${field} is required when subject kind is '${kind}'`);
  if (!details.name) errors.required(`${at}.${field}.name`);
  const account = subject.serviceAccount;
  if (known !== "ServiceAccount" || !account) return;
  const { name = "", namespace = "" } = account;
  const nameError = name === "" || name === "*" ? undefined : dnsSubdomainError(name);
  if (nameError !== undefined) errors.invalid(`${at}.${field}.name`, name, nameError);
  const error = dnsLabelError(namespace);
  if (namespace === "")
    errors.required(`${at}.${field}.namespace`, "must specify namespace for service account");
  else if (error !== undefined) errors.invalid(`${at}.${field}.namespace`, namespace, error);
}

const VERBS = [
  "create",
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "proxy",
  "update",
  "watch",
];

function validateVerbs(verbs: readonly string[], at: string, errors: FieldErrors): void {
  if (verbs.length === 0) errors.required(at, "verbs must contain at least one value");
  else if (verbs.includes("*")) validateWildcardAlone(verbs, { at, what: "verbs", errors });
  else if (!verbs.every((verb) => VERBS.includes(verb))) errors.notSupported(at, verbs, VERBS);
}

interface ListContext {
  readonly at: string;
  readonly what: string;
  readonly errors: FieldErrors;
}

function validateWildcardAlone(values: readonly string[], { at, what, errors }: ListContext): void {
  if (values.length > 1 && values.includes("*"))
    errors.invalid(at, values, `if '*' is present, must not specify other ${what}`);
}

function validateResourceRule(
  rule: Given<ResourcePolicyRule>,
  at: string,
  errors: FieldErrors,
): void {
  const { verbs = [], apiGroups = [], resources = [], namespaces = [] } = rule;
  validateVerbs(verbs, `${at}.verbs`, errors);
  if (apiGroups.length === 0)
    errors.required(`${at}.apiGroups`, "resource rules must supply at least one api group");
  validateWildcardAlone(apiGroups, { at: `${at}.apiGroups`, what: "api groups", errors });
  if (resources.length === 0)
    errors.required(`${at}.resources`, "resource rules must supply at least one resource");
  validateWildcardAlone(resources, { at: `${at}.resources`, what: "resources", errors });
  const field = `${at}.namespaces`;
  if (namespaces.length === 0 && !rule.clusterScope) {
    const why = "resource rules that are not cluster scoped must supply at least one namespace";
    errors.required(field, why);
  }
  if (namespaces.includes("*"))
    return validateWildcardAlone(namespaces, { at: field, what: "namespaces", errors });
  for (const [i, namespace] of namespaces.entries()) {
    const error = dnsLabelError(namespace);
    const why = `each member of this list must be '*' or a DNS-1123 label; ${error}`;
    if (error !== undefined) errors.invalid(`${field}[${i}]`, namespace, why);
  }
}

function validateNonResourceRule(
  { verbs = [], nonResourceURLs: urls = [] }: Given<NonResourcePolicyRule>,
  at: string,
  errors: FieldErrors,
): void {
  validateVerbs(verbs, `${at}.verbs`, errors);
  const field = `${at}.nonResourceURLs`;
  if (urls.length === 0) errors.required(field, "nonResourceURLs must contain at least one value");
  if (urls.includes("*"))
    return validateWildcardAlone(urls, { at: field, what: "non-resource URLs", errors });
  for (const [i, url] of urls.entries()) {
    const error = urlError(url);
    if (error !== undefined) errors.invalid(`${field}[${i}]`, url, error);
  }
}

function urlError(path: string): string | undefined {
  if (path === "") return "must not be empty";
  if (path === "/") return undefined;
  if (!path.startsWith("/")) return "must start with slash";
  if (path.includes(" ")) return "must not contain white-space";
  if (path.includes("//")) return "must not contain double slash";
  const isSuffix = path.indexOf("*") === path.length - 1 && path.endsWith("/*");
  return path.includes("*") && !isSuffix ? "wildcard can only do suffix matching" : undefined;
}

interface WithConditions extends KubeObject {
  readonly status?:
    | { readonly conditions?: readonly { readonly type?: string | undefined }[] | undefined }
    | undefined;
}

export function validateConditionTypes(
  { status }: WithConditions,
  _before: WithConditions,
  errors: FieldErrors,
): void {
  const types = (status?.conditions ?? []).map(({ type = "" }) => type);
  for (const [i, type] of types.entries()) {
    if (indexIn(types, type) < i) errors.duplicate(`status.conditions[${i}].type`, type);
    if (type === "") errors.required(`status.conditions[${i}].type`);
  }
}
