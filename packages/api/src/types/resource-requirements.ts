/** Requests and limits of containers and pods (k8s.io/kubernetes validateResourceRequirements). */
import type { ResourceClaim, ResourceRequirements } from "../gen/core-v1.ts";
import { isIn } from "../list-search.ts";
import { dnsLabelErrors } from "../meta/names.ts";
import { parseQuantity } from "../meta/quantity.ts";
import { type Check, checkFormat } from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import {
  checkContainerResource,
  isHugePages,
  canBeOvercommitted,
  isIntegerResource,
} from "./resource-name.ts";

const NANO_PER_UNIT = 1_000_000_000n;

/** Checks an amount of the resource `name`: it cannot be negative, and some resources need whole numbers. */
export function checkAmount(name: string, text: string, { at, errors }: ValidationContext): void {
  if (text.startsWith("-")) errors.invalid(at, text, "must be greater than or equal to 0");
  if (isIntegerResource(name) && amountOf(text) % NANO_PER_UNIT !== 0n)
    errors.invalid(at, text, "must be an integer");
}

interface ValidationContext {
  readonly at: string;
  readonly errors: FieldErrors;
}

export const checkContainerResources: Check<ResourceRequirements> = (resources, at, errors) =>
  checkRequirements(resources, { at, errors }, checkContainerResource);

/** Checks limits and requests. `checkName` decides which resources are allowed. */
export function checkRequirements(
  { limits = {}, requests = {} }: ResourceRequirements,
  { at, errors }: ValidationContext,
  checkName: Check<string>,
): void {
  for (const [list, amounts] of [
    ["limits", limits],
    ["requests", requests],
  ] as const) {
    for (const name of Object.keys(amounts)) {
      const text = amounts[name] ?? "0";
      const field = `${at}.${list}[${name}]`;
      checkName(name, field, errors);
      checkAmount(name, text, { at: field, errors });
      if (list === "requests") checkRequest({ name, text, limit: limits[name] }, { at, errors });
      if (isHugePages(name) && !isPageSizeMultiple(name, text))
        errors.invalid(field, text, `${text} is not positive integer multiple of ${name}`);
    }
  }
  const names = [...Object.keys(limits), ...Object.keys(requests)];
  if (names.some(isHugePages) && !names.includes("cpu") && !names.includes("memory"))
    errors.forbidden(at, "HugePages require cpu or memory");
}

interface ResourceRequest {
  readonly name: string;
  readonly text: string;
  readonly limit: string | undefined;
}

function checkRequest(
  { name, text, limit }: ResourceRequest,
  { at, errors }: ValidationContext,
): void {
  if (limit === text) return;
  const isFirm = !canBeOvercommitted(name);
  if (limit === undefined) {
    if (isFirm)
      errors.required(`${at}.limits`, "Limit must be set for non overcommitable resources");
    return;
  }
  const more = amountOf(text) - amountOf(limit);
  if (isFirm ? more === 0n : more <= 0n) return;
  const relation = isFirm ? "equal to" : "less than or equal to";
  errors.invalid(`${at}.requests`, text, `must be ${relation} ${name} limit of ${limit}`);
}

function isPageSizeMultiple(name: string, text: string): boolean {
  const size = amountOf(name.slice("hugepages-".length));
  return size > 0n && size % NANO_PER_UNIT === 0n && amountOf(text) % size === 0n;
}

/** The amount in nano-units. 0 if the text is missing or not a quantity. */
export function amountOf(text: string | undefined): bigint {
  return (text === undefined ? undefined : parseQuantity(text)) ?? 0n;
}

/** Checks the claims that a container uses. The pod must list them. */
export function checkClaims(
  claims: readonly ResourceClaim[],
  { at, errors }: ValidationContext,
  known: readonly string[],
): void {
  const seen = new Set<string>();
  const withRequest = new Set<string>();
  for (const [i, { name, request = "" }] of claims.entries()) {
    const field = `${at}[${i}]`;
    if (!name) {
      errors.required(field);
      continue;
    }
    if (request !== "") checkFormat(dnsLabelErrors)(request, `${field}.request`, errors);
    const key = request === "" ? name : `${name}/${request}`;
    const isPart = request === "" && withRequest.has(name);
    if (seen.has(name) || seen.has(key) || isPart)
      errors.duplicate(field, seen.has(name) ? name : key);
    seen.add(key);
    if (request !== "") withRequest.add(name);
    if (isIn(known, name)) continue;
    const names = known.length === 0 ? " which is empty" : `: ${known.toSorted().join(", ")}`;
    errors.notFound(field, name, `must be one of the names in pod.spec.resourceClaims${names}`);
  }
}
