/** Helpers for tests. */
export { namespaceObject, podObject, policyObject } from "../network-policy/testing/objects.js";
export { emitProgram } from "./emitted-program.js";
