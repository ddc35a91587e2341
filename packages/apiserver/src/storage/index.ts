/** Objects in the store. */
export type { EncryptionSettings } from "./encryption/reload-configuration.js";
export { storedKindOf } from "./encryption/stored-kinds.js";
export { objectKey, STORE_ROOT } from "./key-path.js";
export { KUBERNETES_FORMS, type KubernetesFormat } from "./kubernetes-format.js";
export { KvStorage } from "./kv-storage.js";
export { MemoryStorage } from "./memory-storage.js";
export { ObjectCodec } from "./object-codec.js";
export type {
  ListRequest,
  Storage,
  StorageBatch,
  StorageChange,
  StorageCondition,
  StorageEntry,
  StorageEvent,
  StorageWatch,
  StoredList,
} from "./storage.js";
export { applyDefaults, toStored, withoutResourceVersion } from "./stored-form.js";
