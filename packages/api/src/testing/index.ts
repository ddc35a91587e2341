/** Helpers for tests. */
export { errorsOf } from "./kind-errors.js";
