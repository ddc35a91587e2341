/** Discovery documents. */
export {
  toAggregatedDiscovery,
  apiGroupDocument,
  groupList,
  legacyVersions,
  resourceList,
} from "./discovery.js";
export {
  type ApiPriorities,
  groupListOf,
  groupOf,
  type RemoteVersion,
  withRemoteVersions,
} from "./remote-versions.js";
