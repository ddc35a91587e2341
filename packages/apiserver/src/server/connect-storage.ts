/** Creates the client of the store, and the storage of objects on it. */
import { loadSchema } from "@sagong/api/load-schema";
import { ServerSchema } from "@sagong/api/schema";
import type { Clock } from "@sagong/base";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import type { Encryption } from "../storage/encryption/encryption.ts";
import { KvStorage } from "../storage/kv-storage.ts";
import { LeaseManager } from "../storage/lease-manager.ts";
import { ObjectCodec } from "../storage/object-codec.ts";
import type { ConnectToMember } from "../storage/store-problem.ts";
import { WriteBatcher } from "../storage/write-batcher.ts";
import type { StartApiServerOptions } from "./api-server-options.ts";

export interface ConnectedStorage {
  readonly store: EtcdClient;
  readonly schema: ServerSchema;
  readonly storage: KvStorage;
  readonly connectToMember: ConnectToMember;
}

/** The caller closes `store`. */
export function connectStorage(
  options: Pick<
    StartApiServerOptions,
    "storageForm" | "storeChannels" | "storeEndpoints" | "storeTls" | "transport"
  >,
  { clock, encryption }: { readonly clock: Clock; readonly encryption?: Encryption | undefined },
): ConnectedStorage {
  const { storeChannels: channels, storeEndpoints = [], storeTls: tls, transport } = options;
  const access = { transport, ...(tls && { tls }) };
  const store = createEtcdClient(
    {
      prefersLeader: true,
      ...(channels ? { channels } : { ...access, endpoints: storeEndpoints }),
    },
    { clock },
  );
  const scheme = tls ? "https://" : "http://";
  const connectToMember: ConnectToMember = (clientUrls) => {
    if (channels) return undefined; // Members in this process cannot stop alone.
    // A member may advertise plain HTTP, and serve TLS at the same port.
    const hosts = clientUrls.map((url) => URL.parse(url)?.host);
    const known = storeEndpoints.filter((url) => hosts.includes(URL.parse(url)?.host ?? url));
    const endpoints = known.length > 0 ? known : clientUrls.filter((url) => url.startsWith(scheme));
    return endpoints.length > 0 ? createEtcdClient({ ...access, endpoints }, { clock }) : undefined;
  };
  const schema = new ServerSchema(loadSchema());
  const { storageForm: form } = options;
  const codec = new ObjectCodec({ schema, form, encryption });
  const batcher = new WriteBatcher(clock);
  const storage = new KvStorage(store, { batcher, leases: new LeaseManager(clock) }, codec);
  return { store, schema, storage, connectToMember };
}
