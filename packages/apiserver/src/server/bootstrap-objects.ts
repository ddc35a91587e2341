/**
 * Creates the objects that every cluster has: namespaces, system priority classes, storage classes,
 * roles and bindings, the service `kubernetes` with its endpoints, and the range of service IPs.
 * They are created as soon as the store accepts writes, and again if someone deletes them. Also
 * repairs what a crashed server has left incomplete.
 */
import {
  CONFIG_MAPS,
  ifFound,
  ignoreApiError,
  type KubeObject,
  kubernetesServiceIp,
  NAMESPACES,
  PRIORITY_CLASSES,
  type Resource,
  type ResourceCatalogue,
  type ServiceRanges,
  SERVICES,
  STORAGE_CLASSES,
} from "@sagong/api";
import type { Service } from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import { defaultClassOf, SYSTEM_PRIORITY_CLASSES } from "@sagong/api/kinds";
import { LOCAL_PROVISIONER } from "@sagong/api/types";
import { type Clock, errorText, type Logger, sleep, untilNextPeriod } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { ApiServerAddOns } from "../admission/add-ons.ts";
import { dayText } from "../authentication/service-account-secret-token.ts";
import type { OpenedFairness } from "../fairness/open-fairness.ts";
import { ServiceRangeRepair } from "../registry/repair-service-ranges.ts";
import type { Storage } from "../storage/storage.ts";
import type { PlainSettings } from "./api-server-options.ts";
import { registerApiServices } from "./api-services.ts";
import { ensureDefaultRoles } from "./ensure-default-roles.ts";
import { type ExtensionAuthentication, publishAuthentication } from "./extension-authentication.ts";
import { type ServerAddress, ServerEndpoints } from "./server-endpoints.ts";
import { ensureServiceCidr } from "./service-cidr.ts";

export interface BootstrapDependencies {
  readonly client: ObjectClient;
  readonly storage: Storage;
  readonly catalogue: ResourceCatalogue;
  /** Returns a text that changes with the objects that are checked here. Undefined means unknown. */
  readonly readVersions: () => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly server: ServerAddress;
  readonly ranges: ServiceRanges;
  readonly plain?: PlainSettings | undefined;
  readonly addOns?: ApiServerAddOns | undefined;
  /** Creates flow schemas and priority levels. Undefined if they have no effect. */
  readonly keepFairness?: OpenedFairness["keep"] | undefined;
  /** Published for aggregated API servers. Undefined: nothing is published. */
  readonly authentication?: ExtensionAuthentication | undefined;
}

/** The steps that health checks report. */
export type BootstrapStep =
  | "endpoints"
  | "authentication"
  | "service-ranges"
  | "roles"
  | "api-services";

const NAMESPACE_NAMES = ["default", "kube-system", "kube-public", "kube-node-lease"];
const RETRY_MS = 500;
/**
 * The interval between checks for deleted objects. kube-apiserver uses the same interval for its
 * own service.
 */
const REPAIR_MS = 10_000;
/** The interval between repairs of services' addresses and node ports, as in kube-apiserver. */
const RANGES_INTERVAL_MS = 180_000;
/** Less urgent work waits this long after the start, because the server is busy then. */
const SETTLING_MS = 1_000;
const LEAVE_LIMIT_MS = 1_000;
/** API groups of the objects that are created after that wait. */
const LATE_GROUPS: ReadonlySet<string> = new Set([
  "rbac.authorization.k8s.io",
  "apiregistration.k8s.io",
  "flowcontrol.apiserver.k8s.io",
]);

export class BootstrapObjects {
  readonly #dependencies: BootstrapDependencies;
  readonly #endpoints: ServerEndpoints;
  readonly #ranges: ServiceRangeRepair;
  #rangesRepairedMs = -Infinity;
  /** The versions and the client CA at the start of the last complete check. */
  #checked: string | undefined;
  #hasStorageClass = false;
  readonly #finished = new Set<BootstrapStep>();
  #hasLateObjects = false;
  #creatingLateObjects: Promise<void> | undefined;
  readonly #closing = new AbortController();
  readonly #done: Promise<void>;
  #resolveCreated: () => void = () => {};
  /** Resolves when all objects have been created. Never resolves if the server closes first. */
  readonly made: Promise<void> = new Promise((resolve) => {
    this.#resolveCreated = resolve;
  });

