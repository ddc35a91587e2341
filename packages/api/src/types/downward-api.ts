/** Fields of a pod that its containers can read through variables and files (the downward API). */
import type { ObjectFieldSelector, ResourceFieldSelector } from "../gen/core-v1.ts";
import { qualifiedNameErrors } from "../meta/names.ts";
import { type Check, isEmpty } from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

const ANYWHERE = ["metadata.name", "metadata.namespace", "metadata.uid"];
/**
 * These fields are available only in variables. A variable holds a single text and is fixed when
 * the container starts.
 */
const OF_VARIABLES = [
  ...ANYWHERE,
  "spec.nodeName",
  "spec.serviceAccountName",
  "status.hostIP",
  "status.hostIPs",
  "status.podIP",
  "status.podIPs",
];
const OF_FILES = ["metadata.annotations", "metadata.labels", ...ANYWHERE];
/** All known fields. Variables and files can each use only some of them. */
const KNOWN = new Set([
  ...OF_VARIABLES,
  ...OF_FILES,
  "spec.restartPolicy",
  "spec.schedulerName",
  "status.phase",
]);
/** A field with a key, for example `metadata.labels['app']`. */
const SUBSCRIPTED = /^(.+?)\['(.*)'\]$/s;

export const checkVariableField: Check<ObjectFieldSelector> = fieldCheck(OF_VARIABLES);
export const checkFileField: Check<ObjectFieldSelector> = fieldCheck(OF_FILES);

function fieldCheck(supported: readonly string[]): Check<ObjectFieldSelector> {
  return ({ apiVersion = "v1", fieldPath }, at, errors) => {
    if (isEmpty(fieldPath)) return errors.required(`${at}.fieldPath`);
    const refuse = (why: string): void =>
      errors.invalid(`${at}.fieldPath`, fieldPath, `error converting fieldPath: ${why}`);
    if (apiVersion !== "v1") return refuse(`unsupported pod version: ${apiVersion}`);
    const [, map, key = ""] = SUBSCRIPTED.exec(fieldPath) ?? [];
    if (map === "metadata.labels" || map === "metadata.annotations") {
      const name = map === "metadata.labels" ? key : key.toLowerCase();
      for (const why of qualifiedNameErrors(name)) errors.invalid(at, name, why);
    } else if (map !== undefined) refuse(`field label does not support subscript: ${fieldPath}`);
    else if (!KNOWN.has(fieldPath)) refuse(`field label not supported: ${fieldPath}`);
    else if (!supported.includes(fieldPath))
      errors.notSupported(`${at}.fieldPath`, fieldPath, supported);
  };
}

/** Sorted like Go's `sets.List`. */
const RESOURCES = ["limits", "requests"].flatMap((list) =>
  ["cpu", "ephemeral-storage", "memory"].map((name) => `${list}.${name}`),
);
const HUGE_PAGES = /^(?:limits|requests)\.hugepages-/;
const CPU_DIVISORS = ["1m", "1"];
const BYTE_DIVISORS = "1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei".split(", ");

export const checkVariableResource: Check<ResourceFieldSelector> = checkResource;

/** Checks a resource in a file. Files belong to the pod, so they must name the container. */
export const checkFileResource: Check<ResourceFieldSelector> = (selector, at, errors) => {
  if (isEmpty(selector.containerName)) errors.required(`${at}.containerName`);
  else checkResource(selector, at, errors);
};

function checkResource(
  { resource, divisor = "0" }: ResourceFieldSelector,
  at: string,
  errors: FieldErrors,
): void {
  if (isEmpty(resource)) return errors.required(`${at}.resource`);
  if (!RESOURCES.includes(resource) && !HUGE_PAGES.test(resource))
    return errors.notSupported(`${at}.resource`, resource, RESOURCES);
  if (divisor === "0") return;
  const isCpu = resource.endsWith(".cpu");
  if ((isCpu ? CPU_DIVISORS : BYTE_DIVISORS).includes(divisor)) return;
  const values = isCpu ? CPU_DIVISORS.join(" and ") : BYTE_DIVISORS.join(", ");
  const why = `only divisor's values ${values} are supported with the ${resourceText(resource)} resource`;
  errors.invalid(`${at}.divisor`, resource, why);
}

function resourceText(resource: string): string {
  if (HUGE_PAGES.test(resource)) return "hugepages";
  const name = resource.slice(resource.indexOf(".") + 1);
  return name === "ephemeral-storage" ? "local ephemeral storage" : name;
}
