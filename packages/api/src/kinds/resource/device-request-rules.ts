/**
 * Validation of device requests in claims, claim templates and device classes (k8s.io/kubernetes
 * pkg/apis/resource/validation).
 */
import { writeJson } from "../../codec/json.ts";
import { deviceSelectors } from "../../cel/load-device-selectors.ts";
import type {
  DeviceConstraint,
  DeviceRequest,
  DeviceSelector,
  DeviceSubRequest,
  DeviceToleration,
  ExactDeviceRequest,
  OpaqueDeviceConfiguration,
  ResourceClaimSpec,
} from "../../gen/resource-v1.ts";
import { indexIn } from "../../list-search.ts";
import {
  dnsLabelError,
  dnsSubdomainError,
  labelValueErrors,
  qualifiedNameErrors,
} from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateCsiDriverName } from "../storage/driver-parameters.ts";

const MAX_REQUESTS = 32;
const MAX_CONSTRAINTS = 32;
const MAX_CONFIGURATIONS = 32;
const MAX_SELECTORS = 32;
const MAX_ALTERNATIVES = 8;
const MAX_EXPRESSION = 10 * 1_024;
const MAX_PARAMETERS = 10 * 1_024;

/** Defaults: a request is for exactly one device of its class. */
export function applyClaimSpecDefaults(spec: ResourceClaimSpec): ResourceClaimSpec {
  const { devices } = spec;
  if (!devices?.requests) return spec;
  const requests = devices.requests.map((request): DeviceRequest => {
    const { exactly, firstAvailable } = request;
    return {
      ...request,
      ...(exactly ? { exactly: withDefaultCount(exactly) } : {}),
      ...(firstAvailable ? { firstAvailable: firstAvailable.map(withDefaultCount) } : {}),
    };
  });
  return { ...spec, devices: { ...devices, requests } };
}

function withDefaultCount<T extends DeviceSubRequest | ExactDeviceRequest>(request: T): T {
  const { allocationMode = "ExactCount", count } = request;
  return allocationMode === "ExactCount" && !count
    ? { ...request, allocationMode, count: 1 }
    : { ...request, allocationMode };
}

export function validateClaimSpec(
  spec: Given<ResourceClaimSpec> | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const { requests = [], constraints = [], config = [] } = spec?.devices ?? {};
  const names = requestNames(spec);
  const at = `${field}.devices`;
  validateMaxItems(requests, MAX_REQUESTS, `${at}.requests`, errors);
  validateUniqueNames(requests, `${at}.requests`, errors);
  for (const [i, one] of requests.entries()) validateRequest(one, `${at}.requests[${i}]`, errors);
  validateMaxItems(constraints, MAX_CONSTRAINTS, `${at}.constraints`, errors);
  for (const [i, constraint] of constraints.entries()) {
    const place = `${at}.constraints[${i}]`;
    validateReferences(constraint.requests, { at: `${place}.requests`, names, errors });
    validateConstraint(constraint, place, errors);
  }
  validateMaxItems(config, MAX_CONFIGURATIONS, `${at}.config`, errors);
  for (const [i, one] of config.entries()) {
    validateReferences(one.requests, { at: `${at}.config[${i}].requests`, names, errors });
    validateOpaqueConfig(one.opaque, `${at}.config[${i}].opaque`, errors);
  }
}

export function validateMaxItems(
  list: readonly unknown[],
  most: number,
  at: string,
  errors: FieldErrors,
): void {
  if (list.length > most) errors.tooMany(at, list.length, most);
}

export function validateUniqueNames(
  list: readonly { readonly name?: string | undefined }[],
  at: string,
  errors: FieldErrors,
): void {
  const names = list.map(({ name = "" }) => name);
  for (const [i, name] of names.entries())
    if (indexIn(names, name) < i) errors.duplicate(`${at}[${i}]`, name);
}

/** The names of all requests, and of their alternatives as `request/alternative`. */
export function requestNames(spec: Given<ResourceClaimSpec> | undefined): ReadonlySet<string> {
  return new Set(
    (spec?.devices?.requests ?? []).flatMap(({ name = "", firstAvailable = [] }) => [
      name,
      ...firstAvailable.map((one) => `${name}/${one.name ?? ""}`),
    ]),
  );
}

interface ReferenceContext {
  readonly at: string;
  readonly names: ReadonlySet<string>;
  readonly errors: FieldErrors;
}

export function validateReferences(
  references: readonly string[] | undefined,
  { at, names, errors }: ReferenceContext,
): void {
  const list = references ?? [];
  validateMaxItems(list, MAX_REQUESTS, at, errors);
  for (const [i, name] of list.entries()) {
    if (indexIn(list, name) < i) errors.duplicate(`${at}[${i}]`, name);
    validateReference(name, { at: `${at}[${i}]`, names, errors });
  }
}

export function validateReference(name: string, { at, names, errors }: ReferenceContext): void {
  if (names.has(name)) return;
  const why =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
  errors.invalid(at, name, why);
}

function validateRequest(request: Given<DeviceRequest>, at: string, errors: FieldErrors): void {
  const { name = "", exactly, firstAvailable = [] } = request;
  validateDnsLabel(name, `${at}.name`, errors);
  const rule = "exactly one of `exactly` or `firstAvailable` is required";
  if (exactly && firstAvailable.length > 0)
    return errors.invalid(at, undefined, `${rule}, but multiple fields are set`);
  if (exactly) return validateDevices(exactly, `${at}.exactly`, errors);
  if (firstAvailable.length === 0) return errors.required(at, rule);
  validateMaxItems(firstAvailable, MAX_ALTERNATIVES, `${at}.firstAvailable`, errors);
  validateUniqueNames(firstAvailable, `${at}.firstAvailable`, errors);
  for (const [i, one] of firstAvailable.entries()) {
    validateDnsLabel(one.name ?? "", `${at}.firstAvailable[${i}].name`, errors);
    validateDevices(one, `${at}.firstAvailable[${i}]`, errors);
  }
}

