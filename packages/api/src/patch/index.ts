/** Patches, and differences between objects. */
export { changedFields, type FieldChange } from "./changed-fields.js";
export { fieldChangeText } from "./field-change-text.js";
export { jsonPatch, jsonPatchInSteps, PatchTestError } from "./json-patch.js";
export { mergePatch, mergePatchBetween } from "./merge-patch.js";
export { type PatchField, patchFieldOf } from "./patch-field.js";
export { strategicMergePatch, strategicMergePatchInSteps } from "./strategic-merge-patch.js";
export { unmarkWholeFloats, markWholeFloats } from "./whole-floats.js";
