/**
 * The downward API. Formats pod fields and container resources as text for variables and files.
 * Pure.
 */
import { allContainers, type Stored } from "@sagong/api";
import type { Container, Pod, ResourceFieldSelector } from "@sagong/api/gen/core-v1";
import { parseQuantity } from "@sagong/api/meta";
import { compareText } from "@sagong/base";
import { configError } from "../runtime/runtime.ts";

export interface PodAddresses {
  readonly podIp: string;
  readonly podIps?: readonly string[] | undefined;
  readonly hostIp: string;
  readonly hostIps?: readonly string[] | undefined;
}

/** The field of a `fieldRef`; undefined if the path is not supported. */
export function downwardField(
  pod: Stored<Pod>,
  path: string,
  address: PodAddresses,
): string | undefined {
  const { metadata, spec } = pod;
  const subscript = /^metadata\.(labels|annotations)\['([^']+)'\]$/.exec(path);
  if (subscript) {
    const values = subscript[1] === "labels" ? metadata.labels : metadata.annotations;
    return values?.[subscript[2] ?? ""] ?? "";
  }
  switch (path) {
    case "metadata.name":
      return metadata.name;
    case "metadata.namespace":
      return metadata.namespace ?? "";
    case "metadata.uid":
      return metadata.uid;
    case "metadata.labels":
      return formatMap(metadata.labels);
    case "metadata.annotations":
      return formatMap(metadata.annotations);
    case "spec.nodeName":
      return spec?.nodeName ?? "";
    case "spec.serviceAccountName":
      return spec?.serviceAccountName ?? "";
    case "status.hostIP":
      return address.hostIp;
    case "status.hostIPs":
      return (address.hostIps ?? [address.hostIp]).join(",");
    case "status.podIP":
      return address.podIp;
    case "status.podIPs":
      return (address.podIps ?? [address.podIp]).join(",");
    default:
      return undefined;
  }
}

export interface ResourceFieldContext {
  readonly pod: Pod;
  /** Used if the reference names no container. */
  readonly container?: Container;
  /**
   * The node's allocatable resources. They are the default limits for containers without their own.
   */
  readonly allocatable: Readonly<Record<string, string>>;
}

/** Resources that every node has. */
const LIMITED_BY_NODE: readonly string[] = ["cpu", "memory", "ephemeral-storage"];

/**
 * Returns `requests.x` or `limits.x` in units of the divisor, rounded up. Default divisor: 1, which
 * means whole cores or bytes. Throws `RuntimeError`.
 */
export function resourceField(
  context: ResourceFieldContext,
  { containerName, resource, divisor }: ResourceFieldSelector,
): string {
  const container = containerName
    ? allContainers(context.pod).find(({ name }) => name === containerName)
    : context.container;
  if (!container) throw configError(`container ${containerName} not found`);
  const text = amountOf({ ...context, container }, resource);
  const value = parseQuantity(text);
  const unit = parseQuantity(divisor === undefined || divisor === "0" ? "1" : divisor);
  if (value === undefined || !unit) {
    throw configError(`cannot divide ${resource} ${text} by ${divisor}: expected quantities`);
  }
  return String((value + unit - 1n) / unit);
}

/**
 * Returns the request or limit as text. A limit of 0 means no limit, as in the kubelet
 * (MergeContainerResourceLimits).
 */
function amountOf(
  { pod, container, allocatable }: Required<ResourceFieldContext>,
  resource: string,
): string {
  const [list = "", name = ""] = resource.split(/\.(.*)/, 2);
  const { limits, requests } = container.resources ?? {};
  if (list !== "limits") return requests?.[name] ?? "0";
  const own = limits?.[name];
  if (own !== undefined && parseQuantity(own) !== 0n) return own;
  if (!LIMITED_BY_NODE.includes(name)) return "0";
  return pod.spec?.resources?.limits?.[name] ?? allocatable[name] ?? "0";
}

function formatMap(values: Readonly<Record<string, string>> | undefined): string {
  return Object.entries(values ?? {})
    .toSorted(([a], [b]) => compareText(a, b))
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`)
    .join("\n");
}
