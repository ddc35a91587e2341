/** Validation of a CustomResourceDefinition (k8s.io/apiextensions-apiserver pkg/apis/apiextensions/validation). */
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  CustomResourceConversion,
  CustomResourceDefinition,
  CustomResourceDefinitionNames,
  CustomResourceDefinitionSpec,
} from "../../gen/apiextensions-v1.ts";
import { dns1035LabelErrors, dnsSubdomainErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateClientConfig, validateVersions } from "../admissionregistration/webhook-rules.ts";
import { checkApproval } from "./api-approval.ts";
import { isConditionTrue } from "./definition-conditions.ts";
import { checkVersions } from "./version-rules.ts";

type Definition = Given<CustomResourceDefinition>;
type Spec = Given<CustomResourceDefinitionSpec>;

const CONVERSION_STRATEGIES = ["None", "Webhook"];

const SCOPES = ["Cluster", "Namespaced"];

export function checkDefinition(definition: Definition, errors: FieldErrors): void {
  const { spec = {}, status } = definition;
  checkSpec(spec, errors);
  if (status?.acceptedNames) checkNames(status.acceptedNames, "status.acceptedNames", errors);
  checkStoredVersions(definition, errors);
}

export function checkNewDefinition(definition: Definition, errors: FieldErrors): void {
  const { metadata, spec = {} } = definition;
  if (metadata.name !== `${spec.names?.plural ?? ""}.${spec.group ?? ""}`)
    errors.invalid("metadata.name", metadata.name, 'must be spec.names.plural+"."+spec.group');
  checkApproval(definition, undefined, errors);
}

export function checkChangedDefinition(
  now: Definition,
  before: Definition,
  errors: FieldErrors,
): void {
  const { spec = {} } = now;
  const former = before.spec ?? {};
  const keep = (field: string, value: unknown, old: unknown): void => {
    if (!equalTrees(value, old)) errors.invalid(`spec.${field}`, value, "field is immutable");
  };
  if (isConditionTrue(before as CustomResourceDefinition, "Established")) {
    // These fields cannot change, because objects may already be stored under their values.
    keep("scope", spec.scope, former.scope);
    keep("names.kind", spec.names?.kind, former.names?.kind);
  }
  keep("group", spec.group, former.group);
  keep("names.plural", spec.names?.plural, former.names?.plural);
  checkApproval(now, before, errors);
}

function checkSpec(spec: Spec, errors: FieldErrors): void {
  const { group = "", scope = "", names = {}, preserveUnknownFields } = spec;
  const groupErrors = dnsSubdomainErrors(group);
  if (group === "") errors.required("spec.group");
  else if (groupErrors.length > 0) errors.invalid("spec.group", group, groupErrors.join(","));
  else if (!group.includes("."))
    errors.invalid("spec.group", group, "should be a domain with at least one dot");
  if (scope === "") errors.required("spec.scope");
  else if (!SCOPES.includes(scope)) errors.notSupported("spec.scope", scope, SCOPES);
  checkVersions(spec, errors);
  for (const field of ["plural", "singular", "kind", "listKind"] as const)
    if (!names[field]) errors.required(`spec.names.${field}`);
  checkNames(names, "spec.names", errors);
  checkConversion(spec.conversion, errors);
  if (preserveUnknownFields) {
    const why =
      "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
    errors.invalid("spec.preserveUnknownFields", true, why);
  }
}

function checkNames(
  names: Given<CustomResourceDefinitionNames>,
  at: string,
  errors: FieldErrors,
): void {
  const { plural = "", singular = "", kind = "", listKind = "" } = names;
  const check = (field: string, name: string): void => {
    const wrong = dns1035LabelErrors(name);
    if (wrong.length > 0) errors.invalid(`${at}.${field}`, name, wrong.join(","));
  };
  const checkKind = (field: string, name: string): void => {
    const wrong = name === "" ? [] : dns1035LabelErrors(name.toLowerCase());
    const why = `may have mixed case, but should otherwise match: ${wrong.join(",")}`;
    if (wrong.length > 0) errors.invalid(`${at}.${field}`, name, why);
  };
  // Other rules report a missing name. List entries are never missing.
  if (plural !== "") check("plural", plural);
  if (singular !== "") check("singular", singular);
  checkKind("kind", kind);
  checkKind("listKind", listKind);
  for (const [i, name] of (names.shortNames ?? []).entries()) check(`shortNames[${i}]`, name);
  if (kind !== "" && kind === listKind)
    errors.invalid(`${at}.listKind`, listKind, "kind and listKind may not be the same");
  for (const [i, name] of (names.categories ?? []).entries()) check(`categories[${i}]`, name);
}

/** Versions in which objects may be stored cannot be removed. */
function checkStoredVersions({ spec, status }: Definition, errors: FieldErrors): void {
  const at = "status.storedVersions";
  const { storedVersions: stored = [] } = status ?? {};
  const versions = spec?.versions ?? [];
  if (stored.length === 0) return errors.invalid(at, null, "must have at least one stored version");
  for (const [i, { name = "", storage }] of versions.entries()) {
    const isRepeated = versions.findIndex((version) => version.name === name) < i;
    if (storage && (isRepeated || !stored.includes(name)))
      errors.invalid(at, stored, `must have the storage version ${name}`);
  }
  for (const [i, name] of stored.entries()) {
    if (versions.some((version) => version.name === name)) continue;
    const why = `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
    errors.invalid(`${at}[${i}]`, name, why);
  }
}

/** Conversion between versions of a custom resource: none, or by a webhook. */
function checkConversion(
  conversion: Given<CustomResourceConversion> | undefined,
  errors: FieldErrors,
): void {
  if (!conversion) return;
  const { strategy = "", webhook } = conversion;
  const { clientConfig, conversionReviewVersions: versions = [] } = webhook ?? {};
  const at = "spec.conversion";
  if (strategy === "") errors.required(`${at}.strategy`);
  else if (!CONVERSION_STRATEGIES.includes(strategy))
    errors.notSupported(`${at}.strategy`, strategy, CONVERSION_STRATEGIES);
  if (strategy === "Webhook") {
    if (clientConfig) validateClientConfig(clientConfig, `${at}.webhookClientConfig`, errors);
    else errors.required(`${at}.webhookClientConfig`, "required when strategy is set to Webhook");
    if (versions.length === 0) errors.required(`${at}.conversionReviewVersions`);
    else validateVersions(versions, `${at}.conversionReviewVersions`, errors);
    return;
  }
  const why = "should not be set when strategy is not set to Webhook";
  if (clientConfig) errors.forbidden(`${at}.webhookClientConfig`, why);
  if (versions.length > 0) errors.forbidden(`${at}.conversionReviewVersions`, why);
}
