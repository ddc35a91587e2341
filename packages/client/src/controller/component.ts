/**
 * Common dependencies of components that work through the API server, and the interface to stop
 * them.
 */
import type { Clock, Logger, MetricsRegistry, Random } from "@sagong/base";
import type { ObjectClient } from "../object-client.ts";

export interface ComponentDependencies {
  /** Default: informers keep only the fields that trim-pod.ts names. */
  readonly keepsWholePods?: boolean | undefined;
  readonly client: ObjectClient;
  /**
   * Returns a client for the given service account in kube-system. Default: `client` is used for
   * everything.
   */
  readonly clientFor?: ((account: string) => ObjectClient) | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Registry for the component's metrics. Default: no metrics. */
  readonly metrics?: MetricsRegistry | undefined;
}

export interface RunningComponent {
  close(): Promise<void>;
}
