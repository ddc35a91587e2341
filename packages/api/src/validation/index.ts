/** Field errors, and checks that all kinds share. */
export { type Check, checkEach, checkFields, combineChecks } from "./checks.ts";
export { FieldErrors } from "./field-errors.ts";
export { withDefaults } from "./type-definition.ts";
export { validateAnnotations } from "./validate-annotations.ts";
export { isStandardFinalizer, validateLabels } from "./validate-meta.ts";
