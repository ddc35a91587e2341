/** Helpers for tests. */
export { asStored } from "./as-stored.js";
export { errorsOf } from "./kind-errors.js";
