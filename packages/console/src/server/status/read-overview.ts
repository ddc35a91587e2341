/** The calls of the overview page. */
import { type ClusterUsage, ObjectError, readClusterUsage } from "@sagong/client/objects";
import { type ClusterStatus, type LatestChange, readLatestChanges } from "@sagong/insight/status";
import type { OverviewQuery } from "../../protocol/calls.ts";
import type { ClusterAccess } from "../cluster-access.ts";

const CHANGES = 7;

export async function readStatus(
  query: OverviewQuery,
  cluster: ClusterAccess,
  signal: AbortSignal,
): Promise<ClusterStatus> {
  return (await cluster.statuses.read(namespaceOf(query), signal)).status;
}

export function readMachineUsage(
  _input: object,
  { session }: ClusterAccess,
): Promise<ClusterUsage> {
  return readClusterUsage(session.calls);
}

export async function listLatestChanges(
  query: OverviewQuery,
  { session }: ClusterAccess,
): Promise<{ readonly changes: readonly LatestChange[] | undefined }> {
  const namespace = namespaceOf(query);
  return { changes: await readLatestChanges(session, { namespace, limit: CHANGES }) };
}

function namespaceOf({ namespace }: OverviewQuery): string | undefined {
  if (namespace === undefined || typeof namespace === "string") return namespace;
  throw new ObjectError("namespace: expected a name");
}
