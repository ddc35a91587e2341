/** Validation and defaults of webhooks (k8s.io/kubernetes pkg/apis/admissionregistration). */
import type {
  MutatingWebhook,
  ServiceReference,
  ValidatingWebhook,
  WebhookClientConfig,
} from "../../gen/admissionregistration-v1.ts";
import { indexIn } from "../../list-search.ts";
import { dns1035LabelError, dnsSubdomainError } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { withDefaults } from "../../validation/type-definition.ts";
import { validateSelector } from "../../validation/validate-selector.ts";
import { expressionChecks } from "./load-expression-checks.ts";
import {
  FAILURE_POLICIES,
  MATCH_POLICIES,
  validateMatchConditions,
  validateOperationRule,
  withDefaultScopes,
} from "./operation-rules.ts";

/**
 * A mutating or validating webhook. Mutating webhooks can be called a second time
 * (`reinvocationPolicy`).
 */
type Webhook = MutatingWebhook | ValidatingWebhook;

export function applyWebhookDefaults<T extends Webhook>(webhook: T): T {
  const { rules, clientConfig } = webhook;
  const service = clientConfig?.service;
  const complete: Webhook = withDefaults<Webhook>(webhook, {
    failurePolicy: "Fail",
    matchPolicy: "Equivalent",
    namespaceSelector: {},
    objectSelector: {},
    timeoutSeconds: 10,
  });
  return {
    ...webhook,
    ...complete,
    ...(rules ? { rules: withDefaultScopes(rules) } : {}),
    ...(service
      ? { clientConfig: { ...clientConfig, service: withDefaults(service, { port: 443 }) } }
      : {}),
  };
}

const SIDE_EFFECTS = ["None", "NoneOnDryRun"];
const REINVOCATIONS = ["IfNeeded", "Never"];
const REVIEW_VERSIONS = ["v1", "v1beta1"];
const MAX_TIMEOUT_SECONDS = 30;

export function validateWebhooks(
  webhooks: readonly Given<Webhook>[] | undefined,
  errors: FieldErrors,
): void {
  const names = new Set<string>();
  for (const [i, webhook] of (webhooks ?? []).entries()) {
    const at = `webhooks[${i}]`;
    const { name = "" } = webhook;
    validateWebhook(webhook, at, errors);
    if (name !== "" && names.has(name)) errors.duplicate(`${at}.name`, name);
    names.add(name);
  }
}

function validateWebhook(webhook: Given<Webhook>, at: string, errors: FieldErrors): void {
  const { name = "", rules = [], sideEffects, timeoutSeconds: seconds = 1 } = webhook;
  validateName(name, `${at}.name`, errors);
  for (const [i, rule] of rules.entries()) validateOperationRule(rule, `${at}.rules[${i}]`, errors);
  const oneOf = (field: string, value: string | undefined, values: readonly string[]): void => {
    if (value !== undefined && !values.includes(value))
      errors.notSupported(`${at}.${field}`, value, values);
  };
  oneOf("failurePolicy", webhook.failurePolicy, FAILURE_POLICIES);
  oneOf("matchPolicy", webhook.matchPolicy, MATCH_POLICIES);
  if (sideEffects === undefined)
    errors.required(`${at}.sideEffects`, `must specify one of ${SIDE_EFFECTS.join(", ")}`);
  oneOf("sideEffects", sideEffects, SIDE_EFFECTS);
  if (seconds < 1 || seconds > MAX_TIMEOUT_SECONDS) {
    const why = "the timeout value must be between 1 and 30 seconds";
    errors.invalid(`${at}.timeoutSeconds`, seconds, why);
  }
  validateSelector(webhook.namespaceSelector, `${at}.namespaceSelector`, errors);
  validateSelector(webhook.objectSelector, `${at}.objectSelector`, errors);
  if ("reinvocationPolicy" in webhook)
    oneOf("reinvocationPolicy", webhook.reinvocationPolicy, REINVOCATIONS);
  validateClientConfig(webhook.clientConfig ?? {}, `${at}.clientConfig`, errors);
  const [conditions, field] = [webhook.matchConditions, `${at}.matchConditions`];
  validateMatchConditions(conditions, field, errors);
  if (conditions?.length)
    expressionChecks().checkConditions({ conditions, field, hasParams: false }, errors);
  validateVersions(webhook.admissionReviewVersions ?? [], `${at}.admissionReviewVersions`, errors);
}

