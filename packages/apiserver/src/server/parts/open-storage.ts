/** Opens the storage of objects: the client of the store, encryption, history and compaction. */
import { loadSchema } from "@sagong/api/load-schema";
import { ServerSchema } from "@sagong/api/schema";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { History, KEPT_MS } from "../../history/history.js";
import { Compactor } from "../../storage/compactor.js";
import { reloadEncryption } from "../../storage/encryption/reload-configuration.js";
import { KvStorage } from "../../storage/kv-storage.js";
import { LeaseManager } from "../../storage/lease-manager.js";
import { ObjectCodec } from "../../storage/object-codec.js";
import { WriteBatcher } from "../../storage/write-batcher.js";
import type { StartApiServerOptions } from "../api-server-options.js";
import type { PartDependencies } from "./closers.js";

export interface OpenedStorage {
  readonly store: EtcdClient;
  readonly schema: ServerSchema;
  readonly storage: KvStorage;
  readonly history: History;
}

/** Default of kube-apiserver's --etcd-compaction-interval. */
const COMPACTION_INTERVAL_MS = 300_000;

/** Rejects if the encryption settings are invalid. The store need not answer yet. */
export async function openStorage(
  options: StartApiServerOptions,
  { clock, logger, newUid, metrics, opened, pause }: PartDependencies,
): Promise<OpenedStorage> {
  const encrypted =
    options.encryption && (await reloadEncryption(options.encryption, { clock, logger, metrics }));
  opened.add(() => encrypted?.close());
  const store = createEtcdClient(
    options.storeChannels
      ? { channels: options.storeChannels, prefersLeader: true }
      : {
          prefersLeader: true,
          endpoints: options.storeEndpoints ?? [],
          transport: options.transport,
          ...(options.storeTls ? { tls: options.storeTls } : {}),
        },
    { clock },
  );
  opened.add(() => store.close());
  const schema = new ServerSchema(loadSchema());
  const { storageForm: form } = options;
  const codec = new ObjectCodec({ schema, form, encryption: encrypted?.encryption });
  const batcher = new WriteBatcher(clock);
  const storage = new KvStorage(store, { batcher, leases: new LeaseManager(clock) }, codec);
  const history = new History(options.historyMs ?? KEPT_MS, {
    store,
    clock,
    logger,
    pause,
    server: newUid(),
    read: (kv) => storage.read(kv),
    supportsProgressRequests: () => storage.supportsProgressRequests(),
  });
  opened.add(() => history.close());
  history.resume();
  const compactor = new Compactor(options.compactionIntervalMs ?? COMPACTION_INTERVAL_MS, {
    store,
    clock,
    logger,
    record: history.record,
  });
  opened.add(() => compactor.close());
  return { store, schema, storage, history };
}
