/** Validation of nodes: taints, pod networks and status (k8s.io/kubernetes ValidateNode). */
import type { Node } from "../../gen/core-v1.ts";
import { legacyRangeError, parseRange } from "../../meta/ip-range.ts";
import { checkAmount } from "../../types/resource-requirements.ts";
import { checkTaints } from "../../types/toleration.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

export function validateNode(node: Node, errors: FieldErrors): void {
  const { taints, podCIDRs: networks = [] } = node.spec ?? {};
  // Kubernetes reports taints at this path.
  if (taints) checkTaints(taints, "metadata.taints", errors);
  validateNodeStatus(node, errors);
  const at = "spec.podCIDRs";
  for (const [i, text] of networks.entries()) {
    const error = legacyRangeError(text);
    if (error !== undefined) errors.invalid(`${at}[${i}]`, text, error);
  }
  const families = networks.map((text) => parseRange(text)?.address.family);
  if (new Set(families).size < networks.length)
    errors.invalid(at, networks, "may specify no more than one CIDR for each IP family");
}

/** Validates the status of a node: amounts cannot be negative, and addresses cannot occur twice. */
export function validateNodeStatus({ status: report = {} }: Node, errors: FieldErrors): void {
  for (const list of ["capacity", "allocatable"] as const) {
    for (const [name, text] of Object.entries(report[list] ?? {}))
      checkAmount(name, text, { at: `status.${list}.${name}`, errors });
  }
  const seen = new Set<string>();
  for (const [i, { type, address }] of (report.addresses ?? []).entries()) {
    const key = `${type} ${address}`;
    if (seen.has(key)) errors.duplicate(`status.addresses[${i}]`, { type, address });
    seen.add(key);
  }
  validateFeatures(report.declaredFeatures ?? [], errors);
}

const FEATURE = /^[A-Z][A-Za-z0-9]*(?:\/[A-Za-z][A-Za-z0-9]*)*$/;

function validateFeatures(features: readonly string[], errors: FieldErrors): void {
  for (const [i, feature] of features.entries()) {
    const at = `status.declaredFeatures[${i}]`;
    const before = features[i - 1];
    if (!FEATURE.test(feature))
      errors.invalid(
        at,
        feature,
        "must be the name of a feature, such as MyFeature or MyFeature/part",
      );
    if (feature === before) errors.duplicate(at, feature);
    else if (before !== undefined && before > feature)
      errors.invalid(at, feature, "list must be sorted alphabetically");
  }
}

/** Fields that other components rely on cannot change once they are set. */
export function validateNodeUpdate(
  { spec: now = {} }: Node,
  { spec: before = {} }: Node,
  errors: FieldErrors,
): void {
  const [networks, old] = [now.podCIDRs ?? [], before.podCIDRs ?? []];
  const isSame = networks.length === old.length && old.every((one, i) => one === networks[i]);
  if (old.length > 0 && !isSame) {
    const why = 'node updates may not change podCIDR except from "" to valid';
    errors.forbidden("spec.podCIDRs", why);
  }
  if (before.providerID && now.providerID !== before.providerID) {
    const why = 'node updates may not change providerID except from "" to valid';
    errors.forbidden("spec.providerID", why);
  }
}
