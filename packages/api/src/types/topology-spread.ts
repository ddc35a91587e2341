/** Distribution of pods over zones and nodes (k8s.io/kubernetes validateTopologySpreadConstraints). */
import type { TopologySpreadConstraint } from "../gen/core-v1.ts";
import {
  combineChecks,
  type Check,
  checkEach,
  checkFields,
  oneOf,
  checkPositive,
  required,
  checkEvenIfMissing,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { checkLabelSelector } from "../validation/label-selector.ts";
import { checkLabelKeys } from "./label-keys.ts";

const POLICY = oneOf("Honor", "Ignore");

const ONE: Check<TopologySpreadConstraint> = combineChecks(
  checkFields<TopologySpreadConstraint>({
    maxSkew: checkEvenIfMissing((skew = 0, ...to) => checkPositive(skew, ...to)),
    topologyKey: required(undefined, "can not be empty"),
    // A missing value is reported as an empty string.
    whenUnsatisfiable: checkEvenIfMissing((action = "", at, errors) => {
      if (!ACTIONS.includes(action)) errors.notSupported(at, action, ACTIONS);
    }),
  }),
  ({ minDomains, whenUnsatisfiable }, at, errors) => {
    if (minDomains === undefined) return;
    checkPositive(minDomains, `${at}.minDomains`, errors);
    if (whenUnsatisfiable === "DoNotSchedule") return;
    const why = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`;
    errors.invalid(`${at}.minDomains`, minDomains, why);
  },
  checkFields<TopologySpreadConstraint>({ nodeAffinityPolicy: POLICY, nodeTaintsPolicy: POLICY }),
  checkLabelKeys,
  checkFields<TopologySpreadConstraint>({ labelSelector: checkLabelSelector }),
);

const ACTIONS = ["DoNotSchedule", "ScheduleAnyway"];

export const checkSpread: Check<readonly TopologySpreadConstraint[]> = combineChecks(
  checkEach(ONE),
  checkDuplicateConstraints,
);

/** Each pair of key and action can only occur once. */
function checkDuplicateConstraints(
  constraints: readonly TopologySpreadConstraint[],
  at: string,
  errors: FieldErrors,
): void {
  const pairs = constraints.map((one) => `{${one.topologyKey}, ${one.whenUnsatisfiable}}`);
  const lastPlaces = new Map(pairs.map((pair, i) => [pair, i]));
  for (const [i, pair] of pairs.entries()) {
    if (lastPlaces.get(pair) !== i)
      errors.duplicate(`${at}[${i}].{topologyKey, whenUnsatisfiable}`, pair);
  }
}