  constructor(dependencies: BootstrapDependencies) {
    this.#dependencies = dependencies;
    this.#endpoints = new ServerEndpoints(dependencies.server, dependencies);
    this.#ranges = new ServiceRangeRepair(dependencies.storage);
    this.#done = this.#run();
  }

  /**
   * Creates the first objects of an API group at once, if they are still missing. A test suite
   * expects them as soon as the server is ready. Returns undefined if they exist.
   */
  completeGroup(group: string): Promise<void> | undefined {
    return LATE_GROUPS.has(group) ? this.complete() : undefined;
  }

  /** Does the same for all API groups. */
  complete(): Promise<void> | undefined {
    return this.#hasLateObjects ? undefined : this.#ensureLateObjects();
  }

  /** Whether the step has succeeded at least once. */
  hasFinished(step: BootstrapStep): boolean {
    return this.#finished.has(step);
  }

  async close(): Promise<void> {
    this.#closing.abort(new Error("closed"));
    await this.#done;
    const { clock, logger } = this.#dependencies;
    const left = this.#endpoints.leave().catch((error: unknown) => {
      logger.debug("the server's address was not removed", { error: errorText(error) });
    });
    // If the store does not answer, the key expires by itself.
    const limit = new AbortController();
    await Promise.race([left, sleep(clock, LEAVE_LIMIT_MS, limit.signal)]);
    limit.abort(); // Otherwise the timer would keep the process alive.
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#dependencies;
    const { signal } = this.#closing;
    for (let round = 1; !signal.aborted; round++) {
      let nextMs: number;
      try {
        if (this.#hasLateObjects) await this.#checkChanged();
        else await this.#checkAll({ withLate: round > 1 });
        nextMs = round === 1 ? SETTLING_MS : untilNextPeriod(clock, REPAIR_MS);
      } catch (error) {
        logger.debug("bootstrap objects are being retried", { error: errorText(error) });
        nextMs = RETRY_MS;
      }
      await sleep(clock, nextMs, signal);
    }
  }

  /** An idle server reads its objects only as often as it repairs the ranges. */
  async #checkChanged(): Promise<void> {
    const { clock, readVersions, authentication } = this.#dependencies;
    const versions = readVersions();
    const current = versions && `${versions} ${authentication?.clientCa}`;
    const isDue = clock.monotonicMs() - this.#rangesRepairedMs >= RANGES_INTERVAL_MS;
    if (current && current === this.#checked && !isDue)
      return this.#endpoints.renew({ areUnchanged: true });
    await this.#checkAll({ withLate: true });
    this.#checked = current;
  }

  async #checkAll({ withLate }: { readonly withLate: boolean }): Promise<void> {
    const { clock, client, plain, authentication } = this.#dependencies;
    await this.#ensureObjects();
    if (!plain) this.#resolveCreated();
    await this.#endpoints.renew();
    this.#finished.add("endpoints");
    await this.#ensureTokenTracking();
    if (!plain) await this.#ensureStorageClass();
    await ensureServiceCidr(this.#dependencies);
    if (authentication) await publishAuthentication(client, authentication, clock.wallMs());
    this.#finished.add("authentication");
    this.#resolveCreated();
    await this.#repairRanges();
    this.#finished.add("service-ranges");
    if (withLate) await this.#ensureLateObjects();
  }

  /** Concurrent callers share one run. */
  #ensureLateObjects(): Promise<void> {
    const { client, catalogue, clock, keepFairness } = this.#dependencies;
    const create = async (): Promise<void> => {
      await this.#ensureDefaultRoles();
      await registerApiServices(client, catalogue);
      this.#finished.add("api-services");
      await keepFairness?.(client, clock.wallMs());
      this.#hasLateObjects = true;
    };
    this.#creatingLateObjects ??= create().finally(() => (this.#creatingLateObjects = undefined));
    return this.#creatingLateObjects;
  }

  async #ensureObjects(): Promise<void> {
    const { client, server, ranges } = this.#dependencies;
    const namespaces = NAMESPACE_NAMES.map((name) => ({ metadata: { name } }));
    await Promise.all([
      ...namespaces.map((one) => createIfMissing(client, NAMESPACES, one)),
      ...SYSTEM_PRIORITY_CLASSES.map((one) => createIfMissing(client, PRIORITY_CLASSES, one)),
    ]);
    await createIfMissing(
      client,
      SERVICES,
      kubernetesService(server.port, kubernetesServiceIp(ranges)),
    );
  }

  /** Runs only once per start, so that users can replace the default storage class. */
  async #ensureStorageClass(): Promise<void> {
    if (this.#hasStorageClass) return;
    const { client } = this.#dependencies;
    const { items } = await client.list(STORAGE_CLASSES);
    const missing = CLASS_NAMES.filter(
      (one) => !items.some(({ metadata }) => metadata.name === one),
    );
    const hasDefault = defaultClassOf(items) !== undefined;
    for (const [i, name] of missing.entries())
      await createIfMissing(
        client,
        STORAGE_CLASSES,
        localStorageClass(name, { isDefault: i === 0 && !hasDefault }),
      );
    this.#hasStorageClass = true;
  }

  /**
   * Stores the default roles, once per start. Until then, they apply from memory. Later changes by
   * admins are kept. Storing them earlier (150 writes) would delay a new cluster's nodes by 0.1 to
   * 0.2 s.
   */
  async #ensureDefaultRoles(): Promise<void> {
    if (this.hasFinished("roles")) return;
    await ensureDefaultRoles(this.#dependencies.client, this.#dependencies);
    this.#finished.add("roles");
  }

  /**
   * Publishes the date since which the use of secret-based tokens is tracked.
   * kube-controller-manager reads it before it removes unused tokens.
   */
  async #ensureTokenTracking(): Promise<void> {
    const { client, clock } = this.#dependencies;
    const metadata = {
      namespace: "kube-system",
      name: "kube-apiserver-legacy-service-account-token-tracking",
    };
    await createIfMissing(client, CONFIG_MAPS, {
      metadata,
      data: { since: dayText(clock.wallMs()) },
    });
  }

  async #repairRanges(): Promise<void> {
    const nowMs = this.#dependencies.clock.monotonicMs();
    if (nowMs - this.#rangesRepairedMs < RANGES_INTERVAL_MS) return;
    await this.#ranges.run();
    this.#rangesRepairedMs = nowMs;
  }
}

/** `standard` is the class name in kind and minikube. Manifests written for them work unchanged. */
const CLASS_NAMES = ["local", "standard"];

/** A storage class whose volumes are folders on the nodes. */
function localStorageClass(
  name: string,
  { isDefault }: { readonly isDefault: boolean },
): StorageClass {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  return {
    metadata: { name, ...(isDefault ? { annotations } : {}) },
    provisioner: LOCAL_PROVISIONER,
    reclaimPolicy: "Delete",
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: true,
  };
}

async function createIfMissing<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  object: T,
): Promise<void> {
  const { name = "", namespace } = object.metadata;
  if (await ifFound(client.get(resource, { name, namespace }))) return;
  await ignoreApiError(client.create(resource, object), "AlreadyExists", "Invalid");
}

function kubernetesService(port: number, clusterIP: string): Service {
  return {
    metadata: {
      name: "kubernetes",
      namespace: "default",
      labels: { component: "apiserver", provider: "kubernetes" },
    },
    spec: { clusterIP, ports: [{ name: "https", port: 443, targetPort: port }] },
  };
}
