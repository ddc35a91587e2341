/** Discovery documents. */
export {
  apiGroupDocument,
  groupList,
  legacyVersions,
  resourceList,
  toAggregatedDiscovery,
} from "./discovery.js";
export {
  type ApiPriorities,
  groupListOf,
  groupOf,
  type RemoteVersion,
  withRemoteVersions,
} from "./remote-versions.js";
