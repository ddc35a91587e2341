/** Requests to the API server of a data folder's cluster. */
import { join } from "node:path";
import { POD_CHECK_PATH, type PodCheckResult } from "@sagong/api/extensions";
import { startDeadline } from "@sagong/client/objects";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import { loadKubeconfig, RestConnection } from "@sagong/client/rest";
import type { WaitDependencies } from "@sagong/orchestrator/parts";

/** Timeout of a pod check request. Longer than the node's own timeout for the check. */
const POD_CHECK_LIMIT_MS = 70_000;

/** Resolves with the JSON at `path`. Rejects after `limitMs`. */
export async function readFromCluster(
  dataDir: string,
  { path, limitMs }: { readonly path: string; readonly limitMs: number },
  { clock, signal }: WaitDependencies,
): Promise<unknown> {
  const kubeconfig = join(dataDir, "kubeconfig");
  using connection = new RestConnection(
    loadKubeconfig({ path: kubeconfig, context: KUBECONFIG_CONTEXT, isUntrusted: true }),
  );
  using limit = startDeadline(clock, { ms: limitMs, signal });
  try {
    return await connection.json({ method: "GET", path, signal: limit.signal });
  } catch (cause) {
    throw limit.hasPassed() ? new Error(`no answer within ${limitMs / 1_000} s`, { cause }) : cause;
  }
}

/** Resolves with a node's last pod check, or with a new pod check. */
export async function requestPodCheck(
  dataDir: string,
  { node, isFresh }: { readonly node: string; readonly isFresh: boolean },
  waiting: WaitDependencies,
): Promise<PodCheckResult> {
  const path = `/api/v1/nodes/${encodeURIComponent(node)}/proxy/${POD_CHECK_PATH}?fresh=${isFresh}`;
  // Only our agents serve this path.
  return (await readFromCluster(
    dataDir,
    { path, limitMs: POD_CHECK_LIMIT_MS },
    waiting,
  )) as PodCheckResult;
}
