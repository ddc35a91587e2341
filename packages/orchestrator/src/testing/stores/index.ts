/** Store members as local processes, with faults. This entry loads nothing of Kubernetes. */
export { openSelfCleaningFolder } from "../guarded-folder.ts";
export { type LocalStores, openStores } from "./local-stores.ts";
export { type Flags, type LaunchOptions, MemberProcess } from "./member-process.ts";
export { type LinkQuality, PeerRelay, type Route } from "./peer-relay.ts";
export { planMembers } from "./plan-members.ts";
export { startStores } from "./start-stores.ts";
export {
  type StoreFaults,
  type StoreMember,
  type Stores,
  StoresError,
  type StoresSettings,
} from "./stores.ts";
