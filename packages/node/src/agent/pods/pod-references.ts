/**
 * Provides everything that a namespace's pods refer to: API objects, tokens, volumes and devices.
 */
import {
  CONFIG_MAPS,
  ifFound,
  isApiError,
  ROOT_CA_NAME,
  RUNTIME_CLASSES,
  SECRETS,
} from "@sagong/api";
import type { ConfigMap, Secret, Service } from "@sagong/api/gen/core-v1";
import { backoffMs, type BackoffPolicy, type Clock, delay, type Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { EventRecorder } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import type { DockerConfig } from "../../images/registry-client/credentials.ts";
import type { NamespacedImageSource } from "../add-ons.ts";
import type { NodeDevices } from "../devices/node-devices.ts";
import { machineCredentials } from "../pod/images/machine-credentials.ts";
import type { PodSources } from "../pod/node-context.ts";
import type { NodeStorage } from "../storage/node-storage.ts";
import type { HostProcessGate } from "./host-process-gate.ts";
import { PodCertificate } from "./pod-certificate.ts";
import type { TokenManager } from "./token-manager.ts";
import type { TrustBundles } from "./trust-bundles.ts";

export interface PodReferencesParts {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborted when the agent closes. */
  readonly signal: AbortSignal;
  readonly tokens: TokenManager;
  readonly trustBundles: TrustBundles;
  readonly events: EventRecorder;
  readonly hostProcesses: HostProcessGate;
  readonly storage: NodeStorage;
  readonly namespacedImages: NamespacedImageSource | undefined;
  readonly devices: NodeDevices;
  readonly services: Informer<Service>;
  /** If undefined, the local user is assumed to have no registry logins. */
  readonly readDockerConfig: (() => Promise<DockerConfig>) | undefined;
}

/**
 * The delays add up to 1.3 seconds in total. Controllers need less than 0.1
 * seconds for a new namespace.
 */
const MISSING_OBJECT_RETRY: BackoffPolicy = { firstMs: 10 };
const MISSING_OBJECT_RETRIES = 7;

export function podReferences(namespace: string, parts: PodReferencesParts): PodSources {
  const { client, clock, logger, signal, tokens, storage, devices, services, readDockerConfig } =
    parts;
  // Each pod's worker has its own sources, so the keys are forgotten with the pod.
  const certificates = new Map<string, PodCertificate>();
  return {
    configMap: (name): Promise<ConfigMap | undefined> => {
      const read = (): Promise<ConfigMap> =>
        client.get(CONFIG_MAPS, { namespace, name }, { signal });
      return ifFound(name === ROOT_CA_NAME ? retryMissingObject(read, { clock, signal }) : read());
    },
    accountToken: (pod, projection) =>
      retryMissingObject(() => tokens.tokenFor(pod, projection, { signal }), {
        clock,
        signal,
      }),
    trustAnchors: (projection) => parts.trustBundles.read(projection, signal),
    podCertificate: (pod, projection, place) => {
      const key = `${pod.metadata.uid}/${place}`;
      const certificate = certificates.getOrInsertComputed(
        key,
        () => new PodCertificate(pod, projection, parts),
      );
      return certificate.read();
    },
    volumeOfClaim: (name) => storage.local.volumeForClaim({ namespace, name }),
    mountCsi: (request) => storage.mountCsi(request),
    mountDevice: (request) => storage.mountDevice(request),
    expandFolder: (pod, name) => storage.expandFolder(pod, { namespace, name }),
    unpackImage: (request) => storage.images.unpack(request),
    requireDevices: (pod) => devices.prepare(pod),
    deviceVariables: (pod, container) => devices.variablesFor(pod, container),
    machineCredentials: async (image) => {
      const read = readDockerConfig;
      return read ? machineCredentials(image, read, logger) : [];
    },
    fetchNamespacedImage: async (name) => parts.namespacedImages?.fetch(name),
    secret: (name): Promise<Secret | undefined> =>
      ifFound(client.get(SECRETS, { namespace, name }, { signal })),
    runtimeHandler: async (name) =>
      (await client.get(RUNTIME_CLASSES, { name }, { signal })).handler,
    judgeHostProcesses: (pod) => parts.hostProcesses.check(pod),
    services: async () => {
      await services.synced();
      return services.list();
    },
  };
}

/**
 * Retries reads of objects that controllers create in every new namespace. The first pod may start
 * before the controllers have created them.
 *
 * Repeats `read` while it rejects with NotFound. Passes on the last rejection when the retries are
 * used up.
 */
async function retryMissingObject<T>(
  read: () => Promise<T>,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<T> {
  for (let failures = 1; failures <= MISSING_OBJECT_RETRIES; failures++) {
    try {
      return await read();
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
    }
    await delay(clock, backoffMs(MISSING_OBJECT_RETRY, failures), signal);
  }
  return read();
}
