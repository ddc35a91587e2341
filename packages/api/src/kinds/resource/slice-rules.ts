/** Validation of the devices that a driver offers (k8s.io/kubernetes pkg/apis/resource/validation). */
import type {
  Counter,
  Device,
  DeviceAttribute,
  DeviceTaint,
  ResourceSlice,
  ResourceSliceSpec,
} from "../../gen/resource-v1.ts";
import { dnsSubdomainError, labelValueErrors, qualifiedNameErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateCsiDriverName } from "../storage/driver-parameters.ts";
import { validatePoolName } from "./claim-status-rules.ts";
import {
  EFFECTS,
  validateAttributeName,
  validateMaxItems,
  validateDnsLabel,
  validateUniqueNames,
} from "./device-request-rules.ts";

const MAX_DEVICES = 128;
/** Maximum number of devices in a slice if a device has taints or consumes counters. */
const MAX_LARGE_DEVICES = 64;
const MAX_PROPERTIES = 32;
const MAX_TAINTS = 16;
const MAX_COUNTER_SETS = 8;
const MAX_COUNTERS = 32;
const MAX_CONSUMPTIONS = 2;
const MAX_VALUE = 64;

export function validateSlice({ spec = {} }: Given<ResourceSlice>, errors: FieldErrors): void {
  const { driver, pool = {}, devices = [], sharedCounters = [] } = spec;
  const { name = "", resourceSliceCount = 0, generation = 0 } = pool;
  validateCsiDriverName(driver, "spec.driver", errors);
  validatePoolName(name, "spec.pool.name", errors);
  if (resourceSliceCount <= 0)
    errors.invalid("spec.pool.resourceSliceCount", resourceSliceCount, "must be greater than zero");
  if (generation < 0)
    errors.invalid("spec.pool.generation", generation, "must be greater than or equal to zero");
  validateNodeSelection(spec, errors);
  if (spec.sharedCounters && spec.devices)
    errors.invalid("spec", "", "only one of `sharedCounters` or `devices` is allowed");
  const isLarge = devices.some((one) => one.taints?.length || one.consumesCounters?.length);
  validateMaxItems(devices, isLarge ? MAX_LARGE_DEVICES : MAX_DEVICES, "spec.devices", errors);
  validateUniqueNames(devices, "spec.devices", errors);
  const isEachPlaced = spec.perDeviceNodeSelection === true;
  for (const [i, device] of devices.entries())
    validateDevice(device, `spec.devices[${i}]`, { isEachPlaced, errors });
  validateMaxItems(sharedCounters, MAX_COUNTER_SETS, "spec.sharedCounters", errors);
  validateUniqueNames(sharedCounters, "spec.sharedCounters", errors);
  for (const [i, set] of sharedCounters.entries()) {
    const at = `spec.sharedCounters[${i}]`;
    if (!set.name) errors.required(`${at}.name`);
    else validateDnsLabel(set.name, `${at}.name`, errors);
    validateCounters(set.counters, `${at}.counters`, errors);
  }
}

export function validateDeviceTaint(
  { key = "", value = "", effect = "" }: Given<DeviceTaint>,
  at: string,
  errors: FieldErrors,
): void {
  for (const why of qualifiedNameErrors(key)) errors.invalid(`${at}.key`, key, why);
  for (const why of labelValueErrors(value)) errors.invalid(`${at}.value`, value, why);
  if (effect === "") errors.required(`${at}.effect`);
  else if (!EFFECTS.includes(effect)) errors.notSupported(`${at}.effect`, effect, EFFECTS);
}

const PLACES = ["nodeName", "nodeSelector", "allNodes", "perDeviceNodeSelection"] as const;

