/** Validation of policies and their bindings (pkg/apis/admissionregistration/validation). */
import type {
  AuditAnnotation,
  MutatingAdmissionPolicyBindingSpec,
  ParamKind,
  ParamRef,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  Validation,
  Variable,
} from "../../gen/admissionregistration-v1.ts";
import {
  dns1035LabelError,
  dnsSubdomainError,
  pathSegmentErrors,
  qualifiedNameErrors,
} from "../../meta/names.ts";
import type { Given, KubeObject } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateConditions } from "../../validation/validate-conditions.ts";
import { validateSelector } from "../../validation/validate-selector.ts";
import { expressionChecks } from "./load-expression-checks.ts";
import { FAILURE_POLICIES, validateMatch, validateMatchConditions } from "./operation-rules.ts";

const MAX_ANNOTATIONS = 20;

export interface PolicyBase extends KubeObject {
  readonly spec?: Omit<
    NonNullable<ValidatingAdmissionPolicy["spec"]>,
    "auditAnnotations" | "validations"
  >;
}

export function validatePolicy(
  { metadata, spec = {} }: Given<ValidatingAdmissionPolicy>,
  errors: FieldErrors,
): void {
  const { validations = [], auditAnnotations = [] } = spec;
  validateCommonPolicyFields(spec, errors);
  if (validations.length + auditAnnotations.length === 0) {
    const why = "validations or auditAnnotations must contain at least one item";
    errors.required("spec.validations", why);
    errors.required("spec.auditAnnotations", why);
  }
  for (const [i, one] of validations.entries())
    validateValidation(one, `spec.validations[${i}]`, errors);
  validateAnnotations(auditAnnotations, { policy: metadata.name ?? "", errors });
  expressionChecks().checkPolicy({ metadata, spec }, errors);
}

/**
 * Validates the fields that all policies have: which requests they match, and the variables of
 * their expressions.
 */
export function validateCommonPolicyFields(
  spec: NonNullable<Given<PolicyBase>["spec"]>,
  errors: FieldErrors,
): void {
  const { failurePolicy = "", matchConstraints: match, variables = [] } = spec;
  if (!FAILURE_POLICIES.includes(failurePolicy))
    errors.notSupported("spec.failurePolicy", failurePolicy, FAILURE_POLICIES);
  if (spec.paramKind) validateParamKind(spec.paramKind, errors);
  if (match) validateMatch(match, "spec.matchConstraints", errors);
  else errors.required("spec.matchConstraints");
  if (match && !match.resourceRules?.length) errors.required("spec.matchConstraints.resourceRules");
  validateMatchConditions(spec.matchConditions, "spec.matchConditions", errors);
  for (const [i, one] of variables.entries()) validateVariable(one, `spec.variables[${i}]`, errors);
}

function validateParamKind({ apiVersion = "", kind = "" }: ParamKind, errors: FieldErrors): void {
  const at = "spec.paramKind.apiVersion";
  const [version = "", group, ...rest] = apiVersion.split("/").toReversed();
  const groupError = group ? dnsSubdomainError(group) : undefined;
  if (apiVersion === "") errors.required(at);
  else if (rest.length > 0)
    errors.invalid(at, apiVersion, `unexpected GroupVersion string: ${apiVersion}`);
  else if (version === "") errors.invalid(at, apiVersion, "version must be specified");
  else {
    const error = dns1035LabelError(version);
    if (groupError !== undefined) errors.invalid(at, group, groupError);
    if (error !== undefined) errors.invalid(at, version, error);
  }
  const error = dns1035LabelError(kind.toLowerCase());
  if (kind === "") errors.required("spec.paramKind.kind");
  else if (error !== undefined) {
    const why = `may have mixed case, but should otherwise match: ${error}`;
    errors.invalid("spec.paramKind.kind", kind, why);
  }
}

const CEL_NAME = /^[_a-zA-Z][_a-zA-Z0-9]*$/;
const CEL_RESERVED =
  /^(?:true|false|null|in|as|break|const|continue|else|for|function|if|import|let|loop|package|namespace|return|var|void|while)$/;

function validateVariable(
  { name = "", expression = "" }: Given<Variable>,
  at: string,
  errors: FieldErrors,
): void {
  if (name.trim() === "") errors.required(`${at}.name`, "name is not specified");
  else if (!CEL_NAME.test(name) || CEL_RESERVED.test(name))
    errors.invalid(`${at}.name`, name, "must be a valid CEL identifier");
  if (expression.trim() === "") errors.required(`${at}.expression`, "expression is not specified");
}

