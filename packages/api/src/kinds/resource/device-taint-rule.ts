/** Device taint rules: an administrator's taints for the devices that a selector matches. */
import type { DeviceTaintRule } from "../../gen/resource-v1.ts";
import { ageOf } from "../../meta/duration.ts";
import type { Given } from "../../resource.ts";
import { DEVICE_TAINT_RULES } from "../../resources.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateConditions } from "../../validation/validate-conditions.ts";
import { AGE, column, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { validateCsiDriverName } from "../storage/driver-parameters.ts";
import { METADATA_ONLY, NO_WARNINGS, withMetadataOf, workloadStrategy } from "../strategies.ts";
import { statusSubresource } from "../subresources.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { validatePoolName } from "./claim-status-rules.ts";
import { validateDnsLabel, validateMaxItems } from "./device-request-rules.ts";
import { validateDeviceTaint } from "./slice-rules.ts";

const MAX_CONDITIONS = 8;

export const DEVICE_TAINT_RULE: KindDefinition<DeviceTaintRule> = {
  ...DEVICE_TAINT_RULES,
  singular: "devicetaintrule",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [statusSubresource(DEVICE_TAINT_RULES)],
  storage: { folder: "devicetaintrules" },
  defaults: (rule) => rule,
  strategy: { ...workloadStrategy<DeviceTaintRule>(), prepareStatus: withMetadataOf, addTimes },
  rules: {
    ...METADATA_ONLY,
    always: validateSpec,
    status: ({ status }, _before, errors) => {
      validateConditions(status?.conditions, "status.conditions", errors);
      validateMaxItems(status?.conditions ?? [], MAX_CONDITIONS, "status.conditions", errors);
    },
  },
  warnings: NO_WARNINGS,
  columns: [
    NAME,
    column("Key", ({ spec }) => spec.taint.key),
    column("Value", ({ spec }) => spec.taint.value ?? ""),
    column("Effect", ({ spec }) => spec.taint.effect),
    column("TimeAdded", ({ spec }, nowMs) => ageOf(spec.taint.timeAdded, nowMs)),
    AGE,
  ],
  selectableFields: [],
};

/** Tolerations count from `timeAdded`, so a new effect resets it. */
function addTimes(
  rule: DeviceTaintRule,
  nowText: string,
  before?: DeviceTaintRule,
): DeviceTaintRule {
  const { taint } = rule.spec;
  const old = before?.spec.taint;
  const isStale = old && old.effect !== taint.effect && old.timeAdded === taint.timeAdded;
  if (taint.timeAdded && !isStale) return rule;
  return { ...rule, spec: { ...rule.spec, taint: { ...taint, timeAdded: nowText } } };
}

function validateSpec({ spec }: Given<DeviceTaintRule>, errors: FieldErrors): void {
  const { driver, pool, device } = spec?.deviceSelector ?? {};
  const at = "spec.deviceSelector";
  if (driver !== undefined) validateCsiDriverName(driver, `${at}.driver`, errors);
  if (pool !== undefined) validatePoolName(pool, `${at}.pool`, errors);
  if (device !== undefined) validateDnsLabel(device, `${at}.device`, errors);
  validateDeviceTaint(spec?.taint ?? {}, "spec.taint", errors);
}
