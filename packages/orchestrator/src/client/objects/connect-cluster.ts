import { checkOptions, type OptionNames } from "@sagong/base";
import { callerGlobal, realClock } from "@sagong/base/real";
import { findKubeconfig } from "@sagong/client/rest";
import { type ClusterClient, createClusterClient } from "./cluster-client.ts";

/** Options of `connectCluster()`. */
export interface ConnectClusterOptions {
  /**
   * Path of a kubeconfig. Default: `$KUBECONFIG`, `./.sagong/kubeconfig`, `~/.kube/config`, the
   * pod's service account.
   */
  readonly kubeconfig?: string | undefined;
  /** Context name. Default: the file's current context. */
  readonly context?: string | undefined;
  /** Default namespace of the client. Default: the context's namespace. */
  readonly namespace?: string | undefined;
}

const OPTIONS: OptionNames<ConnectClusterOptions> = {
  kubeconfig: true,
  context: true,
  namespace: true,
};

/**
 * Creates a client from a kubeconfig, or from the pod's service account when running in a pod.
 * Looks for the kubeconfig as kubectl does. The client connects on the first call. Throws
 * `KubeconfigError` if there is no usable kubeconfig, and `TypeError` if an option is misspelt.
 */
export function connectCluster(options: ConnectClusterOptions = {}): ClusterClient {
  checkOptions("connectCluster()", options, OPTIONS);
  const { kubeconfig, context, namespace } = options;
  const config = findKubeconfig({ kubeconfig, context, env: callerGlobal().process.env });
  return createClusterClient(
    { ...config, namespace: namespace ?? config.namespace },
    { clock: realClock(), warn: (text) => process.emitWarning(text, "KubernetesWarning") },
  );
}
