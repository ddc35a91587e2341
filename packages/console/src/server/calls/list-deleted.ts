/** Lists deleted objects from the cluster's history. */
import { isApiError } from "@sagong/api";
import { isBuiltInUser } from "@sagong/api/access";
import {
  deletionsOf,
  type ObjectDeletion,
  ObjectError,
  type ServerResource,
} from "@sagong/client/objects";
import type { DeletedObject } from "../../protocol/timeline.ts";
import type { ClusterAccess } from "../cluster-access.ts";

/**
 * Maximum number of deletions to read per type. Controllers also delete objects, for example those
 * of a deleted namespace.
 */
const MAX_READ = 200;

/** Types whose accidental deletion causes an outage. Deleted pods, for example, do not matter. */
const TYPES: readonly string[] = [
  "namespaces",
  "nodes",
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "cronjobs.batch",
  "services",
  "ingresses.networking.k8s.io",
  "configmaps",
  "secrets",
  "persistentvolumeclaims",
];
const MAX_SHOWN = 20;

/**
 * Lists objects that people or their programs have deleted and that do not exist now, latest first. Empty unless the
 * API server is Sagong's, because other servers keep no history.
 */
export async function listDeleted(
  _input: object,
  cluster: ClusterAccess,
): Promise<readonly DeletedObject[]> {
  if (await cluster.isForeign()) return [];
  const found = await Promise.all(
    TYPES.map(async (type): Promise<readonly DeletedObject[]> => {
      const resource = await cluster.resource(type);
      const { kind } = resource;
      const deletions = await readDeletions(cluster, resource);
      return deletions
        .filter(({ user = "" }) => !isBuiltInUser(user))
        .map(({ namespace, name, revision, time = "", user = "somebody" }) => {
          const place = { type, kind, namespace, name };
          return { ...place, revision, atMs: Date.parse(time), author: user };
        });
    }),
  );
  return found
    .flat()
    .toSorted((a, b) => b.revision - a.revision)
    .slice(0, MAX_SHOWN);
}

/**
 * Lists a type's deleted objects that do not exist now, latest first. Empty if the user may not
 * list them, or if the API server is not Sagong's and so keeps no history. If the user may not list
 * all namespaces, only the session's namespace is read.
 */
async function readDeletions(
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
