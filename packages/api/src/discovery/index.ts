/** Discovery documents. */
export {
  apiGroupDocument,
  groupList,
  coreVersionsDocument,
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
