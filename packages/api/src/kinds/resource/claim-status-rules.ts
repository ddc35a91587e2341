/**
 * Validation of a resource claim's status: its allocated devices and its consumers
 * (pkg/apis/resource/validation).
 */
import { equalTrees } from "../../codec/json-tree.ts";
import type {
  AllocationResult,
  DeviceRequestAllocationResult,
  ResourceClaim,
  ResourceClaimConsumerReference,
} from "../../gen/resource-v1.ts";
import { indexIn } from "../../list-search.ts";
import { dnsSubdomainError } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateConditions } from "../../validation/validate-conditions.ts";
import { validateCsiDriverName } from "../storage/driver-parameters.ts";
import {
  requestNames,
  validateMaxItems,
  validateDnsLabel,
  validateOpaqueConfig,
  validateReference,
  validateReferences,
} from "./device-request-rules.ts";

const MAX_CONSUMERS = 256;
const MAX_RESULTS = 32;
const MAX_CONFIGURATIONS = 64;
const MAX_POOL_NAME = 253;

export function validateClaimStatus(
  { metadata, spec, status = {} }: Given<ResourceClaim>,
  before: ResourceClaim,
  errors: FieldErrors,
): void {
  const { allocation, reservedFor = [], devices = [] } = status;
  validateConsumers(reservedFor, errors);
  const allocated = new Set((allocation?.devices?.results ?? []).map(deviceText));
  const names = devices.map(deviceText);
  for (const [i, device] of devices.entries()) {
    const at = `status.devices[${i}]`;
    const name = deviceText(device);
    validateDevice(device, at, errors);
    if (!allocated.has(name)) errors.invalid(at, name, "must be an allocated device in the claim");
    if (indexIn(names, name) < i) errors.duplicate(at, name);
    validateConditions(device.conditions, `${at}.conditions`, errors);
  }
  const known = new Set((before.status?.reservedFor ?? []).map(({ uid }) => uid));
  if (reservedFor.length > 0 && !allocation)
    errors.forbidden("status.reservedFor", "may not be specified when `allocated` is not set");
  else if (metadata.deletionTimestamp && reservedFor.some(({ uid = "" }) => !known.has(uid))) {
    const why =
      "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set";
    errors.forbidden("status.reservedFor", why);
  }
  const old = before.status?.allocation;
  if (!allocation) return;
  if (!old) validateAllocation(allocation, { names: requestNames(spec), errors });
  else if (!equalTrees(allocation, old))
    errors.invalid("status.allocation", allocation, "field is immutable");
}

function validateConsumers(
  consumers: readonly Given<ResourceClaimConsumerReference>[],
  errors: FieldErrors,
): void {
  validateMaxItems(consumers, MAX_CONSUMERS, "status.reservedFor", errors);
  const uids = consumers.map(({ uid }) => uid);
  for (const [i, consumer] of consumers.entries()) {
    const at = `status.reservedFor[${i}]`;
    for (const field of ["resource", "name", "uid"] as const)
      if (!consumer[field]) errors.required(`${at}.${field}`);
    if (indexIn(uids, consumer.uid) < i) errors.duplicate(at, consumer.uid);
  }
}

type DeviceName = Given<Pick<DeviceRequestAllocationResult, "device" | "driver" | "pool">>;

function deviceText({ driver = "", pool = "", device = "" }: DeviceName): string {
  return `${driver}/${pool}/${device}`;
}

function validateDevice(
  { driver, pool = "", device = "" }: DeviceName,
  at: string,
  errors: FieldErrors,
) {
  validateCsiDriverName(driver, `${at}.driver`, errors);
  validatePoolName(pool, `${at}.pool`, errors);
  validateDnsLabel(device, `${at}.device`, errors);
}

/** Checks the name of a pool: `node-1`, or several names separated by slashes. */
export function validatePoolName(name: string, at: string, errors: FieldErrors): void {
  if (name === "") return errors.required(at);
  if (name.length > MAX_POOL_NAME) errors.tooLong(at, MAX_POOL_NAME);
  for (const part of name.split("/")) {
    const error = dnsSubdomainError(part);
    if (error !== undefined) errors.invalid(at, part, error);
  }
}

const SOURCES = ["FromClaim", "FromClass"];

function validateAllocation(
  { devices }: Given<AllocationResult>,
  { names, errors }: { readonly names: ReadonlySet<string>; readonly errors: FieldErrors },
): void {
  const { results = [], config = [] } = devices ?? {};
  const field = "status.allocation.devices";
  validateMaxItems(results, MAX_RESULTS, `${field}.results`, errors);
  for (const [i, result] of results.entries()) {
    const at = `${field}.results[${i}]`;
    validateReference(result.request ?? "", { at: `${at}.request`, names, errors });
    validateDevice(result, at, errors);
  }
  validateMaxItems(config, MAX_CONFIGURATIONS, `${field}.config`, errors);
  for (const [i, { source = "", requests, opaque }] of config.entries()) {
    const at = `${field}.config[${i}]`;
    if (source === "") errors.required(`${at}.source`);
    else if (!SOURCES.includes(source)) errors.notSupported(`${at}.source`, source, SOURCES);
    validateReferences(requests, { at: `${at}.requests`, names, errors });
    validateOpaqueConfig(opaque, `${at}.opaque`, errors);
  }
}
