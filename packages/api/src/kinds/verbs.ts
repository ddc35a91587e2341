import type { Verb } from "./kind-definition.ts";

/** Verbs of stored objects and their collection, sorted as in discovery. */
export const COLLECTION_VERBS: readonly Verb[] = [
  "create",
  "delete",
  "deletecollection",
  "get",
  "list",
  "patch",
  "update",
  "watch",
];
