/**
 * Validates resource names. The allowed names depend on where they are used (pkg/apis/core/helper,
 * validateResourceName).
 */
import { qualifiedNameErrors } from "../meta/names.ts";
import type { Check } from "../validation/checks.ts";

const OF_CONTAINERS = ["cpu", "memory", "ephemeral-storage"];
/** Resources that count objects. */
const COUNTED = [
  "pods",
  "resourcequotas",
  "services",
  "replicationcontrollers",
  "secrets",
  "configmaps",
  "persistentvolumeclaims",
  "services.nodeports",
  "services.loadbalancers",
];
/** Resource names without a domain that are valid in pods, quotas, limits or nodes. */
const STANDARD = new Set([
  ...OF_CONTAINERS,
  ...[...OF_CONTAINERS, "storage"].map((name) => `requests.${name}`),
  ...OF_CONTAINERS.map((name) => `limits.${name}`),
  "storage",
  ...COUNTED,
]);

export const checkResourceName: Check<string> = (name, at, errors) => {
  const wrong = qualifiedNameErrors(name);
  for (const why of wrong) errors.invalid(at, name, why);
  if (wrong.length > 0 || name.includes("/") || STANDARD.has(name)) return;
  if (!isHugePages(name) && !name.startsWith("requests.hugepages-"))
    errors.invalid(at, name, "must be a standard resource type or fully qualified");
};

export const checkContainerResource: Check<string> = (name, at, errors) => {
  if (OF_CONTAINERS.includes(name)) return;
  checkResourceName(name, at, errors);
  if (!name.includes("/")) {
    if (!isHugePages(name)) errors.invalid(at, name, "must be a standard resource for containers");
  } else if (!isNativeResource(name) && !isExtendedResource(name))
    errors.invalid(at, name, "doesn't follow extended resource name standard");
};

const OF_PODS = ["cpu", "hugepages-", "memory"];

export const checkPodResource: Check<string> = (name, at, errors) => {
  const before = errors.causes.length;
  checkResourceName(name, at, errors);
  const isKnown = name === "cpu" || name === "memory" || isHugePages(name);
  if (errors.causes.length === before && !isKnown) errors.notSupported(at, name, OF_PODS);
};

export function isHugePages(name: string): boolean {
  return name.startsWith("hugepages-");
}

/** Whether the name belongs to Kubernetes. Such names have no domain or a Kubernetes domain. */
function isNativeResource(name: string): boolean {
  return !name.includes("/") || name.includes("kubernetes.io/");
}

/** Whether the name is a resource of a device vendor, for example `example.com/gpu`. */
export function isExtendedResource(name: string): boolean {
  if (isNativeResource(name) || name.startsWith("requests.")) return false;
  return qualifiedNameErrors(`requests.${name}`).length === 0;
}

/**
 * Whether the resource can be overcommitted, which means that its limits may add up to more than
 * the capacity.
 */
export function canBeOvercommitted(name: string): boolean {
  return isNativeResource(name) && !isHugePages(name);
}

export function isIntegerResource(name: string): boolean {
  return COUNTED.includes(name) || isExtendedResource(name);
}
