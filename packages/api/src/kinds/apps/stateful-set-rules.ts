/** Validation of stateful sets (k8s.io/kubernetes pkg/apis/apps/validation). */
import { equalTrees } from "../../codec/json-tree.ts";
import type { StatefulSet } from "../../gen/apps-v1.ts";
import type { Volume } from "../../gen/core-v1.ts";
import { dnsLabelErrors } from "../../meta/names.ts";
import { checkClaimSpec } from "../../types/persistent-volume-claim-spec.ts";
import { checkPodTemplate } from "../../types/pod-template.ts";
import { checkFormat } from "../../validation/checks.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import {
  isZero,
  checkNotNegative,
  validateAmount,
  validateMaxPercent,
} from "../../validation/validate-amount.ts";
import { validateLongRunningTemplate, validateSelectorAndLabels } from "./workload-rules.ts";

type Spec = NonNullable<StatefulSet["spec"]>;

const ORDERS = ["OrderedReady", "Parallel"];
const RETENTIONS = ["Retain", "Delete"];

export function validateStatefulSet({ spec }: StatefulSet, errors: FieldErrors): void {
  if (!spec) return errors.required("spec");
  const { podManagementPolicy: order, template } = spec;
  if (order !== undefined && !ORDERS.includes(order))
    errors.invalid("spec.podManagementPolicy", order, "must be 'OrderedReady' or 'Parallel'");
  validateUpdateStrategy(spec.updateStrategy, errors);
  for (const when of ["whenDeleted", "whenScaled"] as const) {
    const policy = spec.persistentVolumeClaimRetentionPolicy?.[when];
    const at = `spec.persistentVolumeClaimRetentionPolicy.${when}`;
    if (policy !== undefined && !RETENTIONS.includes(policy))
      errors.notSupported(at, policy, RETENTIONS);
  }
  checkNotNegative(spec.replicas, "spec.replicas", errors);
  checkNotNegative(spec.minReadySeconds, "spec.minReadySeconds", errors);
  checkNotNegative(spec.ordinals?.start, "spec.ordinals.start", errors);
  validateSelectorAndLabels(spec, "statefulset", errors);
  validateTemplate(spec, errors);
  validateLongRunningTemplate(template, "StatefulSet", errors);
}

/**
 * Checks the template together with the volumes of its claims, as they appear in the controller's
 * pods.
 */
function validateTemplate(
  // Clients may omit any field.
  { template = {}, volumeClaimTemplates = [] }: Partial<Spec>,
  errors: FieldErrors,
): void {
  const claims = new Map(
    volumeClaimTemplates.map((claim): [string, Volume] => {
      const { name = "" } = claim.metadata ?? {}; // Clients may omit it.
      return [name, { name, persistentVolumeClaim: { claimName: name } }];
    }),
  );
  // The controller sets `hostname` and `subdomain`.
  const { hostname: _h, subdomain: _s, volumes = [], ...pod } = template.spec ?? { containers: [] };
  const others = volumes.filter(({ name }) => !claims.has(name));
  const complete = { ...template, spec: { ...pod, volumes: [...claims.values(), ...others] } };
  checkPodTemplate(complete, "spec.template", errors);
  // Marks the original template as checked, because its completed copy was checked above.
  errors.begin(template);
  if (template.spec) errors.begin(template.spec);
}

/** Additional rules for new objects. These fields are immutable. */
export function validateNewStatefulSet({ spec }: StatefulSet, errors: FieldErrors): void {
  for (const [i, claim] of (spec?.volumeClaimTemplates ?? []).entries())
    checkClaimSpec(claim.spec ?? {}, `spec.volumeClaimTemplates[${i}].spec`, errors);
  const { serviceName = "" } = spec ?? {};
  if (serviceName !== "") checkFormat(dnsLabelErrors)(serviceName, "spec.serviceName", errors);
}

function validateUpdateStrategy(strategy: Spec["updateStrategy"], errors: FieldErrors): void {
  const { type, rollingUpdate: rolling } = strategy ?? {};
  const at = "spec.updateStrategy";
  if (type === "OnDelete") {
    const why = "only allowed for updateStrategy 'RollingUpdate'";
    if (rolling) errors.invalid(`${at}.rollingUpdate`, rolling, why);
  } else if (type !== undefined && type !== "RollingUpdate") {
    errors.invalid(at, strategy, "must be 'RollingUpdate' or 'OnDelete'");
  } else if (rolling) {
    checkNotNegative(rolling.partition, `${at}.rollingUpdate.partition`, errors);
    const { maxUnavailable } = rolling;
    if (maxUnavailable === undefined) return;
    const place = `${at}.rollingUpdate.maxUnavailable`;
    validateAmount(maxUnavailable, place, errors);
    if (isZero(maxUnavailable)) errors.invalid(place, maxUnavailable, "cannot be 0");
    validateMaxPercent(maxUnavailable, place, errors);
  }
}

const FIXED =
  "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";

export function validateStatefulSetUpdate(
  now: StatefulSet,
  before: StatefulSet,
  errors: FieldErrors,
): void {
  if (!equalTrees(immutableFieldsOf(now), immutableFieldsOf(before)))
    errors.forbidden("spec", FIXED);
}

function immutableFieldsOf({ spec }: StatefulSet): unknown {
  const {
    replicas: _r,
    ordinals: _o,
    template: _t,
    updateStrategy: _u,
    revisionHistoryLimit: _h,
    persistentVolumeClaimRetentionPolicy: _p,
    minReadySeconds: _m,
    ...fixed
  } = spec ?? ({} as Spec); // A missing spec has no fields.
  return fixed;
}
