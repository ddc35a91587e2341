/** Server-side apply: the owner of each field. */
export { adoptClientSideFields, lastAppliedOwners } from "./adopt-fields.ts";
export { applyConfiguration } from "./apply-configuration.ts";
export { refuseConflicts } from "./apply-conflict.ts";
export { duplicateItemErrors } from "./duplicate-items.ts";
export { FieldShapes } from "./field-shape.ts";
export { InitialFields } from "./initial-fields.ts";
export {
  conflictsSinceLastApplied,
  LAST_APPLIED,
  withLastApplied,
  updateLastApplied,
} from "./last-applied.ts";
export {
  limitManagerCount,
  entriesOf,
  isReset,
  isSameOwnership,
  type ManagedEntry,
  managedFieldsOf,
  readEntries,
} from "./managers.ts";
export { mergeApplied } from "./merge-applied.ts";
export {
  changesOf,
  type FindVersion,
  NO_CHANGES,
  type ObjectApiVersion,
} from "./object-api-version.ts";
export { ownableFields } from "./ownable-fields.ts";
export { updateOwners } from "./update-owners.ts";
