/** Creates the API aggregation of a server, with its connections to services and its client certificate. */
import type { Clock, Logger, MetricsRegistry, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { KeyPair } from "@sagong/client/pki";
import { AggregatedApis } from "../../aggregation/aggregated-apis.ts";
import type { RemoteApi } from "../../aggregation/remote-api.ts";
import { RemoteClient } from "../../aggregation/remote-client.ts";
import { remoteObjects } from "../../aggregation/remote-objects.ts";
import type { RequestHeaderNames } from "../../authentication/request-headers.ts";
import type { RemoteObjects } from "../../registry/other-servers.ts";
import type { Registry } from "../../registry/registry.ts";
import { connectToService } from "../proxy/connect-to-service.ts";
import { type ForwardedRequest, forwardRequest } from "../proxy/forward-request.ts";

export interface Aggregation {
  /** Must be started when the server listens. */
  readonly apis: AggregatedApis;
  readonly remote: RemoteClient;
  /** Access for Sagong's components. */
  readonly objects: RemoteObjects;
  forward(request: ForwardedRequest, api: RemoteApi): Promise<void>;
}

export interface OpenAggregationDependencies {
  readonly client: ObjectClient;
  readonly registry: Registry;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics?: MetricsRegistry | undefined;
  /**
   * Client certificate and CA for connecting to node agents. The agents forward requests to pods.
   */
  readonly nodeClient: KeyPair & { readonly ca: string };
  /** Client certificate for aggregated servers. */
  readonly proxyClient: KeyPair;
  /** Headers with identity information, which users must not send to aggregated servers. */
  readonly identityHeaders?: RequestHeaderNames | undefined;
}

export function openAggregation(dependencies: OpenAggregationDependencies): Aggregation {
  const { client, registry, clock, random, logger, metrics, nodeClient, proxyClient } =
    dependencies;
  const remote = new RemoteClient({
    clock,
    proxyClient,
    connectToService: (service, signal) =>
      connectToService(service, { registry, random, nodeClient, signal }),
  });
  const { identityHeaders } = dependencies;
  const apis = new AggregatedApis({ client, remote, clock, logger, metrics });
  return {
    remote,
    apis,
    objects: remoteObjects(apis, remote),
    forward: (request, api) => forwardRequest(request, api, { remote, clock, identityHeaders }),
  };
}
