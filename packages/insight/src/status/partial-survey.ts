/** Explains some of the objects that look unhealthy, if there are too many pods for a whole survey. */
import {
  DAEMON_SETS,
  DEPLOYMENTS,
  ifFound,
  isApiError,
  JOBS,
  type KubeObject,
  NODES,
  PERSISTENT_VOLUME_CLAIMS,
  qualifiedResource,
  type Resource,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import { Inquiry } from "../inquiry/inquiry.ts";
import type { InquirySession } from "../inquiry/inquiry-session.ts";
import { isUnhealthy, stateRank } from "../state/row-state.ts";
import type { Answer } from "../why/answer.ts";
import { stateOf } from "./object-state.ts";

/** In a large cluster, only these kinds are checked. Causes come before their effects. */
const MAIN_KINDS: readonly Resource[] = [
  NODES,
  DEPLOYMENTS,
  STATEFUL_SETS,
  DAEMON_SETS,
  JOBS,
  PERSISTENT_VOLUME_CLAIMS,
];
/** Number of objects that are explained in a large cluster. */
const MAX_EXPLAINED = 5;

interface PartialQuery {
  readonly namespace: string | undefined;
  readonly pods: number;
  /** Called before each explanation. An error ends the survey. */
  readonly checkWanted: (() => void) | undefined;
}

export async function explainUnhealthy(
  session: InquirySession,
  { namespace, pods, checkWanted }: PartialQuery,
): Promise<{ readonly answers: readonly Answer[]; readonly unseen: readonly string[] }> {
  const refused: string[] = [];
  const lists = MAIN_KINDS.map(async (resource) =>
    (await listVisible(session, resource, namespace, refused)).map((object) => ({
      resource,
      object,
    })),
  );
  const unhealthy = (await Promise.all(lists))
    .flat()
    .filter(({ object }) => isUnhealthy(stateOf(object)))
    .toSorted((a, b) => stateRank(stateOf(a.object)) - stateRank(stateOf(b.object)));
  const answers: Answer[] = [];
  for (const { resource, object } of unhealthy.slice(0, MAX_EXPLAINED)) {
    checkWanted?.();
    // An inquiry keeps what it has read, so each object gets its own.
    const served = session.resources.find(qualifiedResource(resource));
    const found = await ifFound(new Inquiry(session).why(served, object.metadata));
    if (found) answers.push(found.answer);
  }
  const more = unhealthy.length - MAX_EXPLAINED;
  const advice = namespace === undefined ? "; choose a namespace" : "";
  const unseen = [
    `single pods, and all that looks healthy: ${pods} pods are too many${advice}`,
    ...(more > 0 ? [`${more} more objects that look unhealthy`] : []),
    ...refused.toSorted(),
  ];
  return { answers, unseen };
}

/**
 * Lists objects with their `kind` and `apiVersion`. Empty if the user may not read them, or if the
 * server does not have the kind. A refusal is added to `refused`.
 */
export async function listVisible<T extends KubeObject>(
  { calls }: ObjectSession,
  resource: Resource<T>,
  namespace: string | undefined,
  refused: string[] = [],
): Promise<readonly Stored<T>[]> {
  if (namespace !== undefined && !resource.namespaced) return [];
  try {
    const { items } = await calls.list(resource, { namespace });
    return items as readonly Stored<T>[]; // The list is of this resource.
  } catch (error) {
    if (isApiError(error, "Forbidden")) refused.push(`the ${resource.resource}: forbidden`);
    // For an unknown API group, kube-apiserver sends plain text, which has no reason.
    if (isApiError(error) && (error.code === 403 || error.code === 404)) return [];
    throw error;
  }
}
