// Running a member
export { type RunningStore, startStore } from "./member/daemon.js";
export { memoryMemberDisk } from "./disk/memory-member-disk.js";
export type { MemberDisk } from "./disk/member-disk.js";
export { DataDirError } from "./disk/data-dir-error.js";
export { type GatewayAddress, TcpGateway } from "./gateway/tcp-gateway.js";
// Settings of a member
export {
  checkStoreConfig,
  STORE_DEFAULTS,
  type StoreConfig,
  type TlsFiles,
} from "./config/store-config.js";
export { type StoreUrl } from "./config/store-url.js";
export {
  type Environment,
  loadStoreConfig,
  loadStoreSettings,
} from "./config/load-store-config.js";
export type { FlagName } from "./config/flag-table.js";
export { storeFlagNames, storeHelp } from "./config/store-help.js";
// Versions
export { ETCD_API_VERSION, SAGONG_VERSION } from "@sagong/base";
