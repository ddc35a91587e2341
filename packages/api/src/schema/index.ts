/** The types of all fields. */
export { isListType, Schema, type TypeFacts, type TypeRef } from "./schema.js";
export { ServerSchema } from "./server-schema.js";
