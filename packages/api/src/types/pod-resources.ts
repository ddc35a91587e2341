/** Checks that pod-level resources cover all of the pod's containers together (KEP-2837). */
import type { PodSpec } from "../gen/core-v1.ts";
import { formatInSameNotation } from "../meta/canonical-quantity.ts";
import type { Check } from "../validation/checks.ts";
import { podTotals } from "./pod-totals.ts";
import { checkPodResource, isHugePages } from "./resource-name.ts";
import { amountOf, checkRequirements } from "./resource-requirements.ts";

export const checkPodResources: Check<PodSpec> = (spec, field, errors) => {
  const { resources, containers } = spec;
  if (!resources) return;
  const at = `${field}.resources`;
  if (spec.os?.name === "windows") return errors.forbidden(at, "may not be set for a windows pod");
  if (resources.claims)
    errors.forbidden(`${at}.claims`, "claims may not be set for Resources at pod-level");
  checkRequirements(resources, { at, errors }, checkPodResource);
  for (const list of ["requests", "limits"] as const) {
    const totals = podTotals({ ...spec, resources: {} }, list);
    for (const [name, text] of Object.entries(resources[list] ?? {})) {
      // Only huge page limits are compared. Other container limits may add up to more than the
      // pod's limit, because containers do not all reach their limits at the same time.
      if (list === "limits" && !isHugePages(name)) continue;
      const together = amountOf(Object.hasOwn(totals, name) ? totals[name] : undefined);
      if (together <= amountOf(text)) continue;
      const why = `must be greater than or equal to aggregate container ${list} of ${formatInSameNotation(together, text)}`;
      errors.invalid(`${at}.${list}[${name}]`, text, why);
    }
  }
  for (const [i, container] of containers.entries()) {
    for (const [name, text] of Object.entries(container.resources?.limits ?? {})) {
      const most = resources.limits?.[name];
      if (most === undefined || amountOf(text) <= amountOf(most)) continue;
      const why = `must be less than or equal to pod limits of ${most}`;
      errors.invalid(`${at}.containers[${i}][${name}].limits`, text, why);
    }
  }
};
