/** Validates limit ranges, which set limits and defaults for the requests of pods and claims. */
import type { LimitRange, LimitRangeItem } from "../../gen/core-v1.ts";
import { qualifiedNameErrors } from "../../meta/names.ts";
import {
  checkContainerResource,
  checkResourceName,
  canBeOvercommitted,
} from "../../types/resource-name.ts";
import { amountOf } from "../../types/resource-requirements.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const TYPES = ["Pod", "Container", "PersistentVolumeClaim"];
const LISTS = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const;

export function validateLimits({ spec }: LimitRange, errors: FieldErrors): void {
  const seen = new Set<string>();
  for (const [i, limit] of (spec?.limits ?? []).entries()) {
    const at = `spec.limits[${i}]`;
    const type = limit.type ?? "";
    validateType(type, `${at}.type`, errors);
    if (seen.has(type)) errors.duplicate(`${at}.type`, type);
    seen.add(type);
    validateItem(limit, at, errors);
  }
}

function validateType(type: string, at: string, errors: FieldErrors): void {
  const wrong = qualifiedNameErrors(type);
  for (const why of wrong) errors.invalid(at, type, why);
  if (wrong.length === 0 && !type.includes("/") && !TYPES.includes(type))
    errors.invalid(at, type, "must be a standard limit type or fully qualified");
}

function validateItem(limit: LimitRangeItem, at: string, errors: FieldErrors): void {
  const { type, min, max } = limit;
  const checkName =
    type === "Pod" || type === "Container" ? checkContainerResource : checkResourceName;
  const names = new Set<string>();
  for (const list of LISTS) {
    const isForbidden = type === "Pod" && (list === "default" || list === "defaultRequest");
    const listed = Object.keys(limit[list] ?? {});
    if (isForbidden && listed.length > 0)
      errors.forbidden(`${at}.${list}`, "may not be specified when `type` is 'Pod'");
    if (isForbidden) continue;
    for (const name of listed) {
      checkName(name, `${at}.${list}[${name}]`, errors);
      names.add(name);
    }
  }
  if (type === "PersistentVolumeClaim" && !min?.["storage"] && !max?.["storage"]) {
    const why = "either minimum or maximum storage value is required, but neither was provided";
    errors.required(`${at}.limits`, why);
  }
  for (const name of names) validateAmounts(limit, { name, at, errors });
}

/**
 * Each row lists two amounts, the field to report, and the two names for Kubernetes' message. The
 * first amount must not exceed the second.
 */
const ORDER = [
  ["min", "max", "min", "min value", "max value"],
  ["min", "defaultRequest", "defaultRequest", "min value", "default request value"],
  ["defaultRequest", "max", "defaultRequest", "default request value", "max value"],
  ["defaultRequest", "default", "defaultRequest", "default request value", "default limit value"],
  ["min", "default", "default", "min value", "default value"],
  ["default", "max", "default", "default value", "max value"],
] as const;

interface QuantityContext {
  readonly name: string;
  readonly at: string;
  readonly errors: FieldErrors;
}

function validateAmounts(limit: LimitRangeItem, { name, at, errors }: QuantityContext): void {
  for (const [less, more, field, lessText, moreText] of ORDER) {
    const [low, high] = [limit[less]?.[name], limit[more]?.[name]];
    if (low === undefined || high === undefined || amountOf(low) <= amountOf(high)) continue;
    const why = `${lessText} ${low} is greater than ${moreText} ${high}`;
    errors.invalid(`${at}.${field}[${name}]`, limit[field]?.[name], why);
  }
  validateRatio(limit, { name, at, errors });
  const [most, request] = [limit.default?.[name], limit.defaultRequest?.[name]];
  if (canBeOvercommitted(name) || most === undefined || request === undefined) return;
  if (amountOf(most) === amountOf(request)) return;
  const why = `default value ${most} must equal to defaultRequest value ${request} in ${name}`;
  errors.invalid(`${at}.defaultRequest[${name}]`, request, why);
}

function validateRatio(limit: LimitRangeItem, { name, at, errors }: QuantityContext): void {
  const ratio = limit.maxLimitRequestRatio?.[name];
  if (ratio === undefined) return;
  const field = `${at}.maxLimitRequestRatio[${name}]`;
  if (amountOf(ratio) < amountOf("1"))
    errors.invalid(field, ratio, `ratio ${ratio} is less than 1`);
  const [min, max] = [limit.min?.[name], limit.max?.[name]];
  if (min === undefined || max === undefined) return;
  const most = Number(amountOf(max)) / Number(amountOf(min));
  if (Number(amountOf(ratio)) / Number(amountOf("1")) <= most) return;
  const why = `ratio ${ratio} is greater than max/min = ${most.toFixed(6)}`;
  errors.invalid(field, ratio, why);
}
