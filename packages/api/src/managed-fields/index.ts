/** Server-side apply: the owner of each field. */
export { applyConfiguration } from "./apply-configuration.js";
export { refuseConflicts } from "./apply-conflict.js";
export { duplicateItemErrors } from "./duplicate-items.js";
export { FieldShapes } from "./field-shape.js";
export { InitialFields } from "./initial-fields.js";
export {
  conflictsSinceLastApplied,
  LAST_APPLIED,
  withLastApplied,
  updateLastApplied,
} from "./last-applied.js";
export {
  limitManagerCount,
  entriesOf,
  isReset,
  isSameOwnership,
  type ManagedEntry,
  managedFieldsOf,
  readEntries,
} from "./managers.js";
export { mergeApplied } from "./merge-applied.js";
export {
  changesOf,
  type FindVersion,
  NO_CHANGES,
  type ObjectApiVersion,
} from "./object-api-version.js";
export { ownableFields } from "./ownable-fields.js";
export { updateOwners } from "./update-owners.js";
