/** The object service on a real socket, with a registry in memory and certificates for clients. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ADMIN_ACCESS } from "@sagong/api/access/union-authorizer";
import { MAX_CALL_BYTES } from "@sagong/api/limits";
import { createObjectService } from "@sagong/apiserver/object-service/object-service";
import { AuthorizedClient } from "@sagong/apiserver/registry/authorized-client";
import { type Clock, silentLogger } from "@sagong/base";
import { createGrpcObjectClient } from "@sagong/client/grpc/grpc-object-client";
import type { ObjectClient } from "@sagong/client/object-client";
import { type ClusterPki, openPki } from "@sagong/client/pki/pki";
import { createServer, type RpcServer, type ServiceImplementation } from "@sagong/rpc";
import { type MemoryCluster, openMemoryCluster } from "./memory-cluster.js";

export interface ObjectServiceCluster extends MemoryCluster {
  readonly pki: ClusterPki;
  readonly url: string;
  readonly service: ServiceImplementation;
  /** A client whose certificate has this subject. */
  clientOf(commonName: string, organization: string): Promise<ObjectClient>;
  /** Stops the service, but keeps the registry. */
  stop(graceMs?: number): Promise<void>;
  /** Starts the service again on the same port. */
  restart(): Promise<void>;
}

const HOST = "127.0.0.1";

export async function openObjectServiceCluster({
  clock,
}: {
  readonly clock: Clock;
}): Promise<ObjectServiceCluster> {
  const cluster = await openMemoryCluster({ clock });
  const dir = mkdtempSync(join(tmpdir(), "sagong-object-service-"));
  const pki = await openPki(dir, { clock });
  const service = createObjectService(
    {
      clientFor: (user) =>
        new AuthorizedClient(cluster.client, {
          user,
          authorizer: ADMIN_ACCESS,
          catalogue: cluster.registry.catalogue,
        }),
    },
    { logger: silentLogger },
  );
  const open = (): RpcServer =>
    createServer({
      services: [service],
      tls: { ...pki.apiServer, clientCa: pki.ca },
      maxRequestBytes: MAX_CALL_BYTES,
    });
  let server = open();
  const { port } = await server.listen({ host: HOST, port: 0 });
  const url = `https://${HOST}:${port}`;
  const clients: ObjectClient[] = [];
  return {
    ...cluster,
    pki,
    url,
    service,
    clientOf: async (commonName, organization) => {
      const name = `client-${clients.length}`;
      const pair = await pki.clientCertificate(name, { commonName, organization });
      const client = createGrpcObjectClient(
        { endpoint: url, tls: { ca: pki.ca, ...pair } },
        { clock },
      );
      clients.push(client);
      return client;
    },
    stop: (graceMs) => server.close(graceMs),
    restart: async () => {
      server = open();
      await server.listen({ host: HOST, port });
    },
    close: async () => {
      for (const client of clients) await client.close();
      await server.close();
      await cluster.close();
      rmSync(dir, { recursive: true });
    },
  };
}
