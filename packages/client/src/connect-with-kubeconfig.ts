/**
 * Creates an `ObjectClient` from a kubeconfig. Used by components that run in their own process.
 */
import { controllerUser } from "@sagong/api/access";
import type { Clock, MetricsRegistry } from "@sagong/base";
import { withClientMetrics } from "./client-metrics.ts";
import { currentCertificate, type ServingKeyPair } from "./current-certificate.ts";
import { createGrpcObjectClient } from "./grpc/grpc-object-client.ts";
import type { ObjectClient } from "./object-client.ts";
import { type Kubeconfig, loadKubeconfig } from "./rest/kubeconfig.ts";
import { RestConnection } from "./rest/rest-connection.ts";
import { RestObjectClient } from "./rest/rest-object-client.ts";

export interface ConnectedClient {
  readonly client: ObjectClient;
  /**
   * Returns a client for a service account in kube-system, over the same connection. Undefined with
   * Kubernetes REST, because the accounts in other clusters may lack rights that Sagong's
   * controllers need.
   */
  readonly clientFor: ((account: string) => ObjectClient) | undefined;
  /** The kubeconfig, whose certificate a component may also use for its server. */
  readonly config: Kubeconfig;
  /**
   * Returns the current certificate and CA from the file. The file is rewritten before they expire.
   * Undefined if the file has no certificate.
   */
  readonly currentCertificate: (() => ServingKeyPair) | undefined;
}

export interface ConnectOptions {
  readonly clock: Clock;
  /** Context of the kubeconfig. Default: its current one. */
  readonly context?: string | undefined;
  /** Registry for metrics of the requests. Default: none. */
  readonly metrics?: MetricsRegistry | undefined;
}

/**
 * Uses gRPC if the file names an object service (see `OBJECTS_EXTENSION`), else Kubernetes REST,
 * which works with any API server. Throws `KubeconfigError`. Connection errors only appear with the
 * first request.
 */
export function connectWithKubeconfig(
  path: string,
  { clock, context, metrics: registry }: ConnectOptions,
): ConnectedClient {
  const load = (): Kubeconfig => loadKubeconfig({ path, context });
  const config = load();
  const { objectServer: endpoint, caData: ca, certData: cert, keyData: key } = config;
  const current = cert && key ? currentCertificate(path, { ca, cert, key }, load) : undefined;
  const measured = (client: ObjectClient): ObjectClient =>
    registry ? withClientMetrics(client, { clock, registry, server: config.server }) : client;
  if (!endpoint || !ca || !cert || !key) {
    const client = new RestObjectClient(
      new RestConnection(config, { currentCertificate: current }),
    );
    return { client: measured(client), clientFor: undefined, config, currentCertificate: current };
  }
  const client = createGrpcObjectClient({ endpoint, tls: { ca, cert, key, current } }, { clock });
  const clientFor = (name: string): ObjectClient =>
    measured(client.actingFor(controllerUser(name).name));
  return { client: measured(client), clientFor, config, currentCertificate: current };
}
