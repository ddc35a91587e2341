/** Applies `fieldValidation`: what happens to a request with unknown or duplicate fields. Pure. */
import type { ApiError } from "../api-status.ts";
import { MAX_LISTED_ERRORS } from "../limits.ts";

export type FieldValidation = "Ignore" | "Strict" | "Warn";

/**
 * Returns the texts for `Warning` headers. Under `Strict`, throws the error from `refused` if there
 * is any problem. `text` joins the problems, by default with commas.
 */
export function validateFields(
  mode: FieldValidation,
  problems: readonly string[],
  { refused, text }: { readonly refused: (why: string) => ApiError; readonly text?: string },
): readonly string[] {
  if (mode === "Strict" && problems.length > 0)
    throw refused(`strict decoding error: ${text ?? problems.join(", ")}`);
  return mode === "Warn" ? problems.slice(0, MAX_LISTED_ERRORS) : [];
}
