import { ObjectError } from "@sagong/client/objects";
import type { SearchQuery, SearchResult } from "../../protocol/search.ts";
import type { ClusterAccess } from "../cluster-access.ts";

const MAX_TEXT_LENGTH = 400;

export async function searchObjects(
  query: SearchQuery,
  cluster: ClusterAccess,
): Promise<SearchResult> {
  const { text, types = [] } = query;
  if (typeof text !== "string" || text.length > MAX_TEXT_LENGTH) {
    throw new ObjectError(`text: expected a string of at most ${MAX_TEXT_LENGTH} characters`);
  }
  if (!Array.isArray(types)) throw new ObjectError("types: expected a list of types");
  return cluster.names.search(query, cluster.session);
}