/** Exactly one field must specify which nodes can use the devices. */
function validateNodeSelection(spec: Given<ResourceSliceSpec>, errors: FieldErrors): void {
  const { nodeName, nodeSelector } = spec;
  const error = nodeName ? dnsSubdomainError(nodeName) : undefined;
  if (nodeName === "")
    errors.invalid("spec.nodeName", "", "must be either unset or set to a non-empty string");
  if (error !== undefined) errors.invalid("spec.nodeName", nodeName, error);
  if (nodeSelector && nodeSelector.nodeSelectorTerms?.length !== 1) {
    const why = "must have exactly one node selector term";
    const at = "spec.nodeSelector.nodeSelectorTerms";
    errors.invalid(at, nodeSelector.nodeSelectorTerms, why);
  }
  for (const field of ["allNodes", "perDeviceNodeSelection"] as const)
    if (spec[field] === false)
      errors.invalid(`spec.${field}`, false, "must be either unset or set to true");
  const set = PLACES.filter((field) => spec[field]).map((field) => `\`${field}\``);
  const rule = `exactly one of ${PLACES.map((field) => `\`${field}\``).join(", ")} is required`;
  if (set.length === 0) errors.required("spec", rule);
  if (set.length > 1)
    errors.invalid("spec", `{${set.join(", ")}}`, `${rule}, but multiple fields are set`);
}

function validateDevice(
  device: Given<Device>,
  at: string,
  { isEachPlaced, errors }: { readonly isEachPlaced: boolean; readonly errors: FieldErrors },
): void {
  const { name = "", attributes = {}, capacity = {}, taints = [], consumesCounters = [] } = device;
  validateDnsLabel(name, `${at}.name`, errors);
  const properties = Object.keys(attributes).length + Object.keys(capacity).length;
  if (properties > MAX_PROPERTIES) {
    const why = `the total number of attributes and capacities must not exceed ${MAX_PROPERTIES}`;
    errors.invalid(at, properties, why);
  }
  for (const [key, attribute] of Object.entries(attributes)) {
    validateAttributeName(key, `${at}.attributes[${key}]`, errors);
    validateAttribute(attribute, `${at}.attributes[${key}]`, errors);
  }
  for (const key of Object.keys(capacity))
    validateAttributeName(key, `${at}.capacity[${key}]`, errors);
  validateMaxItems(taints, MAX_TAINTS, `${at}.taints`, errors);
  for (const [i, taint] of taints.entries())
    validateDeviceTaint(taint, `${at}.taints[${i}]`, errors);
  validateMaxItems(consumesCounters, MAX_CONSUMPTIONS, `${at}.consumesCounters`, errors);
  for (const [i, { counterSet, counters }] of consumesCounters.entries()) {
    const place = `${at}.consumesCounters[${i}]`;
    if (!counterSet) errors.required(`${place}.counterSet`);
    else validateDnsLabel(counterSet, `${place}.counterSet`, errors);
    validateCounters(counters, `${place}.counters`, errors);
  }
  const places = ["nodeName", "nodeSelector", "allNodes"] as const;
  const set = places.filter((field) => device[field] !== undefined);
  if (!isEachPlaced && set.length > 0) {
    const why =
      "`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true in the ResourceSlice spec";
    errors.invalid(at, undefined, why);
  }
  const rule =
    "exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true in the ResourceSlice spec";
  if (isEachPlaced && set.length === 0) errors.required(at, rule);
  if (isEachPlaced && set.length > 1)
    errors.invalid(at, `{${set.map((field) => `\`${field}\``).join(", ")}}`, rule);
}

function validateCounters(
  counters: Readonly<Record<string, Counter>> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  const names = Object.keys(counters ?? {});
  if (names.length === 0) errors.required(at);
  validateMaxItems(names, MAX_COUNTERS, at, errors);
  for (const name of names) validateDnsLabel(name, `${at}[${name}]`, errors);
}

/** Semantic version (semver.org, 2.0.0). */
const VERSION =
  /^(?:0|[1-9]\d*)(?:\.(?:0|[1-9]\d*)){2}(?:-(?:0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)(?:\.(?:0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*))*)?(?:\+[0-9a-zA-Z-]+(?:\.[0-9a-zA-Z-]+)*)?$/;

function validateAttribute(attribute: DeviceAttribute, at: string, errors: FieldErrors): void {
  const { bool, int, string, version } = attribute;
  const values = [bool, int, string, version].filter((value) => value !== undefined);
  if (values.length !== 1) {
    const shown = values.length === 0 ? "" : attribute;
    errors.invalid(at, shown, "exactly one value must be specified");
  }
  if ((string ?? "").length > MAX_VALUE) errors.tooLong(`${at}.string`, MAX_VALUE);
  if (version === undefined) return;
  if (version.length > MAX_VALUE) return errors.tooLong(`${at}.version`, MAX_VALUE);
  if (!VERSION.test(version)) {
    const why = "must be a string compatible with semver.org spec 2.0.0";
    errors.invalid(`${at}.version`, version, why);
  }
}
