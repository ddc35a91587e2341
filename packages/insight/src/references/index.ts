/** The references of an object to other objects. Pure. */
export type { ObjectReference } from "./object-reference.ts";
export { podSpecOf, referencesOf } from "./references-of.ts";
