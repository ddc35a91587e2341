/** Decides whether `sagong` alone shows the status instead of the help. */
import { once } from "node:events";
import { connect } from "node:net";
import { addressOf } from "@sagong/base/real";
import type { Io } from "@sagong/base/terminal";
import { findKubeconfig, type Kubeconfig, KubeconfigError } from "@sagong/client/rest";

const CONNECT_MS = 1_000;

/**
 * Whether the cluster of `$KUBECONFIG`, or that of this folder, accepts connections. The cluster of
 * `~/.kube/config` does not count: somebody who only asks for help should not contact it.
 */
export async function hasRunningCluster(env: Io["env"]): Promise<boolean> {
  const namedOnly = { ...env, HOME: undefined, KUBERNETES_SERVICE_HOST: undefined };
  let config: Kubeconfig;
  try {
    config = findKubeconfig({ kubeconfig: undefined, context: undefined, env: namedOnly });
  } catch (error) {
    if (error instanceof KubeconfigError) return false;
    throw error;
  }
  const socket = connect(addressOf(new URL(config.proxyUrl ?? config.server)));
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
    return true;
  } catch {
    return false; // The cluster is stopped or far away. The help is then the better answer.
  } finally {
    socket.destroy();
  }
}
