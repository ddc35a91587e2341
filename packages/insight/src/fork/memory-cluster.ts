/** Runs the API server's registry on in-memory storage, for forks and tests. */
import { randomUUID } from "node:crypto";
import { API_SERVER_ADD_ONS } from "@sagong/addons/apiserver";
import {
  keyOf,
  type KubeObject,
  NAMESPACES,
  parseServiceRanges,
  type Resource,
  ResourceCatalogue,
} from "@sagong/api";
import type { Authorizer } from "@sagong/api/access";
import type { ServiceCIDR } from "@sagong/api/gen/networking-v1";
import { isReview, SERVICE_CIDRS, serviceKind } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { ServerSchema } from "@sagong/api/schema";
import { type AdmissionChain, createAdmission } from "@sagong/apiserver";
import { InProcessClient, Registry } from "@sagong/apiserver/registry";
import {
  MemoryStorage,
  objectKey,
  toStored,
  withoutResourceVersion,
} from "@sagong/apiserver/storage";
import { type Clock, seededRandom, silentLogger } from "@sagong/base";

export interface MemoryCluster {
  readonly schema: ServerSchema;
  readonly storage: MemoryStorage;
  readonly registry: Registry;
  readonly client: InProcessClient;
  close(): Promise<void>;
}

export interface MemoryClusterOptions {
  readonly clock: Clock;
  /** The schema of an earlier cluster, with its caches. Default: a new one. */
  readonly schema?: ServerSchema | undefined;
  /** Initial objects as another server returned them, including their UIDs and statuses. */
  readonly objects?: readonly {
    readonly resource: Resource;
    readonly items: readonly KubeObject[];
  }[];
  /** Optional admission plugins and authorizer of the registry. */
  readonly admission?: AdmissionChain;
  readonly authorizer?: Authorizer;
  /**
   * Range of service addresses. Default: the original cluster's range, or else the standard range.
   */
  readonly serviceIps?: string;
}

/** Opens the cluster. The namespace `default` exists from the start. */
export async function openMemoryCluster({
  clock,
  schema = new ServerSchema(loadSchema()),
  objects,
  admission = createAdmission({ addOns: API_SERVER_ADD_ONS }, { logger: silentLogger }),
  authorizer,
  serviceIps = serviceIpsOf(objects),
}: MemoryClusterOptions): Promise<MemoryCluster> {
  const catalogue = new ResourceCatalogue();
  catalogue.add(serviceKind(parseServiceRanges({ ips: serviceIps })));
  const storage = new MemoryStorage();
  const registry = new Registry({
    schema,
    storage,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    newUid: randomUUID,
    catalogue,
    admission,
    ...(authorizer ? { authorizer } : {}),
  });
  const client = new InProcessClient({ registry, schema, clock });
  for (const { resource, items } of objects ?? []) {
    const kind = registry.catalogue.find(resource);
    if (!kind || isReview(kind)) continue;
    for (const object of items) {
      await storage.create(
        objectKey(kind, keyOf(object)),
        withoutResourceVersion(toStored(schema, kind, object)),
      );
    }
  }
  if (!objects) await client.create(NAMESPACES, { metadata: { name: "default" } });
  return { schema, storage, registry, client, close: () => registry.close() };
}

function serviceIpsOf(objects: MemoryClusterOptions["objects"]): string | undefined {
  const items = objects?.find(
    ({ resource }) => resource.resource === SERVICE_CIDRS.resource,
  )?.items;
  const own = items?.find(({ metadata }) => metadata.name === "kubernetes");
  return (own as ServiceCIDR | undefined)?.spec?.cidrs?.join(","); // The resource is ServiceCIDR.
}
