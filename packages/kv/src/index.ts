// Running a member
export { type RunningStore, startStore } from "./member/daemon.ts";
export { memoryMemberDisk } from "./disk/memory-member-disk.ts";
export type { MemberDisk } from "./disk/member-disk.ts";
export { DataDirError } from "./disk/data-dir-error.ts";
export { type GatewayAddress, TcpGateway } from "./gateway/tcp-gateway.ts";
// Settings of a member
export {
  checkStoreConfig,
  STORE_DEFAULTS,
  type StoreConfig,
  type TlsFiles,
} from "./config/store-config.ts";
export { type StoreUrl } from "./config/store-url.ts";
export {
  type Environment,
  loadStoreConfig,
  loadStoreSettings,
} from "./config/load-store-config.ts";
export type { FlagName } from "./config/flag-table.ts";
export { storeFlagNames, storeHelp } from "./config/store-help.ts";
// Versions
export { ETCD_API_VERSION, SAGONG_VERSION } from "@sagong/base";
