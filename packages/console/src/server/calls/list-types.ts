import { qualifiedResource } from "@sagong/api";
import type { ObjectType } from "../../protocol/calls.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export async function listTypes(
  _input: object,
  cluster: ClusterAccess,
): Promise<readonly ObjectType[]> {
  if (!cluster.hasSession) return [];
  const { resources } = await cluster.refresh();
  return resources.listableResources().map((resource) => ({
    type: qualifiedResource(resource),
    kind: resource.kind,
    group: resource.group,
    isNamespaced: resource.namespaced,
  }));
}
