/** Checks optional label selectors. */
import type { LabelSelector } from "../gen/meta-v1.ts";
import type { Given } from "../resource.ts";
import type { FieldErrors } from "./field-errors.ts";
import { checkLabelSelector } from "./label-selector.ts";

export function validateSelector(
  selector: Given<LabelSelector> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (selector) checkLabelSelector(selector, at, errors);
}