const REASONS = ["Forbidden", "Invalid", "RequestEntityTooLarge"];

function validateValidation(
  { expression = "", message = "", messageExpression = "", reason }: Given<Validation>,
  at: string,
  errors: FieldErrors,
): void {
  if (expression.trim() === "") errors.required(`${at}.expression`, "expression is not specified");
  for (const [field, text] of Object.entries({ messageExpression, message }))
    if (text !== "" && text.trim() === "")
      errors.invalid(`${at}.${field}`, text, "must be non-empty if specified");
  if (/[\n\r]/.test(message.trim()))
    errors.invalid(`${at}.message`, message, "must not contain line breaks");
  if (reason !== undefined && !REASONS.includes(reason))
    errors.notSupported(`${at}.reason`, reason, REASONS);
}

function validateAnnotations(
  annotations: readonly Given<AuditAnnotation>[],
  { policy, errors }: { readonly policy: string; readonly errors: FieldErrors },
): void {
  const field = "spec.auditAnnotations";
  if (annotations.length > MAX_ANNOTATIONS) {
    const why = `must not have more than ${MAX_ANNOTATIONS} auditAnnotations`;
    errors.invalid(field, annotations, why);
  }
  const keys = new Set<string>();
  for (const [i, { key = "", valueExpression = "" }] of annotations.entries()) {
    const at = `${field}[${i}]`;
    const name = `${policy}/${key}`;
    for (const why of qualifiedNameErrors(name)) errors.invalid(`${at}.key`, name, why);
    if (valueExpression.trim() === "")
      errors.required(`${at}.valueExpression`, "valueExpression is not specified");
    if (keys.has(key)) errors.duplicate(`${at}.key`, key);
    keys.add(key);
  }
}

export function validatePolicyStatus(
  { status }: Given<ValidatingAdmissionPolicy>,
  _before: ValidatingAdmissionPolicy,
  errors: FieldErrors,
): void {
  for (const [i, one] of (status?.typeChecking?.expressionWarnings ?? []).entries())
    for (const field of ["warning", "fieldRef"] as const)
      if (!one[field]) errors.required(`status.typeChecking.expressionWarnings[${i}].${field}`);
  validateConditions(status?.conditions, "status.conditions", errors);
}

const ACTIONS = ["Audit", "Deny", "Warn"];

export function validatePolicyBinding(
  { spec = {} }: Given<ValidatingAdmissionPolicyBinding>,
  errors: FieldErrors,
): void {
  const { validationActions: actions = [] } = spec;
  validateCommonBindingFields(spec, errors);
  const field = "spec.validationActions";
  for (const [i, action] of actions.entries()) {
    if (!ACTIONS.includes(action)) errors.notSupported(`${field}[${i}]`, action, ACTIONS);
    if (actions.indexOf(action) < i) errors.duplicate(`${field}[${i}]`, action);
  }
  if (actions.includes("Deny") && actions.includes("Warn")) {
    const why =
      "must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)";
    errors.invalid(field, actions, why);
  }
  if (actions.length === 0) errors.required(field, "at least one validation action is required");
}

/**
 * Validates the fields that all bindings have: the policy, its parameters, and the requests to
 * which the binding applies.
 */
export function validateCommonBindingFields(
  { policyName = "", paramRef, matchResources }: Given<MutatingAdmissionPolicyBindingSpec>,
  errors: FieldErrors,
): void {
  const error = dnsSubdomainError(policyName);
  if (policyName === "") errors.required("spec.policyName");
  else if (error !== undefined) errors.invalid("spec.policyName", policyName, error);
  if (paramRef) validateParamRef(paramRef, errors);
  if (matchResources) validateMatch(matchResources, "spec.matchResources", errors);
}

const NOT_FOUND_ACTIONS = ["Deny", "Allow"];

function validateParamRef(reference: Given<ParamRef>, errors: FieldErrors): void {
  const at = "spec.paramRef";
  const { name = "", selector, parameterNotFoundAction: action = "" } = reference;
  for (const why of pathSegmentErrors(name)) errors.invalid(`${at}.name`, name, why);
  validateSelector(selector, `${at}.selector`, errors);
  if (name !== "" && selector)
    for (const field of ["name", "selector"])
      errors.forbidden(`${at}.${field}`, "name and selector are mutually exclusive");
  if (name === "" && !selector) errors.required(at, "one of name or selector must be specified");
  if (action === "") errors.required(`${at}.parameterNotFoundAction`);
  else if (!NOT_FOUND_ACTIONS.includes(action))
    errors.notSupported(`${at}.parameterNotFoundAction`, action, NOT_FOUND_ACTIONS);
}
