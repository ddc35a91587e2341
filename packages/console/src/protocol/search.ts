/** The search for objects by name, across all types. */
import type { ObjectLocation } from "./objects.ts";

export interface SearchQuery {
  /** Words of a name, a namespace or a kind. Empty: only reads the names, for the next query. */
  readonly text: string;
  /** Default: all types. */
  readonly types?: readonly string[] | undefined;
}

export interface FoundObject extends ObjectLocation {
  readonly kind: string;
}

export interface SearchResult {
  /** The best match comes first. */
  readonly objects: readonly FoundObject[];
  /** Whether names are still being read. The same query may soon find more. */
  readonly isLoading: boolean;
  /** Types whose names are missing or incomplete, with the reason: `secrets: forbidden`. */
  readonly gaps: readonly string[];
}
