/**
 * Explains a refused connection if the kubeconfig belongs to a stopped local cluster from
 * `sagong start`.
 */
import { dirname, resolve } from "node:path";
import { hasCode, shellQuoted } from "@sagong/base";
import { type Io, rewriteCommandHints } from "@sagong/base/terminal";
import { KUBECONFIG_CONTEXT } from "@sagong/client/pki";
import {
  ConnectionError,
  findKubeconfig,
  type Kubeconfig,
  KubeconfigError,
} from "@sagong/client/rest";
import { CommandError } from "@sagong/client/session";
import { isInUse, lastPortOffset, readEnvironmentFile } from "@sagong/orchestrator/parts";

/** Default data directory of `sagong start`. */
const CLUSTER_FOLDER = ".sagong";

/**
 * Returns an error that names the command to start the cluster. Undefined if the cause is
 * different, the server belongs to another cluster, or the cluster is starting or stopping.
 */
export function explainStoppedCluster(
  error: unknown,
  { path, server }: Pick<Kubeconfig, "path" | "server">,
  env: Io["env"] = {},
): CommandError | undefined {
  if (!(error instanceof ConnectionError) || !hasCode(error.cause, "ECONNREFUSED"))
    return undefined;
  if (path === undefined || localClusterServer(path) !== server) return undefined;
  const folder = dirname(path);
  if (isInUse(folder)) return undefined;
  return new CommandError(
    `the cluster in ${folder} is not running: no process listens at ${server}. Start it with: ${rewriteCommandHints(startCommand(folder), env)}`,
  );
}

export function startCommand(folder: string): string {
  const isDefault = resolve(folder) === resolve(CLUSTER_FOLDER);
  const offset = lastPortOffset(folder);
  return [
    "sagong start",
    ...(isDefault ? [] : [`--data-dir ${shellQuoted(folder)}`]),
    ...(offset === 0 ? [] : [`--port-offset ${offset}`]),
  ].join(" ");
}

/**
 * The server of this folder's cluster. Other contexts in the file may belong to other clusters,
 * which `sagong start` cannot start.
 */
export function localClusterServer(kubeconfig: string): string | undefined {
  if (readEnvironmentFile(dirname(kubeconfig))?.["ETCDCTL_ENDPOINTS"] === undefined)
    return undefined;
  try {
    return findKubeconfig({ kubeconfig, context: KUBECONFIG_CONTEXT, env: {} }).server;
  } catch (error) {
    if (error instanceof KubeconfigError) return undefined; // The file has no such context.
    throw error;
  }
}
