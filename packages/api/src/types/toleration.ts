/** Taints of nodes and tolerations of pods (k8s.io/kubernetes ValidateTolerations). */
import type { Taint, Toleration } from "../gen/core-v1.ts";
import { labelValueErrors, qualifiedNameErrors } from "../meta/names.ts";
import {
  type Check,
  checkEach,
  checkFields,
  checkFormat,
  oneOf,
  required,
  checkEvenIfMissing,
} from "../validation/checks.ts";
import type { FieldErrors } from "../validation/field-errors.ts";

const OPERATORS = ["Equal", "Exists"];
const EFFECT = oneOf("NoSchedule", "PreferNoSchedule", "NoExecute");

export const checkTolerations: Check<readonly Toleration[]> = checkEach(checkToleration);

function checkToleration(toleration: Toleration, at: string, errors: FieldErrors): void {
  const { key = "", operator = "", value = "", effect = "", tolerationSeconds } = toleration;
  if (key !== "") checkFormat(qualifiedNameErrors)(key, `${at}.key`, errors);
  else if (operator !== "Exists") {
    const why =
      'operator must be Exists when `key` is empty, which means "match all values and all keys"';
    errors.invalid(`${at}.operator`, operator, why);
  }
  if (tolerationSeconds !== undefined && effect !== "NoExecute") {
    const why = "effect must be 'NoExecute' when `tolerationSeconds` is set";
    errors.invalid(`${at}.effect`, effect, why);
  }
  if (operator === "" || operator === "Equal") checkValue(value, `${at}.operator`, errors);
  else if (operator === "Exists") {
    const why = "value must be empty when `operator` is 'Exists'";
    if (value !== "") errors.invalid(`${at}.operator`, value, why);
  } else errors.notSupported(`${at}.operator`, operator, OPERATORS);
  if (effect !== "") EFFECT(effect, `${at}.effect`, errors);
}

function checkValue(value: string, at: string, errors: FieldErrors): void {
  const wrong = labelValueErrors(value);
  if (wrong.length > 0) errors.invalid(at, value, wrong.join(";"));
}

const ONE_TAINT = checkFields<Taint>({
  key: checkEvenIfMissing((key = "", ...to) => checkFormat(qualifiedNameErrors)(key, ...to)),
  value: checkValue,
  effect: required(EFFECT),
});

export const checkTaints: Check<readonly Taint[]> = (taints, at, errors) => {
  const seen = new Set<string>();
  for (const [i, taint] of taints.entries()) {
    const field = `${at}[${i}]`;
    ONE_TAINT(taint, field, errors);
    const pair = `${taint.effect} ${taint.key}`;
    if (seen.has(pair))
      errors.duplicate(field, taint, "taints must be unique by key and effect pair");
    seen.add(pair);
  }
};
