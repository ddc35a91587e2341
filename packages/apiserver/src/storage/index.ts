/** Objects in the store. */
export type { EncryptionSettings } from "./encryption/reload-configuration.ts";
export { storedKindOf } from "./encryption/stored-kinds.ts";
export { objectKey, STORE_ROOT } from "./key-path.ts";
export { KUBERNETES_FORMS, type KubernetesFormat } from "./kubernetes-format.ts";
export { MemoryStorage } from "./memory-storage.ts";
export { ObjectCodec } from "./object-codec.ts";
export type {
  ListRequest,
  Storage,
  StorageBatch,
  StorageEntry,
  StorageEvent,
  StorageWatch,
  StoredList,
} from "./storage.ts";
export { applyDefaults, toStored, withoutResourceVersion } from "./stored-form.ts";
