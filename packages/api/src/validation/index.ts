/** Field errors, and checks that all kinds share. */
export { type Check, checkEach, checkFields, combineChecks } from "./checks.js";
export { FieldErrors } from "./field-errors.js";
export { withDefaults } from "./type-definition.js";
export { validateAnnotations } from "./validate-annotations.js";
export { isStandardFinalizer, validateLabels } from "./validate-meta.js";
