/** Validation of a pod's status (pkg/apis/core/validation, ValidatePodStatusUpdate). */
import type { ContainerStatus, Pod } from "../../gen/core-v1.ts";
import { findBy } from "../../list-search.ts";
import { mayRestartAll } from "../../types/container.ts";
import { ipFamilyOf } from "../../meta/ip-address.ts";
import { legacyIpError } from "../../meta/ip-range.ts";
import { dnsSubdomainError, qualifiedNameError } from "../../meta/names.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

type PodStatus = NonNullable<Pod["status"]>;

export function validatePodStatus(now: Pod, before: Pod, errors: FieldErrors): void {
  const { status = {} } = now;
  const { nominatedNodeName = "", qosClass } = status;
  if (nominatedNodeName !== "" && nominatedNodeName !== before.status?.nominatedNodeName) {
    const error = dnsSubdomainError(nominatedNodeName);
    if (error !== undefined) errors.invalid("status.nominatedNodeName", nominatedNodeName, error);
  }
  if (before.status?.qosClass !== undefined && qosClass !== before.status.qosClass)
    errors.invalid("status.qosClass", qosClass ?? "", "field is immutable");
  for (const [i, { type }] of (status.conditions ?? []).entries()) {
    const error = qualifiedNameError(type);
    // Kubernetes writes `Type` with a capital letter.
    if (error !== undefined) errors.invalid(`status.conditions[${i}].Type`, type, error);
  }
  for (const list of ["containerStatuses", "initContainerStatuses"] as const)
    validateContainerStates(now, { list, before: before.status?.[list] ?? [] }, errors);
  validateAddresses(status, errors);
}

/**
 * A container that has terminated for good cannot run again, unless its restart count shows a
 * restart. Changing the image restarts a container regardless of its policy, and the node may
 * report the terminated state in between.
 */
function validateContainerStates(
  { spec, status }: Pod,
  {
    list,
    before,
  }: {
    readonly list: "containerStatuses" | "initContainerStatuses";
    readonly before: readonly ContainerStatus[];
  },
  errors: FieldErrors,
): void {
  const policy = spec?.restartPolicy ?? "Always";
  if (policy === "Always") return;
  const specs = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])];
  if (specs.some(mayRestartAll)) return;
  for (const [i, { name, state, restartCount }] of (status?.[list] ?? []).entries()) {
    const known = findBy(before, "name", name);
    const ended = known?.state?.terminated;
    if (!ended || state?.terminated) continue;
    const mayRestart =
      restartCount > known.restartCount ||
      (policy === "OnFailure" && ended.exitCode !== 0) ||
      // Containers with their own restart policy, including sidecars, may restart.
      findBy(specs, "name", name)?.restartPolicy !== undefined;
    if (!mayRestart)
      errors.forbidden(
        `status.${list}[${i}].state`,
        "may not be transitioned to non-terminated state",
      );
  }
}

function validateAddresses({ podIPs = [], hostIPs = [] }: PodStatus, errors: FieldErrors): void {
  for (const [field, list] of [
    ["podIPs", podIPs],
    ["hostIPs", hostIPs],
  ] as const) {
    for (const [i, { ip = "" }] of list.entries()) {
      const error = legacyIpError(ip);
      if (error !== undefined) errors.invalid(`status.${field}[${i}]`, ip, error);
    }
    if (new Set(list.map(({ ip }) => ipFamilyOf(ip))).size < list.length) {
      const why = "may specify no more than one IP for each IP family";
      errors.invalid(`status.${field}`, list, why);
    }
  }
}
