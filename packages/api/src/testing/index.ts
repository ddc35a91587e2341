/** Helpers for tests. */
export { asStored } from "./as-stored.ts";
export { errorsOf } from "./kind-errors.ts";
