/** Patches, and differences between objects. */
export { changedFields, type FieldChange, sharedNames } from "./changed-fields.ts";
export { fieldChangeText } from "./field-change-text.ts";
export { jsonPatch, jsonPatchInSteps, PatchTestError } from "./json-patch.ts";
export { mergePatch, mergePatchBetween, withoutNulls } from "./merge-patch.ts";
export { type PatchField, patchFieldOf } from "./patch-field.ts";
export { strategicMergePatch, strategicMergePatchInSteps } from "./strategic-merge-patch.ts";
export { unmarkWholeFloats, markWholeFloats } from "./whole-floats.ts";
