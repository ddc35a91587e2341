/** Validation of label selectors in all objects (apimachinery ValidateLabelSelector). */
import type { LabelSelector, LabelSelectorRequirement } from "../gen/meta-v1.ts";
import { labelValueErrors, qualifiedNameErrors } from "../meta/names.ts";
import type { Given } from "../resource.ts";
import type { FieldErrors } from "../validation/field-errors.ts";
import { type Check, checkEach, checkFields, checkFormat, isEmpty } from "./checks.ts";
import type { TypeDefinition } from "./type-definition.ts";

export const checkLabels: Check<Readonly<Record<string, string>>> = (labels, at, errors) => {
  for (const key of Object.keys(labels)) {
    checkFormat(qualifiedNameErrors)(key, at, errors);
    checkFormat(labelValueErrors)(labels[key] ?? "", at, errors);
  }
};

const FIELDS = checkFields<Given<LabelSelector>>({
  matchLabels: checkLabels,
  matchExpressions: checkEach(checkRequirement),
});

/**
 * Checks a selector. The rules of a kind may call this earlier, so a selector that was already
 * checked is skipped.
 */
export const checkLabelSelector: Check<Given<LabelSelector>> = (selector, at, errors) => {
  if (errors.begin(selector)) FIELDS(selector, at, errors);
};

function checkRequirement(
  { key = "", operator = "", values = [] }: Given<LabelSelectorRequirement>,
  at: string,
  errors: FieldErrors,
): void {
  checkOperands({ operator, values }, at, errors);
  checkFormat(qualifiedNameErrors)(key, `${at}.key`, errors);
  checkEach(checkFormat(labelValueErrors))(values, `${at}.values`, errors);
}

export const LABEL_SELECTOR: TypeDefinition<LabelSelector> = { check: checkLabelSelector };

interface OperatorAndValues {
  readonly operator: string;
  readonly values: readonly string[];
}

/** Checks that the values fit the operator. Shared by label selectors and node selectors. */
export function checkOperands(
  { operator, values }: OperatorAndValues,
  at: string,
  errors: FieldErrors,
): void {
  if (operator === "In" || operator === "NotIn") {
    if (isEmpty(values))
      errors.required(`${at}.values`, "must be specified when `operator` is 'In' or 'NotIn'");
  } else if (operator === "Exists" || operator === "DoesNotExist") {
    const why = "may not be specified when `operator` is 'Exists' or 'DoesNotExist'";
    if (values.length > 0) errors.forbidden(`${at}.values`, why);
  } else errors.invalid(`${at}.operator`, operator, "not a valid selector operator");
}
