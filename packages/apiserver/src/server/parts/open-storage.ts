/** Opens the storage of objects: the client of the store, encryption, history and compaction. */
import { History, KEPT_MS } from "../../history/history.ts";
import { Compactor } from "../../storage/compactor.ts";
import { reloadEncryption } from "../../storage/encryption/reload-configuration.ts";
import type { StartApiServerOptions } from "../api-server-options.ts";
import { type ConnectedStorage, connectStorage } from "../connect-storage.ts";
import type { PartDependencies } from "./closers.ts";

export interface OpenedStorage extends ConnectedStorage {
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
  const encryption = encrypted?.encryption;
  const connected = connectStorage(options, { clock, encryption });
  const { store, storage } = connected;
  opened.add(() => store.close());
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
  return { ...connected, history };
}
