import { isApiError } from "@sagong/api";
import type { ApiCalls } from "@sagong/client/objects";
import type { ClusterSummary } from "../../protocol/calls.ts";
import type { ClusterAccess } from "../cluster-access.ts";

export async function describeCluster(
  _input: object,
  cluster: ClusterAccess,
): Promise<ClusterSummary> {
  if (!cluster.hasSession) return { server: "", version: "", namespace: "" };
  const { session, server } = cluster;
  const { calls, namespace } = session;
  const [version, user, isForeign] = await Promise.all([
    calls.json({ method: "GET", path: "/version" }) as Promise<{ readonly gitVersion?: string }>,
    userOf(calls),
    cluster.isForeign(),
  ]);
  return { server, version: version.gitVersion ?? "", user, namespace, isForeign };
}

interface SelfSubjectReview {
  readonly status?: { readonly userInfo?: { readonly username?: string } };
}

/** Undefined with API servers before 1.28, which do not answer this question. */
async function userOf(calls: ApiCalls): Promise<string | undefined> {
  const [apiVersion, kind] = ["authentication.k8s.io/v1", "SelfSubjectReview"];
  const path = `/apis/${apiVersion}/selfsubjectreviews`;
  try {
    const body = { apiVersion, kind };
    const review = (await calls.json({ method: "POST", path, body })) as SelfSubjectReview; // Kubernetes' type.
    return review.status?.userInfo?.username;
  } catch (error) {
    if (isApiError(error, "NotFound", "Forbidden")) return undefined;
    throw error;
  }
}
