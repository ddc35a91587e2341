import { isApiError } from "@sagong/api";
import {
  deletionsOf,
  type ObjectDeletion,
  ObjectError,
  type ServerResource,
} from "@sagong/client/objects";
import type { ClusterAccess } from "../cluster-access.js";

/** Per type. Controllers delete objects, too, for example those of a deleted namespace. */
const MAX_READ = 200;

/**
 * Deleted objects of a type that do not exist now, latest first. Empty without the right to list
 * them, and for other API servers than Sagong's, which keep no history. A user who may not list them
 * in all namespaces gets those of the session's.
 */
export async function readDeletions(
  cluster: ClusterAccess,
  resource: ServerResource,
  namespace?: string,
): Promise<readonly ObjectDeletion[]> {
  const { session } = cluster;
  try {
    return await deletionsOf(session.calls, resource, { namespace, limit: MAX_READ });
  } catch (error) {
    if (isApiError(error, "Forbidden") && resource.namespaced && namespace === undefined) {
      return readDeletions(cluster, resource, session.namespace);
    }
    if (error instanceof ObjectError || isApiError(error, "Forbidden")) return [];
    throw error;
  }
}
