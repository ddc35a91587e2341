/** Device taint rules: an administrator's taints for the devices that a selector matches. */
import type { DeviceTaintRule } from "../../gen/resource-v1.js";
import { ageOf } from "../../meta/duration.js";
import type { Given } from "../../resource.js";
import { DEVICE_TAINT_RULES } from "../../resources.js";
import type { FieldErrors } from "../../validation/field-errors.js";
import { validateConditions } from "../../validation/validate-conditions.js";
import { AGE, column, NAME } from "../columns.js";
import type { KindDefinition } from "../kind-definition.js";
import { validateCsiDriverName } from "../storage/driver-parameters.js";
import { METADATA_ONLY, NO_WARNINGS, withMetadataOf, workloadStrategy } from "../strategies.js";
import { statusSubresource } from "../subresources.js";
import { COLLECTION_VERBS } from "../verbs.js";
import { validatePoolName } from "./claim-status-rules.js";
import { validateDnsLabel, validateMaxItems } from "./device-request-rules.js";
import { validateDeviceTaint } from "./slice-rules.js";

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
