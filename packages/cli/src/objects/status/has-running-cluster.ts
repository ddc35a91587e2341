/** Decides whether `sagong` alone shows the status instead of the help. */
import { once } from "node:events";
import { connect } from "node:net";
import type { Io } from "@sagong/base/terminal";
import { findKubeconfig, KubeconfigError } from "@sagong/client/rest";

const CONNECT_MS = 1_000;

/**
 * Whether the cluster of `$KUBECONFIG`, or that of this folder, accepts connections. The cluster of
 * `~/.kube/config` does not count: somebody who only asks for help should not contact it.
 */
export async function hasRunningCluster(env: Io["env"]): Promise<boolean> {
  let server: string;
  try {
    ({ server } = findKubeconfig({
      kubeconfig: undefined,
      context: undefined,
      env: { KUBECONFIG: env["KUBECONFIG"] },
    }));
  } catch (error) {
    if (error instanceof KubeconfigError) return false;
    throw error;
  }
  if (!URL.canParse(server)) return false;
  const { hostname, port, protocol } = new URL(server);
  const host = hostname.replaceAll(/^\[|\]$/g, "");
  const socket = connect({ host, port: Number(port || (protocol === "http:" ? 80 : 443)) });
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
    return true;
  } catch {
    return false; // The cluster is stopped or far away. The help is then the better answer.
  } finally {
    socket.destroy();
  }
}
