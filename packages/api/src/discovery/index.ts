/** Discovery documents. */
export {
  apiGroupDocument,
  groupList,
  coreVersionsDocument,
  resourceList,
  toAggregatedDiscovery,
} from "./discovery.ts";
export {
  type ApiPriorities,
  groupListOf,
  groupOf,
  type RemoteVersion,
  withRemoteVersions,
} from "./remote-versions.ts";
