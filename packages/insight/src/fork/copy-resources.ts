/** Lists resources as far as the user may read them, in the versions that the server has. */
import {
  type ApiError,
  apiVersionOf,
  isApiError,
  type KubeObject,
  PODS,
  type Resource,
} from "@sagong/api";
import type { ObjectSession } from "@sagong/client/objects";
import type { CopiedObjects, CopiedResources } from "./copy-cluster.ts";

export const OTHER_NAMESPACES = "objects of other namespaces";

/** Earlier versions whose kinds have the same fields as in v1. */
const LIKE_V1 = /^(?:admissionregistration\.k8s\.io\/.*|resource\.k8s\.io\/v1beta2)$/;

/** The version in which a fork stores the objects of a server's resource. */
export function toForkVersion(resource: Resource): Resource {
  const isLikeV1 = LIKE_V1.test(apiVersionOf(resource)) || resource.kind === "ServiceCIDR";
  return isLikeV1 ? { ...resource, version: "v1" } : resource;
}

/** Falls back to `namespaces` if a cluster-wide list is refused. Rejects if pods are refused there, too. */
export async function copyResources(
  session: ObjectSession,
  resources: readonly Resource[],
  namespaces: readonly string[],
): Promise<CopiedResources> {
  const objects: CopiedObjects[] = [];
  const unseen = new Set<string>();
  const incompatible: string[] = [];
  const listable = session.resources.listableResources();
  // One resource after the other, because each list may be large.
  for (const resource of resources) {
    const served =
      session.resources.byKind(apiVersionOf(resource), resource.kind) ??
      listable.find(({ group, kind }) => group === resource.group && kind === resource.kind);
    const listed = served && (await listReadable(session, served, namespaces));
    if (listed?.kind === "refused" && resource === PODS) throw listed.error;
    if (listed?.kind === "refused") unseen.add(resource.resource);
    if (listed?.kind === "some") unseen.add(OTHER_NAMESPACES);
    const items = !listed || listed.kind === "refused" ? [] : listed.items;
    const isUsable = served && toForkVersion(served).version === resource.version;
    if (!isUsable && items.length > 0)
      incompatible.push(`${resource.resource} in ${served?.version}`);
    objects.push({
      resource,
      items: isUsable ? items : [],
      namespaces: listed?.kind === "some" ? namespaces : undefined,
    });
  }
  return { objects, unseen: [...unseen], incompatible };
}

type ListResult =
  | { readonly kind: "all" | "some"; readonly items: readonly KubeObject[] }
  | { readonly kind: "refused"; readonly error: ApiError };

async function listReadable(
  { calls }: ObjectSession,
  resource: Resource,
  namespaces: readonly string[],
): Promise<ListResult> {
  const list = async (namespace?: string): Promise<ListResult> => {
    try {
      return {
        kind: "all",
        items: (await calls.list(resource, { namespace, withoutFieldSets: true })).items,
      };
    } catch (error) {
      if (!isApiError(error, "Forbidden", "NotFound")) throw error;
      return { kind: "refused", error };
    }
  };
  const whole = await list();
  if (whole.kind !== "refused" || !resource.namespaced) return whole;
  const parts = await Promise.all(namespaces.map(list));
  const items = parts.flatMap((part) => (part.kind === "refused" ? [] : part.items));
  return parts.find(({ kind }) => kind === "refused") ?? { kind: "some", items };
}
