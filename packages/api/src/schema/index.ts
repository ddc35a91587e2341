/** The types of all fields. */
export { isListType, Schema, type TypeFacts, type TypeRef } from "./schema.ts";
export { ServerSchema } from "./server-schema.ts";
