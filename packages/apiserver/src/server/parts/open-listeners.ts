/** Opens the ports of a server: the HTTPS API, and the object service for Sagong's components. */
import { hostAndPort } from "@sagong/base";
import { followRevocations, readSharedKeys } from "@sagong/client/pki";
import type { EtcdClient } from "@sagong/kv/client";
import { ComponentMetrics } from "../../object-service/component-metrics.ts";
import { ApiServer } from "../api-server.ts";
import type { StartApiServerOptions } from "../api-server-options.ts";
import type { KeySharing } from "../join-control-plane.ts";
import { serveObjectService } from "../serve-object-service.ts";
import type { ApiServerDependencies } from "../server-parts.ts";
import type { PartDependencies } from "./closers.ts";
import type { InProcessClients } from "./in-process-clients.ts";
import { type ServerCertificates, addTrustedCa } from "./open-certificates.ts";
import type { ServerNetwork } from "./server-network.ts";

export interface ListenerDependencies
  extends PartDependencies, Omit<ApiServerDependencies, "isStoreReady" | "metrics"> {
  readonly store: EtcdClient;
  readonly certificates: ServerCertificates;
  /** All CAs that may sign client certificates, in PEM. */
  readonly trustedCa: string;
  /** Clients for the requests to the object service. */
  readonly clients: InProcessClients;
}

export interface Listeners {
  readonly port: number;
  readonly url: string;
  /** Undefined if there is no object service. */
  readonly objectUrl: string | undefined;
}

const READY_TIMEOUT_MS = 2_000;

/** Rejects if a port is in use. */
export async function openListeners(
  options: StartApiServerOptions,
  network: ServerNetwork,
  dependencies: ListenerDependencies,
): Promise<Listeners> {
  const { bindAddress: host, pkiDir } = options;
  const { store, certificates, trustedCa, clients, clock, logger, opened } = dependencies;
  const { pki, current } = certificates;
  const serving = addTrustedCa(trustedCa, certificates, options.servingCertificate);
  const isRevoked = followRevocations(pkiDir, { clock });
  const server = await ApiServer.listen(
    {
      host,
      secondHost: network.second,
      advertised: network.advertised,
      port: options.securePort,
      extraPort: options.extraSecurePort,
      tls: { ...serving(), ca: trustedCa, current: serving },
      tlsMinVersion: options.tlsMinVersion,
      version: options.version,
      emulatedVersion: options.emulatedVersion,
      flags: options.flags,
      transport: options.transport,
      limits: options.limits,
      requestTimeoutMs: options.requestTimeoutMs,
    },
    {
      agentActions: options.addOns?.agentActions,
      ...dependencies,
      isRevoked,
      isStoreReady: () => isReady(store),
      keySharing: options.sharesKeys === true ? createKeySharing(options, store) : undefined,
    },
  );
  const objects = serveObjectService(
    {
      clientFor: (sender, metadata) => clients.clientOf(sender, metadata),
      storedBytesOf: (resource, key) => dependencies.registry.storedBytesOf(resource, key),
      metrics: new ComponentMetrics(dependencies.metrics, dependencies.registry.catalogue),
    },
    options,
    {
      pki,
      current,
      isRevoked,
      clock,
      logger,
      turns: dependencies,
    },
  );
  const closeObjects = (): unknown =>
    objects.then(
      (served) => served?.close(),
      () => {}, // The start has already failed with this error.
    );
  opened.add(() => Promise.all([server.close(), closeObjects()]));
  const objectUrl = (await objects)?.url;
  return { port: server.port, url: `https://${hostAndPort(host, server.port)}`, objectUrl };
}

function createKeySharing(
  { pkiDir, readSharedFlags }: StartApiServerOptions,
  store: EtcdClient,
): KeySharing {
  return {
    secrets: async () => {
      const { members } = await store.memberList();
      const storeEndpoints = members.flatMap(({ clientUrls }) => clientUrls);
      const apiServerArgs = await readSharedFlags?.();
      return { keys: readSharedKeys(pkiDir), storeEndpoints, apiServerArgs };
    },
  };
}

async function isReady(store: EtcdClient): Promise<boolean> {
  try {
    await store.range(
      { key: new TextEncoder().encode("/registry/health") },
      { timeoutMs: READY_TIMEOUT_MS },
    );
    return true;
  } catch {
    return false; // Any error means that the store does not answer.
  }
}
