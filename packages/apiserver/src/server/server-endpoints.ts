/**
 * Endpoints of the service `kubernetes`: all running API servers. Each server keeps a key in the
 * store, and the key expires if the server crashes. Each server builds the endpoints from all these
 * keys (k8s.io/kubernetes pkg/controlplane/reconcilers, the lease reconciler).
 */
import {
  ENDPOINT_SLICES,
  ENDPOINTS,
  isApiError,
  keyOf,
  type KubeObject,
  type Resource,
} from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type { Endpoints } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import type { ObjectClient } from "@sagong/client";
import type { Storage } from "../storage/storage.ts";

const PREFIX = "/masterleases/";
/** Default of kube-apiserver's --master-endpoint-reconciler-ttl. The key is renewed every ten seconds. */
const TTL_SECONDS = 15;

export interface ServerAddress {
  readonly address: string;
  readonly port: number;
}

export class ServerEndpoints {
  readonly #key: string;
  readonly #dependencies: { readonly storage: Storage; readonly client: ObjectClient };
  /** The port and the addresses that this server has last seen in the endpoints. */
  #published: string | undefined;

  constructor(
    { address, port }: ServerAddress,
    dependencies: { readonly storage: Storage; readonly client: ObjectClient },
  ) {
    this.#key = `${PREFIX}${port}/${address}`;
    this.#dependencies = dependencies;
  }

  /**
   * Renews this server's key, and updates the endpoints. With `areUnchanged`, the endpoints are read
   * only if the servers have changed. Rejects with `ApiError`.
   */
  async renew({ areUnchanged }: { readonly areUnchanged?: boolean } = {}): Promise<void> {
    if (!areUnchanged) this.#published = undefined;
    if (!(await this.#dependencies.storage.keepAlive?.(this.#key))) await this.#writeKey();
    await this.#publish();
  }

  async #writeKey(): Promise<void> {
    const { storage } = this.#dependencies;
    const holder: KubeObject = { metadata: { name: this.#key.slice(PREFIX.length) } };
    const known = await storage.get(this.#key);
    if (known) await storage.update(this.#key, holder, known.version, TTL_SECONDS);
    else await storage.create(this.#key, holder, TTL_SECONDS);
  }

  /** Removes this server from the endpoints. The last server stays listed, as in Kubernetes. */
  async leave(): Promise<void> {
    const { storage } = this.#dependencies;
    const known = await storage.get(this.#key);
    if (known) await storage.delete(this.#key, known.version);
    await this.#publish();
  }

  async #publish(): Promise<void> {
    const { items } = await this.#dependencies.storage.list(PREFIX);
    const servers = items.map(({ key }) => key.slice(PREFIX.length).split("/"));
    const [port = ""] = servers[0] ?? [];
    // All servers of a cluster use the same port, because the service's endpoints have only one.
    const addresses = servers.flatMap(([other, address = ""]) => (other === port ? address : []));
    const published = `${port} ${addresses.join(" ")}`;
    if (addresses.length === 0 || published === this.#published) return;
    const { endpoints, slice } = buildEndpointObjects(addresses, Number(port));
    await this.#put(ENDPOINTS, endpoints);
    await this.#put(ENDPOINT_SLICES, slice);
    this.#published = published;
  }

  async #put<T extends KubeObject>(resource: Resource<T>, wanted: T): Promise<void> {
    const { client } = this.#dependencies;
    try {
      const { metadata, ...there } = await client.get(resource, keyOf(wanted));
      const { metadata: _own, ...content } = wanted;
      if (equalTrees({ ...there, ...content }, there)) return;
      await client.update(resource, { ...wanted, metadata });
    } catch (error) {
      if (!isApiError(error, "NotFound")) throw error;
      await client.create(resource, wanted);
    }
  }
}

function buildEndpointObjects(
  addresses: readonly string[],
  port: number,
): { readonly endpoints: Endpoints; readonly slice: EndpointSlice } {
  const metadata = { namespace: "default", name: "kubernetes" };
  const ports = [{ name: "https", port, protocol: "TCP" }];
  return {
    endpoints: {
      // The endpoint slice is also written here, so no controller needs to derive it.
      metadata: { ...metadata, labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } },
      subsets: [{ addresses: addresses.map((ip) => ({ ip })), ports }],
    },
    slice: {
      metadata: { ...metadata, labels: { "kubernetes.io/service-name": "kubernetes" } },
      addressType: addresses[0]?.includes(":") ? "IPv6" : "IPv4",
      endpoints: addresses.map((address) => ({
        addresses: [address],
        conditions: { ready: true },
      })),
      ports,
    },
  };
}
