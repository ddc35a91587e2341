/** Creates the API aggregation of a server, with its connections to services and its client certificate. */
import type { Clock, Logger, MetricsRegistry, Random } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { KeyPair } from "@sagong/client/pki";
import type { RequestHeaderNames } from "../authentication/request-headers.js";
import type { Registry } from "../registry/registry.js";
import { connectToService } from "../webhook/connect-to-service.js";
import { AggregatedApis } from "./aggregated-apis.js";
import { type ForwardedRequest, forwardRequest } from "./forward-request.js";
import type { RemoteApi } from "./remote-api.js";
import { RemoteClient } from "./remote-client.js";
import { type RemoteObjects, remoteObjects } from "./remote-objects.js";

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
  /** Client certificate and CA for requests to node agents, which forward them to pods. */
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
