/** Helpers for tests. */
export { namespaceObject, podObject, policyObject } from "../network-policy/testing/objects.ts";
export { emitProgram } from "./emitted-program.ts";
