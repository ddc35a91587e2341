/**
 * The part of the past that a user may read. Rights in a namespace begin with that namespace: an
 * earlier one with the same name may have belonged to others. Its past needs the same right in the
 * whole cluster.
 */
import { type ApiError, forbidden } from "@sagong/api/api-status";
import { NAMESPACE } from "@sagong/api/kinds/core/namespace";
import type { Verb } from "@sagong/api/kinds/kind-definition";
import type { Past } from "../history/past.js";
import { objectKey } from "../storage/key-path.js";
import { accessOf } from "./authorize.js";
import type { ResourceCall } from "./resource-request.js";

/** The first revision that the user may read. 0 if there is no limit. */
export async function visibleSince(call: ResourceCall, verb: Verb, past: Past): Promise<number> {
  const { request, info, url, user, server } = call;
  if (info.namespace === undefined) return 0;
  const everywhere = { ...accessOf(request, { info, url, verb }), namespace: undefined };
  const { verdict } = await server.registry.authorizer.decide(user, everywhere);
  if (verdict === "allow") return 0;
  return (await past.createdAt(namespaceKey(call))) ?? Infinity;
}

/**
 * For a revision that the user may not read. Rejects with `ApiError` Forbidden if an earlier
 * namespace existed then. Otherwise there was nothing to see.
 */
export async function refuseEarlierNamespace(
  call: ResourceCall,
  past: Past,
  revision: number,
): Promise<void> {
  if (await past.get(namespaceKey(call), revision)) throw earlierNamespace(call);
}

function earlierNamespace({ info, user }: ResourceCall): ApiError {
  return forbidden(
    `at that time ${JSON.stringify(info.namespace)} was another namespace, which was deleted: User ${JSON.stringify(user.name)} needs rights in the whole cluster to read its past`,
  );
}

function namespaceKey({ info }: ResourceCall): string {
  return objectKey(NAMESPACE, { name: info.namespace ?? "" });
}