export function validateDnsLabel(name: string, at: string, errors: FieldErrors): void {
  const error = dnsLabelError(name);
  if (error !== undefined) errors.invalid(at, name, error);
}

const MODES = ["All", "ExactCount"];

function validateDevices(
  request: Given<DeviceSubRequest> | Given<ExactDeviceRequest>,
  at: string,
  errors: FieldErrors,
): void {
  const { deviceClassName = "", allocationMode = "", count = 0, selectors, tolerations } = request;
  const error = dnsSubdomainError(deviceClassName);
  if (deviceClassName === "") errors.required(`${at}.deviceClassName`);
  else if (error !== undefined) errors.invalid(`${at}.deviceClassName`, deviceClassName, error);
  validateSelectors(selectors, `${at}.selectors`, errors);
  validateSelectorExpressions(selectors, `${at}.selectors`, errors);
  if (!MODES.includes(allocationMode))
    errors.notSupported(`${at}.allocationMode`, allocationMode, MODES);
  else if (allocationMode === "All" && count !== 0)
    errors.invalid(`${at}.count`, count, "must not be specified when allocationMode is 'All'");
  else if (allocationMode === "ExactCount" && count <= 0)
    errors.invalid(`${at}.count`, count, "must be greater than zero");
  for (const [i, one] of (tolerations ?? []).entries())
    validateToleration(one, `${at}.tolerations[${i}]`, errors);
}

/** Checks that conditions compile. Used only for new conditions, so that stored objects stay valid. */
export function validateSelectorExpressions(
  selectors: readonly Given<DeviceSelector>[] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  for (const [i, { cel }] of (selectors ?? []).entries()) {
    const { expression = "" } = cel ?? {};
    if (expression === "" || expression.length > MAX_EXPRESSION) continue;
    const compiled = deviceSelectors().compileDeviceSelector(expression);
    if ("error" in compiled)
      errors.invalid(`${field}[${i}].cel.expression`, expression, compiled.error);
  }
}

export function validateSelectors(
  selectors: readonly Given<DeviceSelector>[] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  validateMaxItems(selectors ?? [], MAX_SELECTORS, field, errors);
  for (const [i, { cel }] of (selectors ?? []).entries()) {
    const at = `${field}[${i}].cel`;
    if (!cel) errors.required(at);
    else if (!cel.expression) errors.required(`${at}.expression`);
    else if (cel.expression.length > MAX_EXPRESSION)
      errors.tooLong(`${at}.expression`, MAX_EXPRESSION);
  }
}

export const EFFECTS: readonly string[] = ["NoExecute", "NoSchedule", "None"];
const OPERATORS = ["Equal", "Exists"];

function validateToleration(toleration: DeviceToleration, at: string, errors: FieldErrors): void {
  const { key = "", operator = "", value = "", effect = "" } = toleration;
  if (key !== "") for (const why of qualifiedNameErrors(key)) errors.invalid(`${at}.key`, key, why);
  if (operator === "") errors.required(`${at}.operator`);
  else if (!OPERATORS.includes(operator))
    errors.notSupported(`${at}.operator`, operator, OPERATORS);
  else if (operator === "Equal")
    for (const why of labelValueErrors(value)) errors.invalid(`${at}.value`, value, why);
  else if (value !== "")
    errors.invalid(`${at}.value`, value, "must be empty for operator `Exists`");
  if (effect !== "" && !EFFECTS.includes(effect))
    errors.notSupported(`${at}.effect`, effect, EFFECTS);
}

function validateConstraint(
  { matchAttribute, distinctAttribute }: Given<DeviceConstraint>,
  at: string,
  errors: FieldErrors,
): void {
  const field = matchAttribute === undefined ? "distinctAttribute" : "matchAttribute";
  const name = matchAttribute ?? distinctAttribute;
  if (name === undefined) return errors.required(`${at}.matchAttribute`);
  validateAttributeName(name, `${at}.${field}`, errors);
  if (!name.includes("/")) {
    const why = "a fully qualified name must be a domain and a name separated by a slash";
    errors.invalid(`${at}.${field}`, name, why);
  }
}

const MAX_IDENTIFIER = 32;

/** Checks an attribute's name: `model` or `example.com/model`. */
export function validateAttributeName(name: string, at: string, errors: FieldErrors): void {
  const [last = "", domain, ...rest] = name.split("/").toReversed();
  if (rest.length > 0) return errors.invalid(at, name, "must have at most one slash");
  if (domain === "") errors.invalid(at, "", "the domain must not be empty");
  else if (domain !== undefined) validateCsiDriverName(domain, at, errors);
  if (last.length > MAX_IDENTIFIER) errors.tooLong(at, MAX_IDENTIFIER);
  if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(last)) {
    const why =
      "a valid C identifier must start with alphabetic character or '_', followed by a string of alphanumeric characters or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName', regex used for validation is '[A-Za-z_][A-Za-z0-9_]*')";
    errors.invalid(at, last, why);
  }
}

/** Validates a configuration that only the device's driver understands. */
export function validateOpaqueConfig(
  opaque: Given<OpaqueDeviceConfiguration> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (!opaque) return errors.required(at);
  validateCsiDriverName(opaque.driver, `${at}.driver`, errors);
  if (!opaque.parameters) errors.required(`${at}.parameters`);
  else if (writeJson(opaque.parameters).length > MAX_PARAMETERS)
    errors.tooLong(`${at}.parameters`, MAX_PARAMETERS);
}
