/** Checks optional label selectors. */
import type { LabelSelector } from "../gen/meta-v1.js";
import type { Given } from "../resource.js";
import type { FieldErrors } from "./field-errors.js";
import { checkLabelSelector } from "./label-selector.js";

export function validateSelector(
  selector: Given<LabelSelector> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (selector) checkLabelSelector(selector, at, errors);
}
