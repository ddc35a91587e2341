/** Serves the object service with mutual TLS. Connections without a certificate of the cluster are refused. */
import { MAX_CALL_BYTES } from "@sagong/api/limits";
import { type Clock, hostAndPort, type Logger } from "@sagong/base";
import type { ClusterPki, KeyPair } from "@sagong/client/pki";
import { createHealthService, createServer, type VerifiedPeer } from "@sagong/rpc";
import type { Turns } from "../limits/turns.ts";
import {
  createObjectService,
  type ObjectServiceOptions,
} from "../object-service/object-service.ts";
import type { StartApiServerOptions } from "./api-server-options.ts";

export interface RunningObjectService {
  readonly url: string;
  close(): Promise<void>;
}

/** Undefined if no port is configured. */
export async function serveObjectService(
  backEnd: ObjectServiceOptions,
  options: Pick<StartApiServerOptions, "bindAddress" | "objectHost" | "objectPort" | "transport">,
  dependencies: {
    readonly pki: ClusterPki;
    readonly current: () => KeyPair;
    readonly isRevoked: (serialNumber: string) => boolean;
    readonly clock: Clock;
    readonly logger: Logger;
    readonly turns: Turns;
  },
): Promise<RunningObjectService | undefined> {
  const { objectPort, objectHost = options.bindAddress } = options;
  if (objectPort === undefined) return undefined;
  const { pki, current, isRevoked, clock, logger, turns } = dependencies;
  const service = createObjectService(backEnd, { logger, turns });
  // Components use a renewed certificate only for a new connection. So the old one is closed,
  // where the REST API would answer 401.
  const refusalOf = ({ certificate }: VerifiedPeer): string | undefined => {
    if (clock.wallMs() > certificate.validToDate.getTime()) return "its certificate has expired";
    return isRevoked(certificate.serialNumber) ? "its certificate is revoked" : undefined;
  };
  const server = createServer({
    transport: options.transport,
    services: [service, createHealthService(() => true, { clock })],
    tls: { ...pki.apiServer, current, clientCa: pki.ca, refusalOf, repeatsRefusal: true },
    maxRequestBytes: MAX_CALL_BYTES,
  });
  const { host, port } = await server.listen({ host: objectHost, port: objectPort });
  const url = `https://${hostAndPort(host, port)}`;
  logger.info("object service is listening", { url });
  return { url, close: () => server.close() };
}