/** Checks a webhook's name, for example `policy.example.com`. */
function validateName(name: string, at: string, errors: FieldErrors): void {
  if (name === "") return errors.required(at);
  const error = dnsSubdomainError(name);
  if (error !== undefined) return errors.invalid(at, name, error);
  if (name.split(".").length < 3) {
    const why = "should be a domain with at least three segments separated by dots";
    errors.invalid(at, name, why);
  }
}

export function validateVersions(
  versions: readonly string[],
  field: string,
  errors: FieldErrors,
): void {
  const known = REVIEW_VERSIONS.join(", ");
  if (versions.length === 0) return errors.required(field, `must specify one of ${known}`);
  for (const [i, version] of versions.entries()) {
    const error = indexIn(versions, version) < i ? "duplicate version" : dns1035LabelError(version);
    if (error !== undefined) errors.invalid(`${field}[${i}]`, version, error);
  }
  if (!versions.some((version) => REVIEW_VERSIONS.includes(version)))
    errors.invalid(field, versions, `must include at least one of ${known}`);
}

export function validateClientConfig(
  { url, service }: Given<WebhookClientConfig>,
  at: string,
  errors: FieldErrors,
): void {
  if ((url === undefined) === (service === undefined))
    return errors.required(at, "exactly one of url or service is required");
  if (url !== undefined) validateUrl(url, `${at}.url`, errors);
  if (service) validateService(service, `${at}.service`, errors);
}

const URL_PARTS =
  /^(?:([A-Za-z][\w+.-]*):)?(?:\/\/(?:([^/?#@]*)@)?([^/?#]*)(?![^/?#]))?[^?#]*(?:\?([^#]*))?(?:#(.*))?$/;
const URL_FORM = "; desired format: https://host[/path]";

function validateUrl(url: string, at: string, errors: FieldErrors): void {
  const [, scheme = "", user, host = "", query = "", fragment = ""] = URL_PARTS.exec(url) ?? [];
  if (scheme !== "https")
    errors.invalid(at, scheme, `'https' is the only allowed URL scheme${URL_FORM}`);
  if (host === "") errors.invalid(at, host, `host must be specified${URL_FORM}`);
  if (user !== undefined) errors.invalid(at, user, "user information is not permitted in the URL");
  if (fragment !== "") errors.invalid(at, fragment, "fragments are not permitted in the URL");
  if (query !== "") errors.invalid(at, query, "query parameters are not permitted in the URL");
}

function validateService(service: Given<ServiceReference>, at: string, errors: FieldErrors): void {
  const { name, namespace, port = 0, path = "/" } = service;
  // Kubernetes swaps the two field names in these errors. Sagong does the same for compatibility.
  if (!namespace) errors.required(`${at}.name`);
  if (!name) errors.required(`${at}.namespace`);
  if (port < 1 || port > 65_535) {
    const why = "port is not valid: must be between 1 and 65535, inclusive";
    errors.invalid(`${at}.port`, port, why);
  }
  if (path === "/" || path === "") return;
  const error = (why: string): void => errors.invalid(`${at}.path`, path, why);
  if (path === "//") return error("segment[0] may not be empty");
  if (!path.startsWith("/")) error("must start with a '/'");
  for (const [i, step] of path.slice(1).replace(/\/$/, "").split("/").entries()) {
    const why = step === "" ? "may not be empty" : dnsSubdomainError(step);
    if (why !== undefined) error(`segment[${i}]${step === "" ? "" : ":"} ${why}`);
  }
}
